import { afterEach, expect, test } from '@jest/globals';
import { runStatus } from '../../../src/cli/status/command.ts';
import { siteSummaries } from '../../../src/cli/status/site-summaries.ts';
import { clusterView } from '../../../src/cli/ui/cluster-view.ts';
import { extended } from '../../../src/cli/ui/page/history.ts';
import { TestCluster } from './cluster.ts';
import { FakePod } from './fake-pod.ts';
import { IDLE_POD } from './idle-pod.ts';

const MEMBERS = ['ams-0', 'ams-1', 'fra-0', 'fra-1', 'par-0'];
const AT_HOME = { 'ams-a': 'ams-0', 'fra-a': 'fra-0', 'fra-b': 'fra-1' };
const FAILED_OVER = { 'ams-a': 'ams-0', 'fra-a': 'ams-0', 'fra-b': 'ams-0' };

const siteOf = (name: string) => name.slice(0, 3);
const roleOf = (name: string) => (name === 'par-0' ? 'witness' : 'proxy');

/** The status of a pod that does not hear the sites in `silent`. */
function report(pod: string, { owners = AT_HOME, silent = [], epoch = 1, ...more } = {}) {
  return {
    ...IDLE_POD,
    pod,
    cluster: 'edge',
    role: roleOf(pod),
    site: siteOf(pod),
    ready: true,
    reason: '',
    roster: { majority: 3 },
    members: MEMBERS.filter((name) => name !== pod).map((name) => ({
      pod: name,
      role: roleOf(name),
      site: siteOf(name),
      alive: !silent.includes(siteOf(name)),
      voter: true,
    })),
    shards: Object.entries(owners).map(([shard, owner]) => ({
      shard,
      owner,
      epoch,
      home: siteOf(shard),
      standbys: [],
      standbysInSync: [],
      ...(owner === pod && { role: 'owner', acting: true, remoteCopiesInSync: silent.length > 0 ? 0 : 1 }),
    })),
    dialogs: { early: 0, confirmed: 0 },
    legs: { away: 0 },
    targets: [],
    ...more,
  };
}

const served: FakePod[] = [];
afterEach(async () => {
  await Promise.all(served.splice(0).map((pod) => pod.stop()));
});

async function status(...reports): Promise<string> {
  for (const each of reports) served.push(await FakePod.start(200, JSON.stringify(each)));
  const urls = served.map(({ url }) => url).join(',');
  return (await new TestCluster().run('status', runStatus, ['--url', urls, '-o', 'wide'])).stdout;
}

test('rehome status shows all sites, although only one pod is asked', async () => {
  expect((await status(report('fra-0'))).split('\n').slice(4, 11)).toEqual([
    'SITE  STATE  PODS UP  VOTERS UP  SHARDS  REMOTE REPLICA IN SYNC',
    'ams   up     2 of 2   2 of 2     1       not asked',
    'fra   up     2 of 2   2 of 2     2       1 of 1, 1 not asked',
    'par   up              1 of 1     0',
    '',
    expect.stringMatching(/^POD +SITE +ROLE/),
    expect.stringMatching(/^fra-0 +fra +proxy/),
  ]);
});

test('a site that nobody hears has no answer, and its shards are listed where they are', () => {
  expect(siteSummaries([report('ams-0', { owners: FAILED_OVER, silent: ['fra'] })])).toMatchObject([
    { name: 'ams', state: 'up', shards: '3', remoteCopies: '0 of 3', isWell: false },
    { name: 'fra', state: 'no answer', pods: '0 of 2', shards: '0, 2 of its own in ams', isWell: false },
    { name: 'par', isWell: true },
  ]);
});

test('a site whose pods answer but hear no majority is shown as isolated', async () => {
  const majority = report('ams-0', { owners: FAILED_OVER, silent: ['fra'], epoch: 2 });
  const sites = siteSummaries([report('fra-0', { silent: ['ams', 'par'] }), majority]);
  expect(sites.map(({ state }) => state)).toEqual(['up', 'cut off', 'up']);
  expect(await status(report('fra-0', { silent: ['ams', 'par'] }), majority)).toMatch(/^fra +isolated /m);
});

test('no site is called cut off while none has a majority', () => {
  const sites = siteSummaries([report('fra-0', { silent: ['ams', 'par'] })]);
  expect(sites.map(({ state }) => state)).toEqual(['no answer', 'no majority', 'no answer']);
});

test('a cut between two sites shows, although both have a majority', () => {
  const sites = siteSummaries([report('fra-0', { silent: ['ams'] }), report('ams-0', { silent: ['fra'] })]);
  expect(sites.map(({ notes }) => notes)).toEqual([['does not hear fra'], ['does not hear ams'], []]);
});

test('a site whose witness runs without its vote is not well', () => {
  const pod = report('fra-0');
  for (const member of pod.members) member.voter = member.role !== 'witness';
  expect(siteSummaries([pod]).at(-1)).toMatchObject({
    notes: [expect.stringContaining('par-0 has no vote')],
    isWell: false,
  });
});

test('the health of a server is what the pods say that reach it', async () => {
  const server = {
    target: 'pbx',
    address: '10.0.0.5:5060',
    site: 'fra',
    health: 'up',
    state: 'up',
    calls: 0,
  };
  const abroad = report('ams-0', { targets: [{ ...server, unreachable: true }] });
  expect(await status(abroad)).toMatch(/^pbx .* 0 +out of reach$/m);
  expect(await status(report('fra-0', { targets: [server] }))).toMatch(/^pbx .* 0 +up$/m);
});

test('a site counts as drained only when no call needs it', () => {
  const fra = (siteDrain) => siteSummaries([report('fra-0', { siteDrain })])[1];
  expect(fra({ to: 'ams', shards: 0, calls: 7, callsThroughPods: 2 })).toMatchObject({
    state: 'draining',
    notes: ['drains to ams; calls that still need this site: 7, of which 2 need its pods'],
  });
  expect(fra({ to: 'ams', shards: 0, calls: 0 }).state).toBe('drained');
  expect(fra({ to: '', problem: 'no site takes calls', shards: 0, calls: 0 })).toMatchObject({
    state: 'up',
    notes: ['no site takes calls'],
  });
});

test('servers of two sites at the same address have a row each', async () => {
  const server = { target: 'pbx', address: '10.0.0.5:5060', health: 'up', state: 'up' };
  const text = await status(
    report('fra-0', { targets: [{ ...server, site: 'fra', calls: 4 }] }),
    report('ams-0', { targets: [{ ...server, site: 'ams', calls: 9 }] }),
  );
  expect(text).toMatch(/^pbx +10\.0\.0\.5:5060 \(fra\) +4 +up$/m);
  expect(text).toMatch(/^pbx +10\.0\.0\.5:5060 \(ams\) +9 +up$/m);
});

test('the page lists the loss of a site among the changes', () => {
  const view = (last) => clusterView([{ name: 'ams-0', last, problem: '' }], '', []);
  const before = extended(undefined, view(report('ams-0')), 0);
  const { changes } = extended(before, view(report('ams-0', { silent: ['fra'] })), 1);
  expect(changes.map(({ text }) => text)).toEqual(['site fra: no answer']);
});
