import type { Transport } from '../../common/transport.ts';
import { buildCancel } from '../../dialog/messages/cancel.ts';
import { viaOver } from '../../dialog/addresses/hop.ts';
import { buildAck, H, parseMessage, sdpOf, SipMessage } from '../../sip/index.ts';
import type { Evidence } from '../transport/path.ts';

/** The Warning with which a pod refuses a request of its own cluster. */
export const OWN_REQUEST = '399 proxy "The request has returned to its sender"';

/** The status codes with which a host answers if it lacks the dialog or the user, or does not serve the sender. */
const DENIALS: ReadonlySet<number> = new Set([
  403, 404, 408, 410, 480, 481, 482, 483, 484, 485, 502, 503, 504, 604,
]);

/**
 * Whether a response shows that its sender knows the dialog. A 1xx, or a 200 to OPTIONS, shows nothing: many servers answer
 * any OPTIONS with 200, and send a provisional response before they look for the dialog.
 */
export function evidenceOf({ method, status }: SipMessage): Evidence {
  if (status < 300) return method === 'OPTIONS' || status < 200 ? 'unclear' : 'knows';
  if (status === 491) return 'knows';
  return status < 400 || DENIALS.has(status) ? 'denies' : 'unclear';
}

/** Whether a path has led back to the cluster, as the address of its load balancer does. */
export function isOwnRefusal(response: SipMessage): boolean {
  return response.status === 482 && response.get(H.Warning) === OWN_REQUEST;
}

/** Whether a response describes another session than `sdp` does. Within a session, only the version in `o=` changes (RFC 3264 §8). */
export function hasOtherSession(response: SipMessage, sdp: string): boolean {
  const [before, now] = [sdp, sdpOf(response)].map((each) =>
    /^o=(\S+ \S+) \S+ (.*)/m.exec(each)?.slice(1).join(),
  );
  return before !== undefined && now !== undefined && before !== now;
}

/** The requests that end a re-INVITE at a stranger whose last response was this one, and any call that the stranger has made of it. */
export function dismissals(text: string, transport: Transport, response: SipMessage): string[] {
  const invite = parseMessage(viaOver(text, transport));
  if (!(invite instanceof SipMessage)) return [];
  if (response.status < 200) return [buildCancel(invite, [])];
  const ack = buildAck(invite, response);
  if (response.status >= 300) return [ack];
  const { branch = '', cseq } = invite;
  const inDialog = (method: string, number: number): string =>
    ack
      .replace('ACK', method)
      .replace(branch, branch + method)
      .replace(/^CSeq: .*/m, `CSeq: ${String(number)} ${method}`);
  return [inDialog('ACK', cseq), inDialog('BYE', cseq + 1)];
}
