import { describe, expect, it } from '@jest/globals';
import { phoneProblems } from '../../../src/proxy/admin/problems/phone-problems.ts';
import { decodePodMessage } from '../../../src/proxy/cluster/pod-message.ts';
import { CallWorld, type Layout } from './call-world.ts';
import { NatPhone } from './endpoints/nat-phone.ts';
import { writeMessage, writeResponse } from './endpoints/sip-text.ts';
import { LASTING_FAILURES } from './lasting-failures.ts';
import { addressOf, PBX } from './sip-network.ts';

const PHONES = 24;
const INTERVAL_MS = 20_000;
/** The kinds of messages between pods that a keep-alive may cause. */
const OF_KEEP_ALIVES = new Set(['emit', 'flowState', 'handle', 'keepFlow', 'openNat', 'releaseFlow']);

let run: CallWorld;
let phones: NatPhone[];
let podMessages: string[];
/** The Path of each phone, at the registrar. */
let paths: Map<string, string>;

/** Registers some phones at each pod, and waits until their next keep-alives are nearly due. */
async function start(layout: Layout = {}, pods = 3): Promise<void> {
  [podMessages, paths] = [[], new Map()];
  const onPodMessage = (_to: string, payload: Uint8Array): void => {
    const { kind } = decodePodMessage(payload);
    if (OF_KEEP_ALIVES.has(kind)) podMessages.push(kind);
  };
  run = new CallWorld(1, pods, {}, { ...layout, onPodMessage });
  const registrar = run.sip.surroundings(PBX);
  run.sip.connect(PBX, {
    receive: (request, from) => {
      if (!request.isRequest) return;
      paths.set(request.call, request.get('Path'));
      registrar.send(
        writeResponse(request, 200, { toTag: 'r', fields: [['Contact', request.get('Contact')]] }),
        from,
      );
    },
  });
  await run.run(8_000);
  phones = Array.from({ length: PHONES }, (_, index) => new NatPhone(run, index));
  for (const [index, phone] of phones.entries()) phone.register(run.pods[index % pods]);
  await run.run(INTERVAL_MS + 1_000);
}

/** The phones that do not get a MESSAGE which the registrar sends through this pod. */
async function unreachedThrough(pod: string): Promise<string[]> {
  const id = run.world.nowMs.toFixed(0);
  for (const { user } of phones) {
    const request = writeMessage(`MESSAGE sip:${user}@192.168.1.5:5060 SIP/2.0`, [
      ['Via', `SIP/2.0/UDP ${PBX};branch=z9hG4bK${user}.${id}`],
      ['Route', paths.get(user)],
      ['Max-Forwards', '70'],
      ['From', '<sip:registrar@callee.test>;tag=r'],
      ['To', `<sip:${user}@callee.test>`],
      ['Call-ID', `${user}.${id}`],
      ['CSeq', '1 MESSAGE'],
    ]);
    run.sip.surroundings(PBX).send(request, addressOf(pod, PBX));
  }
  const counts = await requestsWithin(1_000, 'MESSAGE');
  return phones.filter((_, index) => counts[index] === 0).map(({ user }) => user);
}

async function requestsWithin(ms: number, method = 'OPTIONS'): Promise<number[]> {
  for (const { requests } of phones) requests.length = 0;
  await run.run(ms);
  return phones.map(({ requests }) => requests.filter((each) => each.method === method).length);
}

/** In each interval, every phone gets one keep-alive and two OPTIONS for its spare pod, and the pods tell each other nothing of it. */
async function expectRest(): Promise<void> {
  podMessages.length = 0;
  const counts = await requestsWithin(3 * INTERVAL_MS);
  // The pace makes an interval slightly longer, so the last round may be missing.
  expect(counts.filter((count) => count < 7 || count > 9)).toEqual([]);
  expect(podMessages).toEqual([]);
}

function silentPhones(): number {
  return run.pods.flatMap((name) => {
    const { phones: found, registrations } = run.proxy(name).pod;
    return registrations.all.filter(({ id, shard }) => found.find({}, id, shard).kind === 'gone');
  }).length;
}

describe('Trace 187: the pod with the flow of an idle phone keeps its NAT open', () => {
  it('without a message to another pod, until the phone unregisters', async () => {
    await start();
    await expectRest();
    for (const [index, phone] of phones.entries()) phone.register(run.pods[index % 3], 0);
    await run.run(1_000);
    expect(new Set(await requestsWithin(2 * INTERVAL_MS))).toEqual(new Set([0]));
  });

  it('the owner hears that the phone has gone and is back, and nothing in between', async () => {
    await start();
    for (const phone of phones) phone.isOn = false;
    await run.run(2 * INTERVAL_MS);
    expect(silentPhones()).toBe(PHONES);
    podMessages.length = 0;
    await run.run(2 * INTERVAL_MS);
    expect(podMessages).toEqual([]);
    for (const [index, phone] of phones.entries()) {
      phone.isOn = true;
      phone.register(run.pods[index % 3]);
    }
    await run.run(3 * INTERVAL_MS);
    expect([silentPhones(), await unreachedThrough('A')]).toEqual([0, []]);
  });

  it('a response that a balancer gives to another pod still counts', async () => {
    await start();
    for (const phone of phones) phone.respondsToService = true;
    await run.run(3 * INTERVAL_MS);
    expect([silentPhones(), await unreachedThrough('B')]).toEqual([0, []]);
    expect(podMessages.slice(-PHONES)).not.toContain('flowState');
  });
});

