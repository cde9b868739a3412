import { parseStreams } from '../../../sip/index.ts';
import type { RelaySide } from './relay-engine.ts';

const CRYPTO = /^a=crypto:\d+ (\S+) (\S+)(?: .*)?\r?\n/gm;

/** A description in the two forms that rtpengine gets, one after the other. */
export interface KeptKeys {
  /** With the keys that the other endpoint knows. The relay copies them, and encrypts with them. */
  readonly shown: string;
  /** With the sender's own keys. Given as an answer, it changes only how the relay decrypts. */
  readonly real: string;
}

/**
 * Lets the receiver of a description keep the SRTP keys that it knows; undefined if those are the sender's own keys.
 * When both endpoints have each other's keys, rtpengine passes packets through. But a new server counts the wraps of
 * the sequence number from 0 (RFC 3711 §3.3.1), so the relay has to go on re-encrypting. Version 10 has no flag for
 * that. In a session that `isNew`, the relay would make new keys for a stream without any, so the known keys are added
 * to such a stream, too.
 */
export function keptKeys(sdp: string, receiver: RelaySide, isNew = false): KeptKeys | undefined {
  const { session, streams } = parseStreams(sdp);
  const known = parseStreams(receiver.sdpSent).streams;
  const own = parseStreams(receiver.sdp).streams;
  let [shown, real] = [session, session];
  for (const [index, { text }] of streams.entries()) {
    const keep = isNew && !text.includes('\na=crypto:') ? lentToStream : keptInStream;
    const stream = keep(text, keysIn(known[index]?.text), keysIn(own[index]?.text));
    shown += stream.shown;
    real += stream.real;
  }
  return shown === real ? undefined : { shown, real };
}

/**
 * Puts the known key into a stream. All other suites are removed: the relay makes a new key if an answer begins with
 * one.
 */
function keptInStream(text: string, known: Map<string, string>, own: Map<string, string>): KeptKeys {
  for (const [line, suite = '', key = ''] of text.matchAll(CRYPTO)) {
    const kept = known.get(suite);
    if (kept === undefined || !own.has(suite)) continue;
    const real = text.replace(CRYPTO, (each) => (each === line ? each : ''));
    return { shown: real.replace(line, () => line.replace(key, () => kept)), real };
  }
  return { shown: text, real: text };
}

function lentToStream(text: string, known: Map<string, string>, own: Map<string, string>): KeptKeys {
  const inForce = [...own.keys()].findLast((suite) => known.has(suite));
  const line = inForce === undefined ? '' : `a=crypto:1 ${inForce} ${known.get(inForce) ?? ''}\r\n`;
  return { shown: text + line, real: text };
}

/** The first key of each suite in a stream (RFC 4568 §4). */
function keysIn(text = ''): Map<string, string> {
  return new Map([...text.matchAll(CRYPTO)].reverse().map(([, suite = '', key = '']) => [suite, key]));
}
