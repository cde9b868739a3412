import { describe, expect, test } from '@jest/globals';
import { setImmediate } from 'node:timers/promises';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { SHARD } from '../../fakes.ts';
import { CALLER } from '../../test-pod.ts';
import { DEAD, noteAbout, ONE, ServerFarm, TWO } from './server-farm.ts';

const FROM_ONE: Flow = { ...CALLER, listener: 'trunk', address: ONE };

function started(settings: object = {}): ServerFarm {
  const farm = new ServerFarm(settings);
  farm.run(1_100);
  return farm;
}

function invitesTo(farm: ServerFarm): number[] {
  return [ONE, TWO].map((address) => farm.sentTo(address, 'INVITE').length);
}

describe('the calls of a server', () => {
  test('count while they ring, and with the address that they have gone on to', () => {
    const farm = started();
    farm.behaviours.set(ONE, () => 503).set(TWO, () => 180);
    farm.call();
    expect(farm.shown).toEqual({ [ONE]: 'up 0', [TWO]: 'up 1' });
  });

  test('include those that it makes, from whatever port', () => {
    const farm = started();
    farm.call({ ...FROM_ONE, port: 41_000 }, '192.168.0.9:5080');
    expect(farm.shown).toEqual({ [ONE]: 'up 1', [TWO]: 'up 0' });
  });

  test('are told apart by source port or Contact where servers share an IP address', () => {
    const farm = started({ addresses: [`${ONE}:5070`, `${ONE}:5080`] });
    farm.call({ ...FROM_ONE, port: 5070 });
    farm.call({ ...FROM_ONE, port: 41_000 }, `${ONE}:5080`);
    farm.call({ ...FROM_ONE, port: 41_001 });
    expect(farm.shown).toEqual({ [`${ONE}:5070`]: 'up 1', [`${ONE}:5080`]: 'up 1' });
  });

  test('count on all pods, but in the metrics of their own pod only', async () => {
    const farm = started();
    farm.mesh.setAlive('b');
    farm.said.set('b', noteAbout(ONE, { calls: 4 }));
    farm.call();
    farm.run(200);
    expect(farm.shown[ONE]).toBe('up 5');
    expect(farm.mesh.sent.findLast(({ message }) => message.kind === 'servers')).toMatchObject({
      message: { notes: [{ address: ONE, calls: 1 }], shards: [SHARD] },
    });
    const labels = `target="agents",address="${ONE}:5060"`;
    expect(await farm.metric(`rehome_server_calls{${labels}}`)).toBe(1);
    expect(await farm.metric(`rehome_server_state{${labels},state="up"}`)).toBe(1);
  });

  test('count with a dead pod until its shards have another owner', () => {
    const farm = started();
    farm.mesh.setAlive('b');
    farm.mesh.owners.set('other', 'b');
    farm.pod.inbox.deliver('b', noteAbout(ONE, { calls: 4 }, ['other']));
    farm.mesh.setAlive('b', false);
    farm.run(10_000);
    expect(farm.shown[ONE]).toBe('up 4');
    farm.mesh.owners.set('other', 'c');
    farm.run(200);
    expect(farm.shown[ONE]).toBe('up 0');
  });
});

describe('a server that has left its target', () => {
  test('gets no new calls, is still probed, and may make calls until its last one has ended', () => {
    const farm = started({ probe: {} });
    farm.call();
    farm.change({ addresses: [TWO], probe: {} });
    farm.call();
    farm.call(FROM_ONE);
    farm.run(5_000);
    expect(farm.shown).toEqual({ [ONE]: 'draining 2', [TWO]: 'up 1' });
    expect(farm.sentTo(ONE, 'OPTIONS')).toHaveLength(2);
    for (const call of [...farm.pod.calls.values()]) farm.pod.closer.close(call, 'bye');
    farm.run(1_500);
    farm.call(FROM_ONE);
    expect([farm.shown, farm.finalStatuses.at(-1)]).toEqual([{ [TWO]: 'up 0' }, '403']);
  });

  test('is known to a pod that has started since, from the calls of another one', () => {
    const farm = started({ addresses: [TWO] });
    farm.mesh.setAlive('b');
    farm.said.set('b', noteAbout(ONE, { calls: 1 }));
    farm.run(100);
    farm.call(FROM_ONE);
    expect(farm.shown[ONE]).toBe('draining 2');
  });

  test('drains, too, if it is DNS that no longer names it', async () => {
    let found = [ONE];
    const farm = new ServerFarm({ addresses: ['pbx.example:5060'] }, () => Promise.resolve(found));
    await setImmediate();
    farm.run(500);
    farm.call();
    found = [TWO];
    farm.run(30_000);
    await setImmediate();
    farm.run(500);
    expect(farm.shown).toEqual({ [ONE]: 'draining 1', [TWO]: 'up 0' });
  });
});

