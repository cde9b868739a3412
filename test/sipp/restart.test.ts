import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import type { Cdr } from '../../src/schema/reports/cdr.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';
import { IS_NIGHTLY, nightlyTest } from '../nightly.ts';
import { ENDS, Fleet, hangUp, holdAndResume, rehomeFaults, type HeldCall } from './fleet.ts';

const TIMEOUT_MS = 300_000;
const WITHIN_MS = 60_000;
/** A crash may lose the changes of the last second; a busy machine gets more. */
const SAVED_MS = 2000;
/** The number of pods, and of crashes. */
const CRASHES: [number, number][] = IS_NIGHTLY
  ? [
      [1, 2],
      [3, 2],
    ]
  : [[3, 1]];

let fleet: Fleet;

afterEach(async () => {
  await fleet.stop();
});

function callFileOf({ files, name }: StaticPod): string {
  return join(dirname(files.config), name, 'calls');
}

/** The Call-ID and cause of each CDR of all processes, sorted. */
function cdrs(): string[] {
  const lines = fleet.pods.flatMap(({ files }) => readFileSync(files.log, 'utf8').split('\n'));
  const all = lines.filter((line) => line.startsWith('{"cdr":')).map((line) => JSON.parse(line) as Cdr);
  return all.map(({ callId, cause }) => `${callId} ${cause}`).sort();
}

function cdrsFor(calls: readonly HeldCall[], cause: string): string[] {
  return calls.map(({ caller }) => `${caller.identity.callId} ${cause}`).sort();
}

/** The CSeq numbers of the requests that an end has received, without retransmissions. */
function received(end: PhoneCall, methods: RegExp): number[] {
  return end.ledger.entries
    .filter(
      ({ method, repeat, status, way }) =>
        way === 'received' && status === 0 && !repeat && methods.test(method),
    )
    .map(({ cseq }) => cseq);
}

async function killAll(): Promise<void> {
  await Promise.all(fleet.pods.map((pod) => pod.kill()));
}

/** Starts the pods, the last one first, and waits until both ends of the calls have got and confirmed a new re-INVITE. */
async function restart(calls: readonly HeldCall[], gapMs = 0): Promise<void> {
  const ends = calls.flatMap((call) => ENDS.map((end) => call[end]));
  const before = ends.map((end) => Math.max(0, ...received(end, /./)));
  for (const pod of fleet.pods.toReversed()) {
    pod.start();
    await pause(gapMs);
  }
  const areRehomed = (): boolean =>
    ends.every((end, index) => received(end, /ACK/).some((cseq) => cseq > (before[index] ?? 0)));
  await until(areRehomed, WITHIN_MS, 'a re-INVITE to each end');
}

/** Checks the re-INVITEs, uses the calls, and hangs them up. */
async function finish(calls: readonly HeldCall[]): Promise<void> {
  expect(calls.flatMap((call) => ENDS.flatMap((end) => rehomeFaults(fleet, call, end)))).toEqual([]);
  for (const [index, call] of calls.entries()) {
    for (const end of ENDS) await holdAndResume(call, end);
    await hangUp(call, ENDS[index % 2] ?? 'caller');
  }
  for (const end of calls.flatMap((call) => ENDS.map((each) => call[each]))) {
    const numbers = received(end, /^(?!ACK)/);
    expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
    expect(end.ledger.errors).toEqual([]);
  }
}

async function expectCdrs(expected: string[]): Promise<void> {
  await until(() => cdrs().length >= expected.length, WITHIN_MS, 'the CDRs');
  expect(cdrs()).toEqual(expected.sort());
}

test.each(CRASHES)(
  'calls go on when %i pods are killed and started again, %i times in a row',
  async (pods, times) => {
    fleet = await Fleet.start({ pods });
    const calls = (await Promise.all(fleet.pods.map((pod) => fleet.hold(6, pod)))).flat();
    const [ended, live] = [calls.filter((_, at) => at % 3 === 0), calls.filter((_, at) => at % 3 > 0)];
    await pause(SAVED_MS / 2);
    for (const call of ended) await hangUp(call, 'caller');
    await pause(SAVED_MS);
    const heard = ended.map(({ caller }) => caller.ledger.entries.length);
    // The disks do not have the CSeqs of these requests.
    await Promise.all(live.flatMap((call) => ENDS.map((end) => call[end].request('INFO'))));
    for (let time = 0; time < times; time++) {
      await killAll();
      await restart(live, 500);
    }
    await finish(live);
    await expectCdrs(cdrsFor(calls, 'bye'));
    expect(ended.map(({ caller }) => caller.ledger.entries.length)).toEqual(heard);
    expect(fleet.pods.map((pod) => statSync(callFileOf(pod)).mode & 0o777)).toEqual(
      fleet.pods.map(() => 0o600),
    );
  },
  TIMEOUT_MS,
);

nightlyTest.each([1, 3])(
  'a stop of %i pods that has sent BYEs leaves nothing to restore',
  async (pods) => {
    fleet = await Fleet.start({
      pods,
      configure: (config) => {
        config['drain'] = { deletionWait: '1s' };
      },
    });
    const calls = await fleet.hold(5, fleet.pod(0));
    await pause(SAVED_MS);
    for (const pod of fleet.pods) pod.signal('SIGTERM');
    await Promise.all(fleet.pods.map((pod) => pod.ended()));
    await restart([]);
    await fleet.cluster.ready();
    const restored = /"records":(\d+)/g;
    const logs = fleet.pods.map(({ files }) => readFileSync(files.log, 'utf8'));
    expect(logs.map((log) => [...log.matchAll(restored)].map(([, count]) => count))).toEqual(
      logs.map(() => ['0']),
    );
    await expectCdrs(cdrsFor(calls, 'shutdown'));
  },
  TIMEOUT_MS,
);

nightlyTest(
  'a pod with replication.saveToDisk: false removes its call file, and writes none',
  async () => {
    fleet = await Fleet.start({ pods: 1 });
    const pod = fleet.pod(0);
    await fleet.hold(1, pod);
    await until(() => existsSync(callFileOf(pod)), WITHIN_MS, 'the call file');
    await killAll();
    const config = JSON.parse(readFileSync(pod.files.config, 'utf8')) as object;
    writeFileSync(pod.files.config, JSON.stringify({ ...config, replication: { saveToDisk: false } }));
    await restart([]);
    await fleet.cluster.ready();
    await fleet.hold(1, pod);
    await pause(SAVED_MS);
    expect(existsSync(callFileOf(pod))).toBe(false);
  },
  TIMEOUT_MS,
);
