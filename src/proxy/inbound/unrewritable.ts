import { unrewritablePart } from '../../dialog/rewrite.ts';
import { H, type SipMessage } from '../../sip/index.ts';
import type { Answer } from '../proxying/responder.ts';
import { rewritesFor } from '../routes/destinations.ts';
import type { RequestLocation } from './request-location.ts';

/** The location of a request, or its refusal if it has an address that the rules of its addressee cannot be applied to. */
export function unlessUnrewritable(location: RequestLocation, request: SipMessage): RequestLocation {
  const part =
    'addressee' in location ? unrewritablePart(request, rewritesFor(location.addressee)) : undefined;
  if (part === undefined) return location;
  const status = part === 'Request-URI' ? 416 : 400;
  const warning = `399 proxy "${part} needs a valid SIP or tel URI"`;
  const answer: Answer = { status, headers: [[H.Warning, warning]], rule: 'unrewritable', reason: part };
  return { kind: 'refuse', reason: 'unrewritable', answer };
}
