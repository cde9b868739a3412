import { afterEach, describe, expect, test } from '@jest/globals';
import { ControlClient } from '../../../src/operator/links/control-client.ts';
import { PodLink } from '../../../src/operator/links/pod-link.ts';
import { stateDigest, type StateForPod } from '../../../src/reconcile/digest.ts';
import { KeyRing } from '../../../src/mesh/node/key-ring.ts';
import { OPERATOR_SIGNING } from '../../operator-key.ts';
import { emptyReport, FakeControlServer, testRing } from './fake-control-server.ts';
import { silentLog, until } from '../../unit/operator/support.ts';

const WISH: StateForPod = {
  roster: { number: 1, resets: 0, members: [], floor: {} },
  peers: [],
  shards: [],
  handOver: [],
  cordoned: false,
  cordonReason: '',
  routes: [],
  targets: [],
  rehoming: {
    method: 'Reinvite',
    body: 'Outbound',
    legsPerSecond: 100,
    perPeer: { legsPerSecond: 10, maxInFlight: 10 },
  },
};

const cleanUp: (() => void | Promise<void>)[] = [];

afterEach(async () => {
  for (const act of cleanUp.splice(0).reverse()) await act();
});

async function serve(boot = 'b1', port = 0): Promise<{ server: FakeControlServer; port: number }> {
  const server = new FakeControlServer(emptyReport('edge-0.aaaa', boot));
  const taken = await server.start('127.0.0.1', port);
  cleanUp.push(() => server.stop());
  return { server, port: taken };
}

function linkTo(port: number, ring = testRing(), wallMs = Date.now): { link: PodLink; changes: number[] } {
  const changes: number[] = [];
  const link = new PodLink({
    pod: 'edge-0',
    client: new ControlClient(
      'edge-0.aaaa',
      { address: '127.0.0.1', port },
      { ring, signing: OPERATOR_SIGNING },
    ),
    term: () => 3,
    onChange: () => changes.push(1),
    wallMs,
    random: () => 0.5,
    log: silentLog,
  });
  cleanUp.push(() => {
    link.stop();
  });
  link.start();
  return { link, changes };
}

describe('the link to a pod', () => {
  test('gets the report at once, and again after each change', async () => {
    const { server, port } = await serve();
    const { link, changes } = linkTo(port);
    await until(() => link.view.report !== undefined);
    expect(link.view.unreachableSinceMs).toBeUndefined();
    const before = changes.length;
    server.change({ ringing: 7 });
    await until(() => link.view.report?.ringing === 7);
    expect(changes.length).toBeGreaterThan(before);
  });

  test('gets new counts without asking for a plan each time', async () => {
    const { server, port } = await serve();
    const { link, changes } = linkTo(port, testRing(), () => 0);
    await until(() => link.view.report !== undefined);
    server.report = { ...server.report, dialogs: { 'edge-00': 7 } };
    await until(() => link.view.report?.dialogs['edge-00'] === 7);
    expect(changes).toHaveLength(1);
  });

  test('sends a state once, with the term and an increasing revision', async () => {
    const { server, port } = await serve();
    const { link } = linkTo(port);
    await until(() => link.view.report !== undefined);
    link.setState(WISH);
    link.setState({ ...WISH });
    await until(() => link.view.sentState === stateDigest(WISH));
    link.setState({ ...WISH, cordoned: true });
    await until(() => server.states.length === 2);
    expect(server.states.map(({ term, revision }) => [term, revision])).toEqual([
      [3, 1],
      [3, 2],
    ]);
  });

  test('sends a state that was set before the pod answered', async () => {
    const { server, port } = await serve();
    await server.stop();
    cleanUp.length = 0;
    const { link } = linkTo(port);
    link.setState(WISH);
    await until(() => link.view.report === undefined && link.view.unreachableSinceMs !== undefined);
    const next = await serve('b1', port);
    await until(() => link.view.sentState === stateDigest(WISH));
    expect(next.server.states).toHaveLength(1);
  });

  test('sends the state again when the pod has restarted', async () => {
    const { server, port } = await serve('b1');
    const { link } = linkTo(port);
    link.setState(WISH);
    await until(() => link.view.sentState !== '');
    await server.stop();
    await until(() => link.view.unreachableSinceMs !== undefined);
    const next = await serve('b2', port);
    await until(() => link.view.report?.status.boot === 'b2' && link.view.sentState !== '');
    expect(next.server.states).toHaveLength(1);
  });

  test('uses a higher term than another leader for this pod', async () => {
    const { server, port } = await serve();
    server.report = { ...server.report, term: 9, revision: 4 };
    const { link } = linkTo(port);
    await until(() => link.view.report !== undefined);
    link.setState(WISH);
    await until(() => link.view.sentState === stateDigest(WISH));
    expect(server.states.at(-1)?.term).toBe(10);
  });

  test('does not count a rejected state as sent', async () => {
    const { server, port } = await serve();
    server.refusal = { status: 400, problem: { code: 'CONTROL_BODY', message: 'shards: must be a list' } };
    const { link } = linkTo(port);
    await until(() => link.view.report !== undefined);
    link.setState(WISH);
    server.change({ ringing: 1 });
    await until(() => link.view.report?.ringing === 1);
    expect(link.view.sentState).toBe('');
    server.refusal = undefined;
    const better = { ...WISH, cordoned: true };
    link.setState(better);
    await until(() => link.view.sentState === stateDigest(better));
  });

  test('gets no report from a pod with another key', async () => {
    const { port } = await serve();
    const stranger = new KeyRing([{ id: 'k1', secret: Buffer.from('not-the-secret-of-the-cluster-at-all') }]);
    const { link, changes } = linkTo(port, stranger);
    await until(() => changes.length > 0 || link.view.unreachableSinceMs !== undefined);
    await new Promise((resolve) => setTimeout(resolve, 200));
    expect(link.view.report).toBeUndefined();
  });
});
