import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { proxySchema } from '../../../src/schema/config/proxy-config-schema.ts';
import type { ObjectMember } from '../../../src/schema/base/schema.ts';
import { proxyConfig } from './fakes.ts';
import { COMMON, LIVE_CASES } from './live-cases.ts';
import { PHONE, PhonePod } from './routing/location/phone-pod.ts';
import { CALLER, requestText } from './test-pod.ts';

const SOCKETS = 'unit/proxy/transport/live-sockets.test.ts';
const PROCESSES = 'sipp/reload.test.ts';

/** Settings that need more than a pod without sockets: the file, and words from the title of the test that changes each. */
const SHOWN_ELSEWHERE: Readonly<Record<string, readonly [file: string, title: string]>> = {
  'calls.mediaTimeout': [
    'unit/proxy/calls/keep-alive/media-watch.test.ts',
    'its relay has got no RTP for the time',
  ],
  capture: ['sipp/hep.test.ts', 'a running pod turns to another collector'],
  cdr: ['sipp/cdr-postgres.test.ts', 'a running pod turns to another receiver'],
  'control.keyFile': ['unit/proxy/base/keys.test.ts', 'the keys of another config'],
  'failover.delay': ['unit/mesh/protocol/candidates.test.ts', 'a failover.delay that is set later'],
  'failover.trustReset': ['unit/mesh/protocol/options.test.ts', 'a running mesh takes'],
  'failover.warmUp': ['unit/proxy/warm-up/warm-up.test.ts', 'of a running pod off and on'],
  'http.token': ['unit/proxy/admin/services.test.ts', 'follows http.%s'],
  'http.adminToken': ['unit/proxy/admin/services.test.ts', 'follows http.%s'],
  'limits.connections': [SOCKETS, 'a lowered limits.%s'],
  'limits.connectionsPerSource': [SOCKETS, 'a lowered limits.%s'],
  'listeners.accounts': ['unit/proxy/b2bua/registrar/account-files.test.ts', 'a running pod follows'],
  'listeners.origins': [SOCKETS, 'origins count for new WebSockets'],
  'listeners.proxyProtocol': [SOCKETS, 'proxyProtocol counts for new connections'],
  'listeners.tls': [SOCKETS, 'new tls settings take over'],
  'log.level': ['unit/proxy/live-settings.test.ts', 'follows log.level'],
  'mesh.keyFile': ['unit/proxy/base/keys.test.ts', 'the keys of another config'],
  'mesh.keys': ['unit/proxy/base/keys.test.ts', 'the keys of another config'],
  rebalance: ['sim/calls/live-settings.test.ts', 'begin to rebalance'],
  'replication.saveToDisk': [PROCESSES, 'stops saving its calls'],
  'sip.batchDelay': [SOCKETS, 'follow sip.batchDelay'],
  'sites.drainTo': ['sim/calls/sites/traces-site-moves.test.ts', 'hands on the shards of other sites'],
  'sites.reachable': ['unit/proxy/routing/targets/targets-in-sites.test.ts', 'until their network is routed'],
  'sites.remoteCopies': ['sim/sites/traces-site-copies.test.ts', 'as the settings in force say'],
  'sites.takeoverAfter': ['sim/sites/traces-site-claims.test.ts', 'as it is set while the pods run'],
  tokens: [PROCESSES, 'a pod takes new keys'],
};

/** The paths of the settings that have no mark, and no settings below them. */
function unmarked(members: readonly ObjectMember[], prefix = ''): string[] {
  return members.flatMap(({ field: { restart, schema }, key }) => {
    if (restart !== undefined) return [];
    return schema.members ? unmarked(schema.members, `${prefix}${key}.`) : [prefix + key];
  });
}

async function started(settings: object): Promise<PhonePod> {
  const pod = new PhonePod(proxyConfig({ ...COMMON, ...settings }));
  await pod.pod.start();
  return pod;
}

function change(pod: PhonePod, settings: object): void {
  pod.pod.live.replace(proxyConfig({ ...COMMON, ...settings }));
}

test('each setting is marked as needing a restart, or a test shows that a running pod takes it', () => {
  const shown = [...LIVE_CASES.map(({ setting }) => setting), ...Object.keys(SHOWN_ELSEWHERE)];
  const isShown = (path: string): boolean => shown.some((each) => `${path}.`.startsWith(`${each}.`));
  expect(unmarked(proxySchema.members).filter((path) => !isShown(path))).toEqual([]);
  for (const [file, title] of Object.values(SHOWN_ELSEWHERE))
    expect(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8')).toContain(title);
});

test.each(LIVE_CASES)(
  'after a change of $setting, a pod acts like one that has started with it',
  async (row) => {
    const [before, after] = [{ ...row.given }, { ...row.given, ...row.change }];
    const changed = await started(before);
    change(changed, after);
    const observed = await row.observe(changed);
    expect(observed).toEqual(await row.observe(await started(after)));
    expect(observed).not.toEqual(await row.observe(await started(before)));
  },
);

test('a pod follows log.level, and keeps a level that was set by hand while that setting stays', async () => {
  const pod = await started({});
  change(pod, { log: { level: 'error' } });
  expect(pod.runtime.log.level).toBe('error');
  pod.runtime.log.level = 'warn';
  change(pod, { log: { level: 'error' }, routes: [] });
  expect(pod.runtime.log.level).toBe('warn');
});

describe('what a pod knows outlasts a change', () => {
  const invite = (pod: PhonePod, id: string, header = ''): void => {
    const text = requestText('INVITE', 'sip:100@203.0.113.1', { branch: id });
    pod.receive(text.replace('Call-ID: x\r\n', `Call-ID: ${id}\r\n${header}`));
  };

  test('the calls of a source count towards its new limit', async () => {
    const pod = await started({});
    for (const id of ['1', '2']) invite(pod, id);
    change(pod, { limits: { callsPerSource: 3 } });
    for (const id of ['3', '4']) invite(pod, id);
    expect(pod.finalStatuses).toEqual(['503']);
  });

  test('a ban lasts, until the config names the source', async () => {
    const pod = await started({});
    invite(pod, '1', 'User-Agent: sipvicious\r\n');
    change(pod, { bans: { userAgents: [] } });
    invite(pod, '2');
    expect(pod.lines).toEqual([]);
    const listeners = [
      { name: 'public', bind: '203.0.113.1', sources: [CALLER.address] },
      { name: 'trunk', bind: '10.0.0.1' },
    ];
    change(pod, { listeners });
    invite(pod, '3');
    expect(pod.lines).toContainEqual(expect.stringMatching(/^INVITE /));
  });

  test.each([
    ['0s', '5s', 6],
    ['1h', '5s', 6],
    ['5s', '0s', 0],
  ])(
    'if registrations.keepAlive goes from %s to %s, a registered phone gets %d OPTIONS in 30 s',
    async (from, to, count) => {
      const pod = await started({ registrations: { keepAlive: from } });
      pod.registered();
      pod.clock.advance(3_000);
      const before = pod.sentTo(PHONE.address, 'OPTIONS ').length;
      change(pod, { registrations: { keepAlive: to } });
      pod.clock.advance(30_000);
      expect(pod.sentTo(PHONE.address, 'OPTIONS ')).toHaveLength(before + count);
    },
  );
});
