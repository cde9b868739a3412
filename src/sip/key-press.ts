import { H } from './header-names.ts';
import type { SipMessage } from './message.ts';

/** The DTMF keys, in the order of their event codes (RFC 4733 §3.2). */
const KEYS = '0123456789*#ABCD';
const DEFAULT_MS = 250;

/** A key that was pressed. */
export interface KeyPress {
  readonly event: number;
  readonly durationMs: number;
}

/** The key in an INFO; undefined if it has none. Some endpoints send the code of a key, such as 10 for the asterisk. */
export function keyPressIn(info: SipMessage): KeyPress | undefined {
  const { body } = info;
  const type = info.get(H.ContentType) ?? '';
  if (/^audio\/telephone-event\s*(;|$)/i.test(type)) return eventIn(body);
  if (!/^application\/dtmf(-relay)?\s*(;|$)/i.test(type)) return undefined;
  const signal = /^(?:(?:Signal|d) *= *)?(1[0-5]|[\d*#A-D]) *$/im.exec(body)?.[1];
  if (signal === undefined) return undefined;
  return {
    event: signal.length > 1 ? Number(signal) : KEYS.indexOf(signal.toUpperCase()),
    durationMs: Number(/^Duration *= *(\d{1,5})/im.exec(body)?.[1] ?? DEFAULT_MS),
  };
}

/** Parses the four bytes of a telephone event (RFC 4733 §2.3), whose duration is in ticks of 8 kHz. */
function eventIn(body: string): KeyPress | undefined {
  const event = body.charCodeAt(0);
  if (body.length !== 4 || event >= KEYS.length) return undefined;
  return { event, durationMs: Math.round((256 * body.charCodeAt(2) + body.charCodeAt(3)) / 8) || DEFAULT_MS };
}
