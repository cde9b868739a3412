import { formatHostPort } from '../../common/host-port.ts';
import { transportParameter, type Hop } from '../../dialog/hop.ts';
import { rewriteAddress, rewriteOwnRequest, type Rewrite } from '../../dialog/rewrite.ts';
import { H, MessageEdit, parseMessage, SipMessage, withDomain } from '../../sip/index.ts';
import type { RandomSource } from '../base/runtime.ts';
import { writeOptions } from '../transactions/options-request.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';

/** What the settings make of the calls to a target. */
export interface CallTraits {
  /** Rules of the route and of the target, in this order. */
  readonly rewrites: readonly Rewrite[];
  /** `host:port` in their Contact, if not that of the pod. */
  readonly stableContact: string | undefined;
}

/**
 * Writes the OPTIONS that probes a server of a target. Carriers find a trunk by the names and headers of a request, so these
 * are the ones that a call has. It names no user, because it is for the server itself (RFC 3261 §11).
 */
export function writeProbe(
  { address, port, uriHost }: TargetServer,
  { rewrites, stableContact }: CallTraits,
  hop: Hop,
  random: RandomSource,
): string {
  const uri = `sip:${uriHost ?? formatHostPort(address, port)}${transportParameter(hop.transport)}`;
  const text = writeOptions(
    inDomainOf('requestUri', uri, rewrites),
    { ...hop, contact: stableContact ?? hop.contact },
    random,
  );
  const options = parseMessage(text);
  if (!(options instanceof SipMessage)) return text;
  const edit = new MessageEdit(options);
  edit.set(H.From, rewriteAddress(options.from, rewrites, 'from'));
  edit.set(H.To, `<${inDomainOf('to', options.requestUri, rewrites)}>`);
  return rewriteOwnRequest(edit.toString(), rewrites);
}

function inDomainOf(which: 'requestUri' | 'to', uri: string, rewrites: readonly Rewrite[]): string {
  const domain = rewrites.map((rewrite) => rewrite[which]?.domain).findLast((each) => each !== undefined);
  return domain === undefined ? uri : withDomain(uri, domain);
}
