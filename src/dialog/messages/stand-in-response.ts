import {
  agreedCodec,
  answeringDirection,
  asAnswer,
  asOffer,
  audioStreamOf,
  buildResponse,
  nextDescription,
  parseMessage,
  sdpOf,
  SipMessage,
  withoutHold,
} from '../../sip/index.ts';
import type { Leg } from '../record/record.ts';

/** Answers an INVITE or UPDATE in place of an endpoint that has left, with that endpoint's last SDP minus any hold. */
export function standInResponse(text: string, { sdpOriginal, sdpReceived }: Leg): SipMessage | undefined {
  const request = parseMessage(text);
  if (!(request instanceof SipMessage)) return undefined;
  const [offer, last] = [sdpOf(request), sdpOriginal || sdpReceived];
  const isUsable = offer === '' || agreedCodec(audioStreamOf(offer), audioStreamOf(last)) !== '';
  const hasBody = isUsable && (offer !== '' || request.method === 'INVITE');
  const sdp = offer === '' ? asOffer(withoutHold(last)) : answeringDirection(asAnswer(last, offer), offer);
  const body = { type: 'application/sdp', text: hasBody ? nextDescription(sdp, last) : '' };
  const response = parseMessage(buildResponse(request, isUsable ? 200 : 488, { body }));
  return response instanceof SipMessage ? response : undefined;
}
