import { beforeEach, expect, test } from '@jest/globals';
import { ClusterWatch } from '../../../../src/cli/ui/cluster-watch.ts';
import { headlineOf } from '../../../../src/cli/ui/page/headline.ts';
import { extended } from '../../../../src/cli/ui/page/history.ts';
import { pause } from '../../../../workbench/until.ts';
import { IDLE_POD } from '../idle-pod.ts';

let nowMs: number;
let watch: ClusterWatch;
/** How each pod answers, by its name. */
let pods: Record<string, () => Promise<string>>;
let listFailure: Error | undefined;

function reporting(pod: string, owner: string, epoch: number, more = {}) {
  const isOwner = owner === pod;
  const status = {
    ...IDLE_POD,
    pod: `${pod}.0a1b2c3d`,
    cluster: 'edge',
    role: 'proxy',
    ready: true,
    reason: '',
    draining: false,
    shards: [
      { shard: 'a', owner: `${owner}.0a1b2c3d`, epoch, role: isOwner ? 'owner' : 'standby', acting: isOwner },
    ],
    dialogs: { confirmed: isOwner ? 5 : 0, early: 0 },
    legs: { away: 0 },
    ...more,
  };
  return () => Promise.resolve(JSON.stringify(status));
}

beforeEach(() => {
  nowMs = 0;
  listFailure = undefined;
  pods = { 'edge-0': reporting('edge-0', 'edge-0', 1), 'edge-1': reporting('edge-1', 'edge-0', 1) };
  const list = () => Object.entries(pods).map(([name, read]) => ({ name, read }));
  watch = new ClusterWatch(
    {
      problems: () => Promise.resolve([]),
      pods: () => (listFailure ? Promise.reject(listFailure) : Promise.resolve(list())),
    },
    () => nowMs,
  );
});

test('a pod that hangs is asked once, and the page shows who has taken its shard meanwhile', async () => {
  const before = await watch.look();
  let questions = 0;
  pods['edge-0'] = () => new Promise(() => (questions += 1));
  await watch.look();
  nowMs += 7000;
  pods['edge-1'] = reporting('edge-1', 'edge-1', 2);
  const view = await watch.look();
  expect(questions).toBe(1);
  expect(view.pods).toMatchObject([
    { name: 'edge-0', state: 'silent', reason: 'no answer for 7 s', answered: 0 },
    { name: 'edge-1', state: 'ready', answered: 5 },
  ]);
  expect(view.shards).toEqual([{ name: 'a', owner: 'edge-1', epoch: 2, isActing: true }]);
  expect(extended(extended(undefined, before, 0), view, nowMs).changes.map(({ text }) => text)).toEqual([
    '1 shard moved from edge-0 to edge-1',
    'edge-0 does not answer',
  ]);
});

test('the first look waits for a slow pod, and does not call it silent', async () => {
  const answer = pods['edge-1'];
  pods['edge-1'] = () => pause(600).then(answer);
  expect((await watch.look()).pods).toMatchObject([{ state: 'ready' }, { state: 'ready' }]);
});

test('the known pods are still asked while the API server lists none', async () => {
  await watch.look();
  listFailure = new Error('connection refused');
  expect(await watch.look()).toMatchObject({
    problem: 'The pods cannot be listed: connection refused',
    pods: [{ state: 'ready' }, { state: 'ready' }],
  });
  listFailure = undefined;
  delete pods['edge-1'];
  expect(await watch.look()).toMatchObject({ problem: '', pods: [{ name: 'edge-0' }] });
});

test.each(['null', '{}', '[]', '<html>'])(
  'a server that answers %s is shown as a silent pod',
  async (body) => {
    pods['edge-1'] = () => Promise.resolve(body);
    expect((await watch.look()).pods[1]).toMatchObject({
      state: 'silent',
      reason: expect.stringMatching(/^the answer is not /),
    });
  },
);

test('targets and media relays are shown as the pods see them', async () => {
  pods['edge-0'] = reporting('edge-0', 'edge-0', 1, {
    targets: [{ target: 'carrier', address: '192.0.2.1:5060', health: 'up', calls: 3 }],
    targetRegistrations: [{ target: 'carrier', registered: false, why: '403 Forbidden' }],
    mediaRelays: [{ target: 'carrier', address: '192.0.2.9:2223', up: false }],
  });
  expect(await watch.look()).toMatchObject({
    targets: [{ health: 'up', calls: 3, problems: ['not registered: 403 Forbidden'], isWell: false }],
    relays: [{ address: '192.0.2.9:2223', health: 'down', isWell: false }],
  });
});

const refusing = () => Promise.reject(new Error('connection refused'));

test('the top of the page counts no calls that it cannot know', async () => {
  const top = async () => {
    const { badge, summary } = headlineOf(await watch.look(), '');
    return `${summary} (${badge.text})`;
  };
  expect(await top()).toBe('edge · 2 of 2 pods ready · 5 calls (live)');
  pods['edge-0'] = refusing;
  expect(await top()).toBe('edge · 1 of 2 pods ready · at least 0 calls (incomplete)');
  pods['edge-1'] = reporting('edge-1', 'edge-1', 2);
  expect(await top()).toBe('edge · 1 of 2 pods ready · 5 calls (live)');
  pods['edge-1'] = refusing;
  expect(await top()).toBe('edge · 0 of 2 pods answer · calls unknown (no answer)');
  expect(headlineOf(await watch.look(), '').title).toContain('No pod answers');
});

test('a search calls a pod that is down by its name, although it was given by its address', async () => {
  pods = { '10.0.0.1:9090': pods['edge-0'] };
  await watch.look();
  pods['10.0.0.1:9090'] = refusing;
  await watch.look();
  expect(await watch.proxies()).toMatchObject([{ name: 'edge-0', hasFailed: true }]);
});

test('a change that the page has slept through gets the period in which it has happened', async () => {
  const before = extended(undefined, await watch.look(), 1_000);
  pods['edge-0'] = refusing;
  const view = await watch.look();
  expect(extended(before, view, 2_000).changes).toEqual([{ atMs: 2_000, text: 'edge-0 does not answer' }]);
  expect(extended(before, view, 90_000).changes).toMatchObject([{ afterMs: 1_000, atMs: 90_000 }]);
  expect(extended(before, view, 2_000).curves.get('edge-0')).toEqual([5, undefined]);
});
