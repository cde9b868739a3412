// QoS preconditions (RFC 3312) in a call with an agent, which never gets the UPDATE that would meet them. The pod reserves
// nothing, so its own side is always ready. It answers preconditions that the other endpoint has met, and declines others.

import { H, sdpOf, type HeaderLine, type SipMessage } from '../../sip/index.ts';
import { lists } from './messages.ts';
import { audioOf } from './streams.ts';

const STATUS_LINE = /^a=(?:curr|des|conf):.*\r?\n?/gm;
const CURRENT = /^a=curr:qos (\S+) (\S+)/gm;
const DESIRED = /^a=des:qos (\S+) (\S+) (\S+)/gm;

/** The same segment or direction as the answerer sees it (RFC 3312 §5.2). */
const INVERSE: ReadonlyMap<string, string> = new Map(
  Object.entries({ local: 'remote', remote: 'local', send: 'recv', recv: 'send' }),
);

/** The refusal of a precondition, after which its sender may try again without it (RFC 3261 §8.1.3.5). */
export const NO_PRECONDITION = {
  status: 420,
  headers: [[H.Unsupported, 'precondition']] as readonly HeaderLine[],
};

/** Whether a request requires a precondition for which the call would have to wait. */
export function awaitsPrecondition(request: SipMessage): boolean {
  return lists(request, H.Require, 'precondition') && !areMet(audioOf(sdpOf(request))?.text ?? '');
}

export function withoutPreconditions(sdp: string): string {
  return sdp.replace(STATUS_LINE, '');
}

/** An answer with the status of the preconditions in its offer, if they are met. */
export function withPreconditionsOf(answer: string, offer: string): string {
  const [audio, offered] = [audioOf(answer)?.text, audioOf(offer)?.text ?? ''];
  if (audio === undefined || !areMet(offered)) return answer;
  const current = [...offered.matchAll(CURRENT)].map(
    ([, segment = '', direction = '']) =>
      `a=curr:qos ${inverse(segment)} ${segment === 'remote' ? 'sendrecv' : inverse(direction)}\r\n`,
  );
  const desired = [...offered.matchAll(DESIRED)].map(
    ([, strength = '', segment = '', direction = '']) =>
      `a=des:qos ${strength} ${inverse(segment)} ${inverse(direction)}\r\n`,
  );
  if (desired.length === 0) return answer;
  return answer.replace(audio, () =>
    [withoutPreconditions(audio).trimEnd(), '\r\n', ...current, ...desired].join(''),
  );
}

/** Whether the offerer of a stream has the resources that it calls mandatory. */
function areMet(stream: string): boolean {
  const current = new Map(
    [...stream.matchAll(CURRENT)].map(([, segment, direction]) => [segment, direction]),
  );
  return [...stream.matchAll(DESIRED)].every(
    ([, strength, segment, direction]) =>
      strength !== 'mandatory' ||
      segment === 'remote' ||
      direction === 'none' ||
      [direction, 'sendrecv'].includes(current.get(segment)),
  );
}

function inverse(word: string): string {
  return INVERSE.get(word) ?? word;
}
