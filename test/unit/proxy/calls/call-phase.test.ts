import { beforeEach, describe, expect, test } from '@jest/globals';
import { ENTER } from '../../../../src/proxy/base/edit-key.ts';
import type { Runtime } from '../../../../src/proxy/base/runtime.ts';
import { NEXT_PHASES, type CallPhase, type PhaseName } from '../../../../src/proxy/calls/call-phase.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';
import { fakeRuntime, ManualClock, newCallTable } from '../fakes.ts';

const PHASES: Readonly<Record<PhaseName, CallPhase>> = {
  ringing: {
    name: 'ringing',
    setup: { early: [], version: 0, copy: () => undefined, giveUp: () => undefined },
  },
  up: { name: 'up' },
  ending: { name: 'ending' },
  awaited: { name: 'awaited', pod: 'b', untilMs: 0 },
  finishing: { name: 'finishing' },
  relayed: { name: 'relayed' },
  ended: { name: 'ended' },
};
const NAMES = Object.keys(PHASES) as PhaseName[];

/** What may follow each phase, written down a second time, so that no entry changes by accident. */
const ALLOWED: readonly string[] = [
  'ringing up',
  'ringing ended',
  'up ending',
  'up awaited',
  'up finishing',
  'up relayed',
  'up ended',
  'ending up',
  'ending awaited',
  'ending finishing',
  'ending relayed',
  'ending ended',
  'awaited up',
  'awaited ending',
  'awaited relayed',
  'awaited ended',
  'finishing up',
  'finishing relayed',
  'finishing ended',
  'relayed up',
  'relayed finishing',
  'relayed ended',
];

let runtime: Runtime;

beforeEach(() => {
  runtime = fakeRuntime(new ManualClock());
});

describe('the phase of a call', () => {
  const pairs = NAMES.flatMap((from) => NAMES.map((to) => [from, to] as const));

  test.each(pairs)('changes from %s to %s only if the table allows it', async (from, to) => {
    const isAllowed = from === to || ALLOWED.includes(`${from} ${to}`);
    const call = newCallTable(runtime).add(sampleRecord(), PHASES[from]);
    expect(call[ENTER](PHASES[to])).toBe(isAllowed);
    expect(call.phase).toBe(isAllowed ? PHASES[to] : PHASES[from]);
    const { values } = await runtime.metrics.rejectedPhases.get();
    expect(values).toEqual(isAllowed ? [] : [{ labels: { from, to }, value: 1 }]);
  });

  test('can always become ended, and nothing follows that', () => {
    const open = NAMES.filter((name) => name !== 'ended');
    for (const name of open) expect(NEXT_PHASES[name]).toContain('ended');
    expect(NEXT_PHASES.ended).toEqual([]);
  });
});
