import { audioStreamOf, H, sdpOf, type SipMessage } from '../../sip/index.ts';

const DIRECTION = /^a=(sendrecv|sendonly|recvonly|inactive)\b/gm;

/** What one party has last told another. */
interface Told {
  contact?: string;
  media?: string;
  codecs?: string;
  direction?: string;
  timer?: string;
}

/**
 * Finds what each message sets or changes (Contact, media, session timer), compared with earlier ones in the same
 * direction.
 */
export class MessageMarks {
  readonly #told = new Map<string, Told>();

  /** The marks of a message. `way` names the endpoint and the direction. */
  of(message: SipMessage, way: string): string[] {
    const told = this.#told.get(way) ?? {};
    this.#told.set(way, told);
    const timer = sessionTimerOf(message);
    const timerMarks = timer === '' || timer === told.timer ? [] : [(told.timer = timer)];
    return [...contactMarks(message, told), ...mediaMarks(message, told), ...timerMarks];
  }
}

/** The interval and the refresher in a message (RFC 4028), in words; '' if it has none. */
export function sessionTimerOf(message: SipMessage): string {
  const [, seconds, refresher] =
    /^(\d+)(?:[ ;].*refresher *= *(ua[cs]))?/i.exec(message.get(H.SessionExpires) ?? '') ?? [];
  if (seconds === undefined) return '';
  const who = refresher?.toLowerCase() === 'uac' ? 'sender' : 'receiver';
  return `session timer of ${seconds} s${refresher ? `, which the ${who} of the ${message.method} refreshes` : ''}`;
}

/**
 * A mark if the Contact has changed. The first Contact seen is no change, unless it is in a re-INVITE, whose earlier
 * messages are gone.
 */
function contactMarks(message: SipMessage, told: Told): string[] {
  const contact = message.contact?.uri.split(';')[0];
  const former = told.contact;
  if (contact === undefined || message.status >= 300 || contact === former) return [];
  told.contact = contact;
  const isFirst =
    former === undefined && !(message.method === 'INVITE' && message.isRequest && message.toTag !== '');
  return isFirst ? [] : [`Contact now ${contact}`];
}

function mediaMarks(message: SipMessage, told: Told): string[] {
  const sdp = sdpOf(message);
  if (sdp === '') return [];
  const stream = audioStreamOf(sdp);
  const media = stream.address || 'none';
  const codecs = stream.codecs.map((codec) => codec.replace(/\/8000$/, '')).join(' ');
  const direction = directionOf(sdp);
  const now = told.media === undefined ? '' : 'now ';
  const marks = [
    media === told.media ? '' : `media ${now}${media}`,
    codecs === (told.codecs ?? '') ? '' : `codec ${now}${codecs || 'none'}`,
    direction === (told.direction ?? 'sendrecv') ? '' : `${now}${direction}`,
  ];
  Object.assign(told, { media, codecs, direction });
  return marks.filter((mark) => mark !== '');
}

/** The direction attribute of the first stream, or else of the session. */
function directionOf(sdp: string): string {
  const [session = '', stream = ''] = sdp.split(/^m=/m);
  return [...(session + stream).matchAll(DIRECTION)].at(-1)?.[1] ?? 'sendrecv';
}