describe('Trace 188: idle phones behind NAT stay reachable, and their keep-alives come to rest', () => {
  const restartAfter = async (ms: number): Promise<void> => {
    run.world.node('A').crash();
    await run.run(ms);
    run.world.node('A').start();
  };

  it.each<[string, () => unknown]>([
    ['is killed', () => run.world.node('A').crash()],
    ['loses its node', () => run.world.node('A').crash(true)],
    ['restarts at once', () => restartAfter(100)],
    ['restarts later', () => restartAfter(10_000)],
    ['stalls', () => LASTING_FAILURES.longPause(run, { pod: 'A', forMs: 15_000 })],
    ['is partitioned', () => LASTING_FAILURES.longCut(run, { pod: 'A', forMs: 40_000 })],
    ['hears no other pod', () => LASTING_FAILURES.longDeaf(run, { pod: 'A', forMs: 40_000 })],
    ['gets a new stream', () => run.world.network.breakStream('A', 'B')],
    [
      'hands its shards over',
      () => {
        for (const shard of ['A1', 'A2'])
          run.world.node('A').call((mesh, nowMs) => mesh.handOver(shard, 'B', nowMs));
      },
    ],
  ])('after a pod %s', async (_what, fail) => {
    await start();
    await fail();
    await run.run(4 * INTERVAL_MS);
    await expectRest();
    expect(await unreachedThrough('B')).toEqual([]);
  });

  it.each([0, 1])(
    'after each has lost OPTIONS number %i for its spare pod, and their pod dies 13 s later',
    async (lost) => {
      await start();
      const ofA = phones.filter((_, index) => index % 3 === 0);
      for (const phone of ofA) phone.openersUntilLoss = lost;
      while (ofA.some(({ openersUntilLoss }) => openersUntilLoss >= 0)) await run.run(100);
      await run.run(13_000);
      run.world.node('A').crash();
      await run.run(10_000);
      expect(await unreachedThrough('B')).toEqual([]);
    },
  );

  it.each([45_000, 600_000])(
    'after a partition of %i ms, if only their own pod can reach them',
    async (forMs) => {
      await start();
      for (const phone of phones) phone.ignoresMaddr = true;
      await run.run(2 * INTERVAL_MS);
      await LASTING_FAILURES.longCut(run, { pod: 'A', forMs });
      await run.run(forMs + 3 * INTERVAL_MS);
      await expectRest();
      expect(await unreachedThrough('B')).toEqual([]);
    },
  );

  it('after one pod has restarted, and the next one dies', async () => {
    await start();
    await restartAfter(10_000);
    await run.run(2 * INTERVAL_MS);
    run.world.node('B').crash(true);
    await run.run(3 * INTERVAL_MS);
    expect(await unreachedThrough('A')).toEqual([]);
  });

  it('after the loss of a pod in a cluster with sites', async () => {
    await start({ sites: { A: 'fra', B: 'fra', C: 'ams', D: 'ams', E: 'par' } }, 5);
    run.world.node('A').crash(true);
    await run.run(2 * INTERVAL_MS);
    await expectRest();
    expect(await unreachedThrough('C')).toEqual([]);
  });
});

describe('Unreachable phones', () => {
  /** The problems that the facts of these pods show at any time. */
  async function listedWithin(seconds: number, pods = run.pods): Promise<string[]> {
    const seen = new Set<string>();
    for (let second = 0; second < seconds; second += 2) {
      await run.run(2_000);
      const facts = pods.map((name) => ({ ...run.proxy(name).pod.unreachablePhones.facts, aheadMs: 0 }));
      for (const { severity, what } of phoneProblems(facts)) seen.add(`${severity}: ${what}`);
    }
    return [...seen];
  }

  it.each([
    [6, 'warning'],
    [18, 'critical'],
  ])('are a problem if %d of 24 fall silent together, until they register again', async (count, severity) => {
    await start();
    for (const phone of phones.slice(0, count)) phone.isOn = false;
    await listedWithin(60);
    expect(await listedWithin(60)).toEqual([
      `${severity}: ${count} of 24 registered phones have become unreachable within one minute`,
    ]);
    for (const [index, phone] of phones.entries()) {
      phone.isOn = true;
      phone.register(run.pods[index % 3]);
    }
    await listedWithin(8);
    expect(await listedWithin(30)).toEqual([]);
  });

  it('are no problem if they are switched off one after the other', async () => {
    await start();
    const seen = [];
    for (const phone of phones.slice(0, 10)) {
      phone.isOn = false;
      seen.push(...(await listedWithin(40)));
    }
    expect([seen, silentPhones() >= 9]).toEqual([[], true]);
  });

  it.each([
    [true, []],
    [false, ['warning: 8 of 24 registered phones have become unreachable within one minute']],
  ])('are counted after the death of their pod unless they answer another one (%s)', async (isOn, listed) => {
    await start();
    run.world.node('A').crash();
    for (const [index, phone] of phones.entries()) if (index % 3 === 0) phone.isOn = isOn;
    expect((await listedWithin(70, ['B', 'C'])).slice(-1)).toEqual(listed);
  });
});
