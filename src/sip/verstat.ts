import { uriBracket, uriOf, withUri } from './name-addr.ts';
import { isTelephoneNumber, uriParamName, withUriParam } from './uri.ts';

// `verstat` says whether a calling number was verified (3GPP TS 24.229 §7.2A.20). It is a parameter of the number,
// but some servers write it as a parameter of the SIP URI or of the header.

const PARAMETER = /;\s*([\w%]+)(?:\s*=\s*([^;@>?\s]*))?/g;
const VALUE = /^[\w-]{1,64}$/;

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

function afterName(address: string): number {
  return Math.max(0, uriBracket(address));
}

function isVerstat(name: string): boolean {
  return uriParamName(name) === 'verstat';
}
