import { beforeEach, expect, test } from '@jest/globals';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { proxyConfig } from '../fakes.ts';
import { CALLER, TestPod } from '../test-pod.ts';
import { commands, onlyCall, pass, PBX, pod, RELAYS, setUp, speech, usePod } from './media-pod.ts';

const NAME = 'relays.example';
const [ONE, OTHER] = RELAYS;

let answer: string[] | undefined;
let lookups: number;

function configWith(address: string) {
  return proxyConfig({
    routes: [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }],
    targets: [
      { name: 'pbx', addresses: [PBX] },
      { name: 'relays', addresses: [`${address}:2223`], mediaRelays: {} },
    ],
  });
}

async function wait(ms: number, silent = ''): Promise<void> {
  for (let leftMs = ms; leftMs >= 0; leftMs -= 500) {
    await new Promise(setImmediate);
    pass(500, silent, 'ok', speech);
  }
}

function listed(): string[] {
  return pod.pod.relays.reports.map(({ address }) => address.split(':')[0]);
}

beforeEach(async () => {
  [answer, lookups] = [[OTHER, '2001:db8::1', ONE], 0];
  const resolve = () =>
    ++lookups && answer ? Promise.resolve(answer) : Promise.reject(new Error('ESERVFAIL'));
  usePod(new TestPod(configWith(NAME), undefined, resolve));
  await pod.pod.start();
  await wait(0);
});

test('each IPv4 address of a name is a relay, and none of them may send calls as a target', () => {
  expect([listed(), pod.pod.targetHosts.has(ONE)]).toEqual([[ONE, OTHER], false]);
});

test('a call stays at its address while DNS rotates, leaves that address out, or fails', async () => {
  const { relay } = setUp();
  for (answer of [[ONE, OTHER], RELAYS.filter((each) => each !== relay), undefined]) await wait(31_000);
  expect([commands(), pod.sentTo(CALLER.address, 'INVITE')]).toEqual([[], []]);
  expect([listed(), pod.pod.hostNames.failing]).toMatchObject([
    RELAYS.filter((each) => each !== relay),
    [{ name: NAME, uses: ['relay'], hasResolved: true }],
  ]);
});

test('a call leaves its address when the name is removed from the config', async () => {
  setUp();
  pod.pod.live.replace(configWith('10.0.0.33'));
  await wait(1_000);
  expect(commands()).toMatchObject([{ relay: { address: '10.0.0.33' }, command: { command: 'offer' } }]);
});

test('a name is looked up again when one of its relays falls silent, and not otherwise', async () => {
  answer = ['10.0.0.33', OTHER];
  await wait(10_000);
  expect(lookups).toBe(1);
  await wait(2_000, ONE);
  expect(listed()).toEqual([OTHER, '10.0.0.33']);
});

test('the replica of a call has the host name in the field of its relay', () => {
  const { relay } = setUp();
  const bytes = encodeRecord(onlyCall().record);
  expect(decodeRecord(bytes).media).toEqual({
    target: 'relays',
    relay: { address: relay, port: 2223 },
    name: NAME,
  });
  const asBefore = Buffer.from(
    encodeRecord({ ...onlyCall().record, media: { target: 'relays', relay: { address: NAME, port: 2223 } } }),
  );
  const start = asBefore.lastIndexOf('relays', asBefore.indexOf(NAME) - 1);
  expect(
    Buffer.from(bytes).includes(asBefore.subarray(start, asBefore.indexOf(NAME) + NAME.length + 3)),
  ).toBe(true);
});

test('a call that 0.6 has stored with only the name stays where it is', async () => {
  setUp();
  onlyCall().record.media = { target: 'relays', relay: { address: NAME, port: 2223 } };
  await wait(12_000);
  expect(commands()).toEqual([]);
});
