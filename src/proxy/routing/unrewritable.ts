import { unrewritablePart, type Rewrite } from '../../dialog/rewrite.ts';
import { H, type SipMessage } from '../../sip/index.ts';
import type { Answer } from '../transactions/responder.ts';
import type { Location } from './location.ts';
import type { Addressee } from './routes.ts';

/** The rules for a new request. One that names the callee of a call by its token follows the rules of that call. */
export function rewritesFor(addressee: Addressee): readonly Rewrite[] {
  if (addressee.kind === 'route') return addressee.route.rewrites;
  return addressee.kind === 'endpoint' && addressee.leg === 1 ? addressee.record.rewrites : [];
}

/** The response to a request with an address that the rules cannot be applied to; undefined if it has none. */
export function rewriteRefusal(request: SipMessage, rewrites: readonly Rewrite[]): Answer | undefined {
  const part = unrewritablePart(request, rewrites);
  if (part === undefined) return undefined;
  const warning = `399 proxy "${part} needs a valid SIP or tel URI"`;
  return { status: part === 'Request-URI' ? 416 : 400, headers: [[H.Warning, warning]] };
}

/** The location of a request, or its refusal if it would pass the rules of its addressee unchanged. */
export function unlessUnrewritable(location: Location, request: SipMessage): Location {
  const answer = 'addressee' in location && rewriteRefusal(request, rewritesFor(location.addressee));
  return answer ? { kind: 'refuse', reason: 'unrewritable', answer } : location;
}
