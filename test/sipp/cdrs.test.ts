import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Cdr } from '../../src/schema/reports/cdr.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';
import { ENDS, Fleet, hangUp, type HeldCall } from './fleet.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 10;
const WRITTEN_WITHIN_MS = 10_000;
/** A pod that goes on after a pause learns in this time that it was superseded. */
const SETTLED_MS = 5_000;

let fleet: Fleet;

beforeEach(async () => {
  fleet = await Fleet.start({
    configure: (config) => {
      config['log'] = { level: 'error' };
    },
  });
}, TIMEOUT_MS);

afterEach(async () => {
  await fleet.stop();
});

/** The CDRs in the output of a pod; a killed one may have left half a line. */
function cdrsOf({ files }: StaticPod): Cdr[] {
  const lines = readFileSync(files.log, 'utf8').split('\n');
  return lines
    .filter((line) => line.startsWith('{"cdr":') && line.endsWith('}'))
    .map((line) => JSON.parse(line) as Cdr);
}

function cdrs(): Cdr[] {
  return fleet.pods.flatMap(cdrsOf);
}

async function hangUpAll(calls: readonly HeldCall[]): Promise<void> {
  for (const [index, call] of calls.entries()) await hangUp(call, ENDS[index % 2] ?? 'caller');
  await until(() => cdrs().length >= calls.length, WRITTEN_WITHIN_MS, 'the CDRs');
}

/** What each CDR should say, in the order of the Call-IDs. */
function expected(calls: readonly HeldCall[], pods: readonly string[]): Partial<Cdr>[] {
  const all = calls.map(({ caller }, index) => ({
    callId: caller.identity.callId,
    cause: 'bye' as const,
    endedBy: ENDS[index % 2] ?? 'caller',
    pods: [...pods],
  }));
  return all.sort(byCallId);
}

function written(): Partial<Cdr>[] {
  const all = cdrs().map(({ callId, cause, endedBy, pods }) => ({ callId, cause, endedBy, pods }));
  return all.sort(byCallId);
}

function byCallId(one: { callId: string }, other: { callId: string }): number {
  return one.callId < other.callId ? -1 : 1;
}

describe('calls whose owner goes away', () => {
  test.each(['SIGKILL', 'SIGSTOP', 'SIGTERM'] as const)(
    'have exactly one CDR each after a %s',
    async (signal) => {
      const [first, ...others] = fleet.pods;
      if (!first) throw new Error('no pod');
      const calls = await fleet.hold(CALLS, first);
      first.signal(signal);
      await fleet.allRehomed(calls);
      expect(cdrs()).toEqual([]);
      await hangUpAll(calls);
      first.signal('SIGCONT');
      await pause(SETTLED_MS);
      const successors = new Set(others.map(({ name }) => name));
      const anyOther = expect.stringMatching([...successors].join('|')) as unknown as string;
      expect(written()).toEqual(expected(calls, [first.name, anyOther]));
    },
    TIMEOUT_MS,
  );
});

test(
  'a call that the callee rejects has a CDR',
  async () => {
    fleet.callees.rule = ({ method }) => (method === 'INVITE' ? { status: 486 } : undefined);
    const caller = fleet.ring(fleet.pod(0));
    expect(await caller.established).toBe(486);
    await until(() => cdrs().length > 0, WRITTEN_WITHIN_MS, 'the CDR');
    expect(cdrs()).toMatchObject([
      { callId: caller.identity.callId, cause: 'rejected', endedBy: 'callee', status: 486, answer: '' },
    ]);
  },
  TIMEOUT_MS,
);