describe('a cordoned server', () => {
  test('gets no new calls until it is uncordoned, even if they are refused for it', () => {
    const farm = started();
    const { orders } = farm.pod;
    const order = (address: string, version: number, value?: string): void => {
      orders.merge([{ kind: 'cordon', name: `${address}:5060`, version, ...(value && { value }) }]);
    };
    order(ONE, 1, 'upgrade');
    farm.call();
    order(TWO, 2, 'upgrade');
    farm.call();
    expect([invitesTo(farm), farm.finalStatuses.at(-1)]).toEqual([[0, 1], '503']);
    order(ONE, 3);
    farm.call();
    expect(farm.shown).toEqual({ [ONE]: 'up 1', [TWO]: 'draining 1' });
  });
});

describe('an endpoint of a Service', () => {
  const HANG_UP = { whenServerLost: 'HangUp' };

  test('gets no call while its pod terminates, even as the only one', () => {
    const farm = started();
    farm.change({ addresses: [ONE] }, { [ONE]: 'terminating' });
    farm.call();
    expect([invitesTo(farm), farm.finalStatuses]).toEqual([[0, 0], ['503']]);
  });

  test('gets no call that was at another server when its pod began to terminate', () => {
    const farm = started();
    farm.behaviours.set(ONE, DEAD);
    farm.call();
    farm.change({ addresses: [ONE] }, { [TWO]: 'terminating' });
    farm.run(10_000);
    expect(invitesTo(farm)).toEqual([1, 0]);
  });

  test('that ignores OPTIONS is lost when its terminating pod vanishes, but not the next pod at its address', () => {
    const farm = new ServerFarm();
    farm.behaviours.set(ONE, ({ method }) => (method === 'OPTIONS' ? undefined : 200));
    farm.call();
    farm.change({ addresses: [TWO] }, { [ONE]: 'terminating' });
    farm.change({ addresses: [TWO] }, {});
    farm.run(2_500);
    expect(farm.shown[ONE]).toBe('lost 1');
    farm.change({}, {});
    farm.run(20_000);
    expect(farm.shown[ONE]).toBe('up 1');
  });

  test('on a cordoned node gets calls only while no other one is available', () => {
    const farm = started({ probe: {} });
    farm.change({ addresses: [TWO], probe: {} }, { [ONE]: 'nodeCordoned' });
    farm.call();
    expect(invitesTo(farm)).toEqual([0, 1]);
    farm.behaviours.set(TWO, () => 503);
    farm.run(20_000);
    farm.call();
    expect(invitesTo(farm)).toEqual([1, 1]);
  });

  test('keeps its calls while it is unready, and may make more', () => {
    const farm = started(HANG_UP);
    farm.call();
    farm.change({ ...HANG_UP, addresses: [TWO] }, { [ONE]: 'unready' });
    farm.run(30_000);
    farm.call(FROM_ONE);
    expect([farm.shown[ONE], farm.byes]).toEqual(['unready 2', []]);
  });

  test.each([
    ['has ended', DEAD, 'lost 0'],
    ['has only lost its label', () => 200, 'draining 1'],
  ])('that has vanished is judged by one probe: its pod %s', (_, behaviour, shown) => {
    const farm = started(HANG_UP);
    farm.change(HANG_UP, {});
    farm.call();
    farm.behaviours.set(ONE, behaviour);
    farm.change({ ...HANG_UP, addresses: [TWO] }, {});
    farm.run(2_500);
    expect(farm.shown[ONE]).toBe(shown);
  });
});
