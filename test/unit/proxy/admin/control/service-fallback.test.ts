import { expect, test } from '@jest/globals';
import { ServiceFallback } from '../../../../../src/proxy/admin/control/service-fallback.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const KNOWN = ['10.0.0.21', '10.0.0.22'];
const [OLD_RELAY, BY_NAME] = ['10.0.0.31', '10.96.0.7'];

let pod: TestPod;
let hasOperator: boolean;
let lookups: number;
/** The servers and relays that answer. */
let alive: string[];
let answered: Set<string>;

async function start({ balance = 'CallId', target = 'pbx' } = {}): Promise<void> {
  const config = proxyConfig({
    targets: [
      { name: 'pbx', addresses: KNOWN, balance },
      { name: 'relays', addresses: [`${OLD_RELAY}:2223`], mediaRelays: {} },
    ],
  });
  const names = [{ target, address: 'pbx.sip.svc', port: 5080, transport: 'UDP' }];
  [hasOperator, lookups, alive, answered] = [false, 0, [...KNOWN, OLD_RELAY, BY_NAME], new Set()];
  pod = new TestPod({ ...config, servers: { services: [], cordoned: [], names } }, undefined, () => {
    lookups++;
    return Promise.resolve([BY_NAME]);
  });
  await pod.pod.start();
  new ServiceFallback(pod.pod, () => hasOperator);
  await pass(6_000);
}

async function pass(ms: number): Promise<void> {
  for (let leftMs = ms; leftMs > 0; leftMs -= 250) {
    for (const invite of alive.flatMap((address) => pod.sentTo(address, 'INVITE')))
      if (answered.size < answered.add(invite.branch).size) pod.answer(invite, 486);
    for (const { relay, settled } of pod.relayed.splice(0))
      if (alive.includes(relay.address)) settled({ result: 'pong' });
    pod.clock.advance(250);
    await new Promise(setImmediate);
  }
}

let calls = 0;

/** Places ten calls within ten seconds, and returns the addresses that they are sent to first. */
async function firstAddresses(): Promise<string[]> {
  const first = new Set<string>();
  for (let count = 0; count < 10; count++) {
    const id = `call${String(calls++)}`;
    pod.receive(
      requestText('INVITE', 'sip:1@b', { branch: id }).replace(/Call-ID: .*/, `Call-ID: ${id}`),
      CALLER,
    );
    first.add(
      [...KNOWN, BY_NAME].find((address) =>
        pod.sentTo(address, 'INVITE').some(({ callId }) => callId === id),
      ),
    );
    await pass(1_000);
  }
  return [...first].sort();
}

test.each(['CallId', 'LeastCalls', 'Ordered'])(
  'without an operator, calls go to the name of the Service once the known servers are silent, with the balance %s',
  async (balance) => {
    await start({ balance });
    alive = [BY_NAME];
    await firstAddresses();
    expect(await firstAddresses()).toEqual([BY_NAME]);
    expect([pod.sentTo(BY_NAME, 'INVITE').length > 0, pod.pod.targetHosts.has(KNOWN[0])]).toEqual([
      true,
      true,
    ]);
  },
);

test('a known server that still answers goes on getting the calls', async () => {
  await start();
  alive = [KNOWN[1], BY_NAME];
  await firstAddresses();
  expect(await firstAddresses()).toEqual([KNOWN[1]]);
});

test.each([
  ['all servers answer', false, KNOWN],
  ['an operator runs', true, [BY_NAME]],
])('the name is not even looked up while %s', async (_when, operator, answering) => {
  await start();
  [hasOperator, alive] = [operator, answering];
  await firstAddresses();
  expect([await firstAddresses(), lookups]).toEqual([KNOWN, 0]);
});

test('the targets of the operator are in force again when it returns', async () => {
  await start();
  const { targets } = pod.pod.live.current;
  alive = [BY_NAME];
  await firstAddresses();
  hasOperator = true;
  await pass(2_000);
  expect(pod.pod.live.current.targets).toEqual(targets);
});

test('the relays in the name of their Service take the place of a dead relay', async () => {
  await start({ target: 'relays' });
  expect(lookups).toBe(0);
  alive = [BY_NAME];
  await pass(4_000);
  expect(pod.pod.relays.inOrder('relays', 'call')).toMatchObject([{ address: BY_NAME, port: 5080 }]);
});
