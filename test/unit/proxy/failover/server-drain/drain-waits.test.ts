import { describe, expect, jest, test } from '@jest/globals';
import type { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { answerDrain } from '../../../../../src/proxy/admin/drain-requests.ts';
import type { DrainAnswer } from '../../../../../src/proxy/cluster/server-messages.ts';
import { MAX_DRAIN_WAITS } from '../../../../../src/proxy/failover/server-drain/drain-waits.ts';
import { SHARD } from '../../fakes.ts';
import { ONE, ServerFarm, TWO } from './server-farm.ts';

const STRANGER = '10.9.9.9';
/** Far longer than a wait for a server without calls takes. */
const LONG_MS = 8_000;

interface Asked {
  readonly socket: Socket;
  status?: number;
}

/** A farm that takes drain requests. Pod `b`, if it is alive, answers questions with `answerOfB`. */
class AskedFarm extends ServerFarm {
  answerOfB: Partial<DrainAnswer> | undefined = {};

  ask(query: string, remoteAddress: string = ONE, { hasAccess = false, isForwarded = false } = {}): Asked {
    const socket = Object.defineProperty(new Socket(), 'remoteAddress', { value: remoteAddress });
    const asked: Asked = { socket };
    const client = { hasAccess, isForwarded, request: { socket } as IncomingMessage };
    void answerDrain(this.pod, new URLSearchParams(query), client).then(([status]) => {
      asked.status = status;
    });
    return asked;
  }

  async pass(forMs: number = LONG_MS): Promise<void> {
    for (let passedMs = 0; passedMs < forMs; passedMs += 100) {
      this.run(100);
      for (const { message } of this.mesh.sent.splice(0)) {
        if (message.kind !== 'drainQuestion' || !this.answerOfB) continue;
        const answer = { busy: [], shards: [], isUnconfirmed: false, ...this.answerOfB };
        this.pod.inbox.deliver('b', { kind: 'drainAnswer', question: message.question, answer });
      }
      await Promise.resolve();
    }
  }

  removeTargets(): void {
    this.pod.live.replace({ ...this.pod.config, routes: [], targets: [], servers: undefined });
  }

  /** Returns what gives the fields of the lines with a message that are logged from here on. */
  watchLog(): (message: string) => unknown[] {
    const { mock } = jest.spyOn(this.pod.runtime.log, 'info');
    return (message) => mock.calls.filter(([text]) => text === message).map(([, fields]) => fields);
  }

  hangUp(): void {
    for (const call of [...this.pod.calls.values()]) this.pod.closer.close(call, 'bye');
  }
}

describe('a drain request', () => {
  test.each([
    ['', ONE, false],
    ['', `::ffff:${ONE}`, false],
    [`address=${ONE}`, ONE, false],
    [`address=${ONE}:5060`, STRANGER, true],
  ])('"%s" from %s drains the server, and returns after its last call', async (query, source, hasAccess) => {
    const farm = new AskedFarm();
    farm.call();
    const asked = farm.ask(query, source, { hasAccess });
    await farm.pass();
    farm.call();
    expect([asked.status, farm.shown]).toEqual([undefined, { [ONE]: 'draining 1', [TWO]: 'up 1' }]);
    farm.hangUp();
    await farm.pass(2_000);
    expect([asked.status, farm.shown[ONE]]).toEqual([200, 'draining 0']);
    await farm.pass(11_000);
    expect(farm.shown[ONE]).toBe('up 0');
  });

  test('of a stranger drains nothing, and waits until the server drains for another reason', async () => {
    const farm = new AskedFarm();
    const asked = farm.ask(`address=${ONE}`, STRANGER);
    await farm.pass();
    expect([asked.status, farm.shown[ONE]]).toEqual([undefined, 'up 0']);
    farm.change({ addresses: [TWO] }, { [ONE]: 'terminating' });
    await farm.pass();
    expect(asked.status).toBe(200);
  });

  test('that a proxy at the address of a server has forwarded drains it only with the token', async () => {
    const farm = new AskedFarm();
    const asked = ['', `address=${ONE}`].map((query) => farm.ask(query, ONE, { isForwarded: true }));
    await farm.pass();
    expect([...asked.map(({ status }) => status), farm.shown[ONE]]).toEqual([403, undefined, 'up 0']);
    farm.ask(`address=${ONE}`, ONE, { isForwarded: true, hasAccess: true });
    await farm.pass();
    expect(farm.shown[ONE]).toBe('draining 0');
  });

  test('for a target waits until a pod of it terminates, and for the calls of that one', async () => {
    const farm = new AskedFarm();
    const asked = farm.ask('target=agents', STRANGER);
    await farm.pass();
    farm.call();
    farm.change({ addresses: [TWO] }, { [ONE]: 'terminating' });
    await farm.pass();
    expect(asked.status).toBeUndefined();
    farm.hangUp();
    farm.call();
    await farm.pass();
    expect(asked.status).toBe(200);
  });

  test.each<[string, (farm: AskedFarm) => unknown]>([
    ['another pod has calls', (farm) => (farm.answerOfB = { busy: [0] })],
    ['a living pod gives no answer', (farm) => (farm.answerOfB = undefined)],
    ['a silent pod may have ringing calls', (farm) => (farm.answerOfB = { isUnconfirmed: true })],
    ['this pod has no lease', (farm) => (farm.mesh.hasLease = false)],
    ['nobody acts for a shard', (farm) => farm.mesh.owners.set(SHARD, 'c')],
  ])('does not return while %s', async (_, disturb) => {
    const farm = new AskedFarm();
    farm.mesh.setAlive('b');
    disturb(farm);
    const asked = farm.ask('');
    await farm.pass();
    expect(asked.status).toBeUndefined();
    farm.answerOfB = {};
    farm.mesh.hasLease = true;
    farm.mesh.own();
    await farm.pass();
    expect(asked.status).toBe(200);
  });

  test('gets 503 from a pod that stops', async () => {
    const farm = new AskedFarm();
    const before = farm.ask('');
    farm.pod.drainWaits.stop();
    const after = farm.ask('');
    await farm.pass();
    expect([before.status, after.status]).toEqual([503, 503]);
  });

  test('of a server finds room although strangers have used up theirs, which a closed connection frees', async () => {
    const farm = new AskedFarm();
    const ask = (): Asked => farm.ask(`address=${TWO}`, STRANGER);
    const [first] = Array.from({ length: MAX_DRAIN_WAITS }, ask);
    const [refused, own] = [ask(), farm.ask('')];
    first?.socket.emit('close');
    const next = ask();
    await farm.pass(2_000);
    expect([refused.status, own.status, next.status]).toEqual([503, 200, undefined]);
  });

  test.each([
    ['', 404],
    ['target=agent', 404],
    ['address=', 400],
    ['address=$(POD_IP)', 400],
    ['adress=10.0.0.21', 400],
    ['address=10.0.0.21:99999', 400],
    ['address=10.0.0.21&address=10.0.0.22', 400],
    ['address=10.0.0.99', 200],
    ['address=2001:db8::1', 200],
  ])('"%s" from an address that no target has gets %i', async (query, status) => {
    const farm = new AskedFarm();
    const asked = farm.ask(query, STRANGER);
    await farm.pass(2_000);
    expect(asked.status).toBe(status);
  });
});

test.each([`address=${ONE}`, 'target=agents'])(
  'a request with %s whose target is removed meanwhile returns after the last call',
  async (query) => {
    const farm = new AskedFarm();
    farm.call();
    farm.change({ addresses: [TWO] }, { [ONE]: 'terminating' });
    const asked = farm.ask(query);
    farm.removeTargets();
    await farm.pass();
    expect(asked.status).toBeUndefined();
    farm.hangUp();
    await farm.pass();
    expect(asked.status).toBe(200);
  },
);

describe('the log', () => {
  test('has each request for a server that drains already, why it waits, and its answer', async () => {
    const farm = new AskedFarm();
    farm.call();
    farm.change({ addresses: [TWO] }, { [ONE]: 'terminating' });
    const lines = farm.watchLog();
    farm.ask('');
    await farm.pass(30_000);
    farm.ask('');
    farm.hangUp();
    await farm.pass();
    expect(lines('drain request received')).toEqual(
      Array(2).fill({ source: ONE, address: ONE, drains: true }),
    );
    expect(lines('drain request still waits')).toEqual([
      { address: ONE, why: expect.stringContaining('has calls') },
    ]);
    expect(lines('drain request answered')).toEqual(
      Array(2).fill({ source: ONE, status: 200, why: 'no calls' }),
    );
  });

  test('has 20 of a flood of refused requests, and the number of the others', async () => {
    const farm = new AskedFarm();
    const lines = farm.watchLog();
    for (let count = 0; count < 500; count++) farm.ask('', STRANGER);
    await farm.pass(11_000);
    farm.ask('', STRANGER);
    await farm.pass(500);
    expect(lines('drain request answered').slice(20)).toMatchObject([{ status: 404, skipped: 480 }]);
  });
});
