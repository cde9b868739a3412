import { describe, expect } from '@jest/globals';
import { EVENT_REASONS } from '../../../src/schema/status/event-reasons.ts';
import { until } from '../../../workbench/until.ts';
import { nightlyTest } from '../../nightly.ts';
import { openScene } from './local-scene.ts';

const TIMEOUT_MS = 400_000;
const CALLS = 12;
const FULL = { replicas: 3, nodes: 3, hostPort: true };

describe('with a host port and no spare node,', () => {
  const scene = openScene(CALLS, FULL);

  nightlyTest(
    'a change of the image replaces the pods in place without a setting, and no call is affected and no Warning Event written',
    async () => {
      const { fleet, calls } = scene;
      const old = new Set((await fleet.pods()).map(({ metadata }) => metadata.uid));
      const faults = await fleet.faultsWhile(calls, async () => {
        await fleet.apply({ ...FULL, spec: '  image: rehome:next' });
        await until(
          async () => (await fleet.pods()).every(({ metadata }) => !old.has(metadata.uid)),
          TIMEOUT_MS,
          'every pod to be replaced',
        );
        await fleet.settled(3);
      });
      expect(faults).toEqual([]);
      expect(await fleet.useAll(calls)).toEqual([]);
      const events = await fleet.events();
      expect(events).toContain('FailedScheduling');
      for (const reason of ['RolloutStuck', 'RosterReset', 'CallsLost']) expect(events).not.toContain(reason);
      expect(events.filter((reason) => EVENT_REASONS[reason]?.type === 'Warning')).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
