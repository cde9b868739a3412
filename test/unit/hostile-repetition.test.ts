import { describe, expect, test } from '@jest/globals';
import { contactUser } from '../../src/dialog/addresses/contact-uri.ts';
import { RouteTable } from '../../src/proxy/routing/routes/routes.ts';
import {
  H,
  isOutsideDialog,
  parseDigestChallenge,
  splitChallenges,
  parseMessage,
  sdpOf,
  SipMessage,
  validateRequest,
  withoutParam,
} from '../../src/sip/index.ts';
import { acceptsAny } from '../../src/sip/media-type.ts';

/** Ten times as long still fits the longest line that is read. */
const SHORT = 800;
const TIMES = 10;
/** Work in proportion to the length gives 1, work that grows with its square gives 10. */
const MOST = 4;
const RUNS = 30;
/** What is slower than this has shown it after fewer runs, in ms. */
const ENOUGH_MS = 500;

/** The shortest of many runs: what else the machine does can only make a run longer. */
function shortestMs(work: () => void): number {
  const startedMs = performance.now();
  let shortest = Infinity;
  for (let run = 0; run < RUNS && performance.now() - startedMs < ENOUGH_MS; run++) {
    const fromMs = performance.now();
    work();
    shortest = Math.min(shortest, performance.now() - fromMs);
  }
  return shortest;
}

/** Number of attempts. A busy machine makes some of them slow; a reader that takes quadratic time makes all of them slow. */
const TRIES = 5;

/** Whether reading ten times as much takes much more than ten times as long. */
function growsTooFast(reader: (length: number) => () => unknown): boolean {
  const [short, long] = [reader(SHORT), reader(SHORT * TIMES)];
  const isSlow = (): boolean => {
    const shortMs = shortestMs(() => {
      for (let time = 0; time < TIMES; time++) short();
    });
    return shortestMs(long) / shortMs >= MOST;
  };
  return Array.from({ length: TRIES }).every(isSlow);
}

function message(uri: string, contact: string): SipMessage {
  const parsed = parseMessage(
    `INVITE ${uri} SIP/2.0\r\nVia: SIP/2.0/UDP b;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:a@b>\r\n` +
      `Contact: <${contact}>\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n`,
  );
  if (!(parsed instanceof SipMessage)) throw new Error('no message');
  return parsed;
}

/** Functions that return a parser of a malicious string of this length, by what the string is. */
const READERS: Record<string, (length: number) => () => unknown> = {
  'a Contact without a user': (length) => {
    const invite = message('sip:a@b', `sip:${'a'.repeat(length)}`);
    return () => contactUser(invite);
  },
  'a Contact of parameters that are left out': (length) => {
    const contact = `<sip:a@b>${';q'.repeat(length / 2)}`;
    return () => withoutParam(contact, 'q');
  },
  'a challenge of one word': (length) => {
    const challenge = `Digest ${'a'.repeat(length)}`;
    return () => parseDigestChallenge(challenge);
  },
  'a list of challenges': (length) => {
    const challenges = 'Digest a=b,c=d,'.repeat(length / 15);
    return () => splitChallenges(challenges);
  },
  'an Accept of spaces': (length) => {
    const accept = `Accept: text${' '.repeat(length)}plain`;
    const request = parseMessage(`OPTIONS sip:a@b SIP/2.0\r\n${accept}\r\n\r\n`);
    if (!(request instanceof SipMessage)) throw new Error('no message');
    return () => acceptsAny(request.list(H.Accept), ['application/sdp']);
  },
  'a To of semicolons and spaces': (length) => {
    const request = `INVITE sip:a@b SIP/2.0\r\nTo: a${'; '.repeat(length / 4)}${' '.repeat(length / 2)}\r\n\r\n`;
    return () => isOutsideDialog(request);
  },
  'a Request-URI that a pattern with stars nearly matches': (length) => {
    const match = { requestUri: '+49*5*@*' };
    const table = new RouteTable({ routes: [{ from: 'public', to: 't', via: 'v', match }], targets: [] });
    const invite = message(`tel:+49${'5'.repeat(length)}`, 'sip:a@b');
    const flow = { listener: 'public', transport: 'UDP' as const, address: '192.0.2.7', port: 5060 };
    return () => table.find(invite, flow);
  },
};

describe('the work for a string ten times as long is about ten times as much:', () => {
  test.each(Object.entries(READERS))('%s', (_, reader) => {
    expect(growsTooFast(reader)).toBe(false);
  });
});

/** Strings with which an attacker could fill a message. */
const UNITS = [
  'a',
  '5',
  ' ',
  '\t',
  '\r\n ',
  ';',
  ';a=',
  ',',
  '"',
  '"a" ',
  '\\',
  '<',
  '>',
  '%41',
  ':',
  '=',
  '[',
  '.',
  '@',
  '--',
];
const HEADERS =
  'From To Via Contact Route Record-Route Call-ID CSeq Require Content-Type Accept Reason Replaces Refer-To Session-Expires RAck';

/** Reads everything in an INVITE whose header `name` is a repetition of `unit`. */
function readAll(name: string, unit: string, length: number): () => unknown {
  const value = unit.repeat(length / unit.length);
  const text =
    `INVITE sip:a@b SIP/2.0\r\n${name}: x${value}\r\nVia: SIP/2.0/UDP b;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n` +
    `To: <sip:a@b>\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\n\r\n${value}`;
  return () => {
    const request = parseMessage(text);
    if (!(request instanceof SipMessage)) return undefined;
    for (const isRelayed of [true, false])
      validateRequest(request, { isRelayed, extensions: [], answerTypes: [] });
    for (const id of request.headers.ids) request.list(id);
    return [request.via, request.contact, request.contactParams, request.toTag, sdpOf(request)];
  };
}

test.each(UNITS)('no header full of %j takes time that grows faster than its length', (unit) => {
  const slow = HEADERS.split(' ').filter((name) => growsTooFast((length) => readAll(name, unit, length)));
  expect(slow).toEqual([]);
});
