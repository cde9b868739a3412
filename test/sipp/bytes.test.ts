import { createSocket } from 'node:dgram';
import { connect } from 'node:net';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { parseMessage, SipMessage } from '../../src/sip/index.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { Talk } from '../../workbench/phones/talk.ts';
import { TalkLedger } from '../../workbench/phones/talk-ledger.ts';
import { pause, until } from '../../workbench/until.ts';
import { tortureMessages } from '../torture-messages.ts';
import { Fleet, hangUp, type HeldCall } from './fleet.ts';
import { dropsOf, residentMb } from './pod-metrics.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 6;
const DATAGRAMS = 3000;
const CONNECTIONS = 150;
const LONGEST = 1400;
const GROWTH_MB = 80;
const COUNTED_WITHIN_MS = 60_000;
const CLOSED_WITHIN_MS = 10_000;
/** Datagrams between two pauses; more would overflow the socket buffer of a busy pod. */
const BURST = 50;

const CORPUS = tortureMessages();
const SEED = Number(process.env['REHOME_SEED'] ?? 1);

/** Pseudo-random numbers from 0 to 1 (mulberry32). */
function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const random = randomFrom(SEED);

function anyBytes(): Buffer {
  return Buffer.from(
    Array.from({ length: 1 + Math.floor(random() * LONGEST) }, () => Math.floor(random() * 256)),
  );
}

/** Random bytes and an empty line. Without the `?`, a single NUL before that line would be a valid keep-alive. */
function invalidHead(): Buffer {
  return Buffer.concat([anyBytes(), Buffer.from('?\r\n\r\n')]);
}

/** A torture message with some bytes changed, removed or duplicated. */
function mangled(): Buffer {
  const bytes = Buffer.from(CORPUS[Math.floor(random() * CORPUS.length)] ?? anyBytes());
  for (let change = 0; change < 1 + random() * 8; change += 1) {
    const at = Math.floor(random() * bytes.length);
    if (random() < 0.5) bytes[at] = Math.floor(random() * 256);
    else bytes.copyWithin(at, Math.floor(random() * bytes.length));
  }
  return bytes;
}

/** Whether a pod must count the datagram as a drop: it cannot be parsed and is not a keep-alive. */
function isNoMessage(bytes: Buffer): boolean {
  const text = bytes.toString('latin1');
  return text.trim() !== '' && !(parseMessage(text) instanceof SipMessage);
}

describe(`a pod with calls whose ports receive random bytes (REHOME_SEED=${String(SEED)})`, () => {
  let fleet: Fleet;
  let calls: HeldCall[];
  let talk: Talk;
  let memoryMb: number;

  beforeAll(async () => {
    fleet = await Fleet.start({ pods: 1 });
    calls = await fleet.hold(CALLS, fleet.pod(0));
    memoryMb = residentMb(fleet.pod(0));
    talk = new Talk(calls);
  }, TIMEOUT_MS);

  afterAll(async () => {
    await fleet.stop();
  });

  function ports(): SocketAddress[] {
    const { place } = fleet.pod(0);
    return [place.public, place.internal];
  }

  async function sendDatagrams(datagrams: readonly Buffer[], to: SocketAddress): Promise<void> {
    const socket = createSocket('udp4');
    socket.on('error', () => undefined);
    for (const [index, datagram] of datagrams.entries()) {
      socket.send(datagram, to.port, to.address);
      if (index % BURST === BURST - 1) await pause(1);
    }
    await pause(1);
    socket.close();
  }

  test.each([
    ['random', anyBytes],
    ['mangled', mangled],
  ])(
    'counts each invalid message among %s datagrams',
    async (_, make) => {
      for (const to of ports()) {
        const datagrams = Array.from({ length: DATAGRAMS }, make);
        const before = await dropsOf(fleet.pod(0));
        await sendDatagrams(datagrams, to);
        const unreadable = datagrams.filter(isNoMessage).length;
        const counted = async (): Promise<boolean> => (await dropsOf(fleet.pod(0))) - before >= unreadable;
        await until(counted, COUNTED_WITHIN_MS, `${String(unreadable)} drops to be counted`);
      }
      expect(await fleet.pod(0).ready()).toBe(true);
    },
    TIMEOUT_MS,
  );

  test(
    'stays ready after all torture messages, over UDP and TCP',
    async () => {
      for (const to of ports()) {
        await sendDatagrams(CORPUS, to);
        for (const bytes of CORPUS) void pourInto(to, bytes);
      }
      await pause(1000);
      expect(await fleet.pod(0).ready()).toBe(true);
    },
    TIMEOUT_MS,
  );

  test(
    'closes and counts connections that carry no SIP',
    async () => {
      for (const to of ports()) {
        const before = await dropsOf(fleet.pod(0));
        const ends = Array.from({ length: CONNECTIONS }, () => pourInto(to, invalidHead()));
        expect(await Promise.all(ends)).toEqual(ends.map(() => 'closed'));
        expect((await dropsOf(fleet.pod(0))) - before).toBeGreaterThanOrEqual(CONNECTIONS);
      }
    },
    TIMEOUT_MS,
  );

  test(
    'keeps its calls and its memory footprint meanwhile',
    async () => {
      expect(await talk.stop(COUNTED_WITHIN_MS)).toBe(true);
      expect(new TalkLedger(talk).faults()).toEqual([]);
      expect(talk.requests(calls[0]?.caller ?? fail()).length).toBeGreaterThan(1);
      expect(residentMb(fleet.pod(0)) - memoryMb).toBeLessThan(GROWTH_MB);
      for (const call of calls) await hangUp(call, 'callee');
      // Some torture messages set up a call over TCP. Its BYE waits for five minutes until the caller connects again, with two timers.
      await fleet.leaks.passed(fleet.pods, { timers: 2 });
    },
    TIMEOUT_MS,
  );
});

function fail(): never {
  throw new Error('no call');
}

/** Writes bytes to a new connection; resolves to whether the pod closes it in time. */
function pourInto(to: SocketAddress, bytes: Buffer): Promise<'closed' | 'open'> {
  return new Promise((resolve) => {
    const socket = connect(to.port, to.address, () => socket.write(bytes));
    const timer = setTimeout(() => {
      resolve('open');
      socket.destroy();
    }, CLOSED_WITHIN_MS);
    socket.on('error', () => undefined);
    socket.resume();
    socket.on('close', () => {
      clearTimeout(timer);
      resolve('closed');
    });
  });
}
