import { afterEach, describe, expect, test } from '@jest/globals';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { at } from '../../workbench/free-network.ts';
import type { PhoneTransport } from '../../workbench/phones/phone-socket.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { testNetwork } from './network.ts';
import { ENDS, Fleet, hangUp, holdAndResume, rehomeFaults, type HeldCall } from './fleet.ts';

const TIMEOUT_MS = 300_000;
const IPV6_PORT = 25_100;

let fleet: Fleet | undefined;
let spare: Phone | undefined;

afterEach(async () => {
  await fleet?.stop();
  await spare?.close();
  fleet = undefined;
  spare = undefined;
});

async function oneCall(through: Fleet): Promise<HeldCall> {
  const [call] = await through.hold(1, through.pod(0));
  if (call === undefined) throw new Error('no call');
  return call;
}

describe('the second address of a target', () => {
  /** Starts a pod with two callees; the first one answers with this status, or is absent. */
  async function start(status?: number): Promise<Fleet> {
    const network = await testNetwork();
    const first = at(network, 3, 5060);
    const targets = [hostPort(first), hostPort(at(network, 2, 5060))];
    if (status !== undefined) spare = await Phone.open({ ...first, rule: () => ({ status }) });
    fleet = await Fleet.start({ network, pods: 1, targets });
    return fleet;
  }

  test.each([503, 408])(
    'gets the call after a %s',
    async (status) => {
      const call = await oneCall(await start(status));
      expect(spare?.calls).toHaveLength(1);
      await hangUp(call, 'callee');
    },
    TIMEOUT_MS,
  );

  test(
    'gets the call when the first one does not respond',
    async () => {
      const running = await start();
      await hangUp(await oneCall(running), 'caller');
      expect(running.callees.calls).toHaveLength(1);
    },
    TIMEOUT_MS,
  );

  test.each([486, 404, 603])(
    'does not get the call after a %s',
    async (status) => {
      const running = await start(status);
      expect(await running.ring(running.pod(0)).established).toBe(status);
      expect(running.callees.calls).toHaveLength(0);
    },
    TIMEOUT_MS,
  );
});

test.each([
  ['answers 500', 500],
  ['does not respond', undefined],
])(
  'the next target in `overflow` gets the call when the first one %s',
  async (_, status) => {
    const network = await testNetwork();
    const first = at(network, 3, 5060);
    if (status !== undefined) spare = await Phone.open({ ...first, rule: () => ({ status }) });
    fleet = await Fleet.start({
      network,
      pods: 1,
      configure: (config) => {
        config['targets'] = [
          ...(config['targets'] as object[]),
          { name: 'first', addresses: [hostPort(first)], maxCalls: 1 },
        ];
        config['routes'] = [{ from: 'public', to: 'first', overflow: ['callees'], via: 'internal' }];
      },
    });
    const calls = await fleet.hold(3, fleet.pod(0));
    for (const call of calls) await hangUp(call, 'callee');
    expect(fleet.callees.calls).toHaveLength(3);
  },
  TIMEOUT_MS,
);

describe('between two proxies', () => {
  const kinds: [kind: string, parameter: string][] = [
    ['loose', ';lr'],
    ['strict', ''],
  ];

  test.each(kinds)(
    'that are %s routers, a call follows both routes, also from its new owner',
    async (_kind, lr) => {
      const network = await testNetwork();
      const routers = ENDS.map((_end, index) => `<sip:${hostPort(at(network, index + 1, 5060))}${lr}>`);
      const running = await Fleet.start({
        network,
        caller: { recordRoutes: routers.slice(0, 1) },
        callee: { recordRoutes: routers.slice(1) },
      });
      fleet = running;
      const call = await oneCall(running);
      await holdAndResume(call, 'caller');
      await holdAndResume(call, 'callee');
      for (const [index, end] of ENDS.entries()) {
        const entries = call[end].ledger.entries.filter((entry) => entry.way === 'received');
        const other = routers[1 - index] ?? '';
        expect(entries.filter((entry) => entry.text.includes(other))).toEqual([]);
        expect(entries.some((entry) => entry.status === 0 && entry.text.includes('\r\nRoute: '))).toBe(true);
      }
      await running.pod(0).kill();
      await running.allRehomed([call]);
      expect(ENDS.flatMap((end) => rehomeFaults(running, call, end))).toEqual([]);
      await holdAndResume(call, 'caller');
      await hangUp(call, 'callee');
    },
    TIMEOUT_MS,
  );
});

describe('when their pod is killed,', () => {
  /** Uses a call before and after the kill of its pod; resolves to all faults. */
  async function faultsOf(running: Fleet): Promise<string[]> {
    const call = await oneCall(running);
    await holdAndResume(call, 'caller');
    await running.pod(0).kill();
    await running.allRehomed([call]);
    const faults = ENDS.flatMap((end) => rehomeFaults(running, call, end));
    await holdAndResume(call, 'callee');
    await hangUp(call, 'callee');
    return [...faults, ...call.caller.ledger.errors, ...call.callee.ledger.errors];
  }

  test(
    'calls between IPv6 phones survive',
    async () => {
      const caller = { address: '::1', port: IPV6_PORT };
      const callee = { address: '::1', port: IPV6_PORT + 1 };
      fleet = await Fleet.start({
        caller,
        callee,
        targets: [hostPort(callee)],
        configure: (config, place) => {
          const first = IPV6_PORT + 10 * (1 + Number(place.pod.at(-1)));
          place.public = { address: '::1', port: first };
          place.internal = { address: '::1', port: first + 1 };
          config['listeners'] = [
            { name: 'public', bind: '::1', port: first, transports: ['UDP', 'TCP'], sources: ['::1'] },
            { name: 'internal', bind: '::1', port: first + 1, transports: ['UDP', 'TCP'], sources: ['::1'] },
          ];
        },
      });
      expect(await faultsOf(fleet)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  const transports: [caller: PhoneTransport, callee: PhoneTransport][] = [
    ['TCP', 'UDP'],
    ['UDP', 'TCP'],
    ['TCP', 'TCP'],
  ];

  test.each(transports)(
    'calls from %s to %s survive',
    async (caller, callee) => {
      const network = await testNetwork();
      const parameter = callee === 'TCP' ? ';transport=tcp' : '';
      fleet = await Fleet.start({
        network,
        caller: { transport: caller },
        callee: { transport: callee },
        targets: [`${hostPort(at(network, 2, 5060))}${parameter}`],
      });
      expect(await faultsOf(fleet)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});

describe('a call with masked Call-IDs', () => {
  test(
    'has a different one on each side, and survives its pod',
    async () => {
      fleet = await Fleet.start({
        configure: (config) => {
          config['topologyHiding'] = { callId: 'mask' };
        },
      });
      const call = await oneCall(fleet);
      expect(call.callee.identity.callId).not.toBe(call.caller.identity.callId);
      await fleet.pod(0).kill();
      await fleet.allRehomed([call]);
      await holdAndResume(call, 'callee');
      await hangUp(call, 'caller');
    },
    TIMEOUT_MS,
  );
});
