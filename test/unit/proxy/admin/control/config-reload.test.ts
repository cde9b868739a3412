import { beforeEach, expect, test } from '@jest/globals';
import { ConfigReload } from '../../../../../src/proxy/admin/control/config-reload.ts';
import type { ConfigFileStatus } from '../../../../../src/schema/reports/pod-report.ts';
import { proxyConfig } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

const PUBLIC = { name: 'public', bind: '203.0.113.1' };
const TRUNK = { name: 'trunk', bind: '10.0.0.1' };
const THIRD = { name: 'third', bind: '10.0.0.2' };
const FIRST = { listeners: [PUBLIC, TRUNK] };

let pod: TestPod;
let reload: ConfigReload;
let status: ConfigFileStatus;

beforeEach(() => {
  pod = new TestPod(proxyConfig(FIRST));
  reload = new ConfigReload(pod.runtime, pod.pod.live, (given) => (status = given));
});

/** Returns the settings that wait for a restart. */
function take(changes: object): string[] {
  reload.apply({ ok: true, value: proxyConfig({ ...FIRST, ...changes }) });
  return status.needsRestart.map(({ path }) => path);
}

test.each([
  [{ cluster: 'other' }, ['cluster']],
  [{ shards: 3 }, ['shards']],
  [{ failover: { suspectAfter: '2s' } }, ['failover.suspectAfter']],
  [{ control: { bind: '127.0.0.1:7947' } }, ['control']],
  [{ listeners: [{ ...PUBLIC, transports: ['TCP'] }, TRUNK] }, ['listeners[public].transports']],
  [{ listeners: [TRUNK, PUBLIC] }, []],
  [{ listeners: [PUBLIC, TRUNK, THIRD] }, ['listeners[third]']],
  [
    { listeners: [PUBLIC, THIRD], routes: [{ from: 'public', to: 'pbx', via: 'third' }] },
    ['listeners[trunk]', 'listeners[third]', 'routes'],
  ],
])('of %j, the settings %j wait for a restart, and the rest applies', (changes, waiting) => {
  const limits = { maxDialogs: 5 };
  expect(take({ ...changes, limits })).toEqual(waiting);
  expect(pod.pod.config).toEqual(proxyConfig({ ...FIRST, limits }));
  expect(take({})).toEqual([]);
});

test('a refused file changes nothing, and what waits for a restart is still reported', async () => {
  take({ cluster: 'other' });
  reload.apply({ ok: false, problems: ['is empty'] });
  expect(pod.pod.config).toEqual(proxyConfig(FIRST));
  expect(status).toMatchObject({ problems: ['is empty'], needsRestart: [{ path: 'cluster' }] });
  expect(await pod.metric('rehome_config_file_invalid')).toBe(1);
  expect(await pod.metric('rehome_config_restart_needed')).toBe(1);
});

test('a layer that fails to take a change does not keep it from the others', () => {
  const heard: number[] = [];
  pod.pod.live.onChange(['limits'], () => {
    throw new Error('a bug');
  });
  pod.pod.live.onChange(['limits'], ({ limits }) => heard.push(limits.maxDialogs));
  take({ limits: { maxDialogs: 5 } });
  expect(heard).toEqual([5]);
});
