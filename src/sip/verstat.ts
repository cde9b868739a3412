import { splitList } from './header-list.ts';
import { H } from './header-names.ts';
import { headerValue } from './header-table.ts';
import type { SipMessage } from './message.ts';
import { uriBracket, uriOf, withUri } from './name-addr.ts';
import { isTelephoneNumber, uriParamName, withUriParam } from './uri.ts';
import { withLines } from './with-lines.ts';

// `verstat` says whether a calling number was verified (3GPP TS 24.229 §7.2A.20). It is a parameter of the number,
// but some servers write it as a parameter of the SIP URI or of the header.

const PARAMETER = /;\s*([\w%]+)(?:\s*=\s*([^;@>?\s]*))?/g;
const VALUE = /^[\w-]{1,64}$/;
/** The name of a parameter may be escaped. */
const MAY_HAVE_VERSTAT = /verstat|%/i;
const IDENTITIES = /^(?:p-(?:asserted|preferred)-identity|remote-party-id)$/i;

/** The `verstat` of an address, wherever it stands; '' for none. */
export function verstatOf(address: string): string {
  const values = [...address.slice(afterName(address)).matchAll(PARAMETER)].map(
    ([, name = '', value = '']) => (isVerstat(name) ? value : ''),
  );
  return values.find((value) => VALUE.test(value)) ?? '';
}

/** A valid address with this `verstat` instead of its own; '' for none. */
export function withVerstat(address: string, verstat: string): string {
  const at = afterName(address);
  const rest = address
    .slice(at)
    .replace(PARAMETER, (parameter, name: string) => (isVerstat(name) ? '' : parameter));
  const without = address.slice(0, at) + rest;
  if (verstat === '') return without;
  const uri = uriOf(without);
  const parameter = `verstat=${verstat}`;
  const isInUser = uri.includes('@') && isTelephoneNumber(uri.slice(uri.indexOf(':') + 1, uri.indexOf('@')));
  return withUri(without, isInUser ? uri.replace('@', `;${parameter}@`) : withUriParam(uri, parameter));
}

/** The message without any `verstat` in the identities that its sender claims; the same object if it has none. */
export function withoutVerstat(message: SipMessage): SipMessage {
  const { headers, isRequest, text } = message;
  if (!MAY_HAVE_VERSTAT.test(text)) return message;
  const changed = headers.ids.map((id, line) => {
    if (id === H.From ? !isRequest : !IDENTITIES.test(message.lineName(line))) return undefined;
    const claimed = splitList(headerValue(text, headers, line));
    const bare = claimed.map((address) => withVerstat(address, ''));
    if (bare.join() === claimed.join()) return undefined;
    return `${text.slice(headers.starts[line], headers.colons[line])}: ${bare.join(', ')}\r\n`;
  });
  return withLines(message, changed);
}

function afterName(address: string): number {
  return Math.max(0, uriBracket(address));
}

function isVerstat(name: string): boolean {
  return uriParamName(name) === 'verstat';
}
