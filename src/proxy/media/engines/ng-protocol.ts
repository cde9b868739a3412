import { isPlainObject } from '../../../common/plain-object.ts';
import { decode, encode, type Bencodable } from './bencode.ts';
import { qualityIn, type MediaQuality } from './media-quality.ts';
import type { RelayProtocol } from './relay-channel.ts';

const MAX_REASON_LENGTH = 200;

/** A command of the ng protocol. */
export interface NgCommand {
  readonly command: 'ping' | 'offer' | 'answer' | 'query' | 'delete' | 'play DTMF' | 'play media';
  readonly [argument: string]: Bencodable;
}

/** The answer of rtpengine. */
export interface NgReply {
  /** `ok` or `pong`; otherwise why the relay did nothing, or '' if the reply lacks it. */
  readonly result: string;
  /** The relay's own words for an error. */
  readonly reason?: string;
  /** The session description for the other endpoint. */
  readonly sdp: string;
  /** What the relay has measured; undefined in a reply without counts. */
  readonly quality: MediaQuality | undefined;
}

/** The ng protocol of rtpengine, in bencode. Its JSON form takes only UTF-8, which a session description need not be (RFC 8866 §6.10). */
export const NG: RelayProtocol<NgCommand, NgReply> = {
  write: encode,
  read: parseReply,
  pingAhead: (command) => ('sdp' in command ? { command: 'ping' } : undefined),
};

function parseReply(text: string): NgReply | undefined {
  const reply: unknown = decode(text);
  if (!isPlainObject(reply)) return undefined;
  const { result, sdp, message, 'error-reason': reason = message } = reply;
  return {
    result: textIn(result),
    reason: textIn(reason),
    sdp: typeof sdp === 'string' ? sdp : '',
    quality: qualityIn(reply),
  };
}

/** Words of a relay, which are UTF-8; '' for any other value. */
function textIn(value: unknown): string {
  return typeof value === 'string' ? Buffer.from(value.slice(0, MAX_REASON_LENGTH), 'latin1').toString() : '';
}
