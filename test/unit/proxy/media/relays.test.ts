import { expect, test } from '@jest/globals';
import { MediaRelays, type MediaRelayParts } from '../../../../src/proxy/media/relays.ts';
import { WatchedNames } from '../../../../src/proxy/transport/dns/watched-names.ts';
import type { TargetConfig } from '../../../../src/schema/config/proxy-config.ts';
import { proxyConfig, sitesOf } from '../fakes.ts';
import { TestPod } from '../test-pod.ts';

const SILENCE_MS = 2_000;

function targetsWith(...addresses: string[]): readonly TargetConfig[] {
  return proxyConfig({ routes: [], targets: [{ name: 'relays', addresses, mediaRelays: {} }] }).targets;
}

test('a relay that does not answer is reported until it is removed, and each change makes a new report', () => {
  const { clock, runtime } = new TestPod();
  const silent = '10.0.0.32';
  let reports = 0;
  const client = {
    ask: (
      { address }: { address: string },
      _protocol: object,
      _command: object,
      settled: (reply: object) => void,
    ) => {
      if (address !== silent) settled({ result: 'pong', sdp: '' });
    },
    close: () => Promise.resolve(),
  };
  const relays = new MediaRelays(runtime, {
    remoteRelays: { changes: 0 },
    client,
    hostNames: new WatchedNames(runtime),
    sites: sitesOf(),
    touchReport: () => reports++,
  } as MediaRelayParts);
  relays.replace(targetsWith('10.0.0.31:2223', `${silent}:2223`));
  expect(relays.unavailable).toEqual([]);
  clock.advance(SILENCE_MS);
  expect(relays.unavailable).toEqual([`${silent}:2223`]);
  expect(reports).toBe(1);
  const { changes } = relays;
  relays.replace(targetsWith('10.0.0.31:2223'));
  expect(relays.changes).toBeGreaterThan(changes);
  expect(relays.unavailable).toEqual([]);
  expect(reports).toBe(2);
});
