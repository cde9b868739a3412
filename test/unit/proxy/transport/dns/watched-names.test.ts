import { beforeEach, expect, test } from '@jest/globals';
import { WatchedNames } from '../../../../../src/proxy/transport/dns/watched-names.ts';
import { proxyConfig, fakeRuntime, ManualClock } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

let clock: ManualClock;
let ttlSeconds: number;
let answer: string[] | undefined;
let lookups: number;

function resolve(_name, question): Promise<string[]> {
  lookups++;
  question?.noteTtl(ttlSeconds);
  return answer ? Promise.resolve(answer) : Promise.reject(new Error('ETIMEOUT'));
}

async function pass(ms: number): Promise<void> {
  for (let leftMs = ms; leftMs >= 0; leftMs -= 100) {
    await new Promise(setImmediate);
    clock.advance(100);
  }
}

function watch(findServers = () => Promise.resolve(new Map())): WatchedNames {
  const names = new WatchedNames(fakeRuntime(clock), resolve, findServers);
  names.replace('target', new Map([['pbx.example', [undefined]]]));
  return names;
}

beforeEach(() => {
  [clock, ttlSeconds, answer, lookups] = [new ManualClock(), 3_600, ['192.0.2.1'], 0];
});

test.each([
  [0, 18],
  [5, 8],
  [3_600, 2],
])('a name with a TTL of %i s is looked up %i times in 36 s', async (ttl, count) => {
  ttlSeconds = ttl;
  watch();
  await pass(35_800);
  expect(lookups).toBe(count);
});

test('a domain follows the TTL of the addresses of its servers', async () => {
  watch((_domain, { lookup }) => Promise.resolve(lookup.noteTtl(4) ?? new Map()));
  await pass(9_000);
  expect(lookups).toBe(3);
});

test('a name with a short TTL keeps its answer while DNS fails, and follows soon afterwards', async () => {
  ttlSeconds = 2;
  const names = watch();
  await pass(0);
  answer = undefined;
  await pass(60_000);
  expect([names.get('target', 'pbx.example').own, names.failing.map(({ name }) => name)]).toEqual([
    ['192.0.2.1'],
    ['pbx.example'],
  ]);
  answer = ['192.0.2.2'];
  await pass(2_500);
  expect([names.get('target', 'pbx.example').own, names.failing.map(({ name }) => name)]).toEqual([
    ['192.0.2.2'],
    [],
  ]);
});

test('a name without an address is tried every five seconds', async () => {
  answer = undefined;
  watch();
  await pass(11_000);
  expect(lookups).toBe(3);
});

test('doubts lead to one lookup in five seconds, however many there are', async () => {
  const names = watch();
  for (let count = 0; count < 55; count++) {
    await pass(100);
    names.doubt('pbx.example');
  }
  expect(lookups).toBe(3);
});

/** A store whose lookups end when the test says so. */
function withOpenLookups() {
  const open = [];
  const ask = (name) => new Promise((answer, fail) => open.push({ name, answer, fail }));
  return { names: new WatchedNames(fakeRuntime(clock), ask), open };
}

test('a name that is removed during its lookup is not asked for again', async () => {
  const { names, open } = withOpenLookups();
  names.of('hook').keep(['hook.example']);
  names.of('hook').keep([]);
  open[0].fail(new Error('ETIMEOUT'));
  await pass(40_000);
  expect([open.length, names.failing]).toEqual([1, []]);
});

test('a name that is removed and added again during its lookup is renewed only once in each interval', async () => {
  const names = watch();
  names.of('target').keep([]);
  names.of('target').keep(['pbx.example']);
  await pass(1_000);
  lookups = 0;
  await pass(65_000);
  expect(lookups).toBe(2);
});

test('a name with two uses is looked up once, and stays as long as one of them', async () => {
  const names = watch();
  await pass(1_000);
  names.of('hook').keep(['pbx.example', '192.0.2.9']);
  await pass(35_000);
  expect(lookups).toBe(3);
  names.replace('target', new Map());
  answer = undefined;
  await pass(30_000);
  expect(names.failing).toMatchObject([{ name: 'pbx.example', uses: ['hook'], hasResolved: true }]);
});

test.each([[['member.example']], [[]]])(
  'a socket gets the last answer while the name servers are silent, if the watched names are %j',
  async (watched) => {
    const { names, open } = withOpenLookups();
    names.of('member').keep(watched);
    const first = Promise.all([names.find('member.example'), names.find('member.example')]);
    open[0].answer(['2001:db8::1', '192.0.2.1']);
    const known = ['192.0.2.1', '2001:db8::1'];
    expect([await first, open.length]).toEqual([[known, known], 1]);
    await pass(6_000);
    expect([await names.find('member.example'), open.length]).toEqual([known, 2]);
    open[1].fail(new Error('ETIMEOUT'));
    await pass(6_000);
    expect(await names.find('member.example')).toEqual(known);
    open.at(-1).answer(['192.0.2.2']);
    await pass(0);
    expect(await names.find('member.example')).toEqual(['192.0.2.2']);
  },
);

test('sockets that ask for a name without an address cause one lookup a second', async () => {
  answer = undefined;
  const names = watch();
  for (let count = 0; count < 25; count++) {
    await expect(names.find('pbx.example')).rejects.toHaveProperty('code', 'ENOTFOUND');
    await pass(0);
  }
  expect(lookups).toBe(3);
});

test('at most 1000 sockets wait for the first address of a name', async () => {
  const { names } = withOpenLookups();
  const failed = [];
  for (let count = 0; count < 1003; count++) names.find('pbx.example').catch(({ code }) => failed.push(code));
  await pass(0);
  expect(failed).toEqual(['ENOTFOUND', 'ENOTFOUND', 'ENOTFOUND']);
});

test('the silent names of many targets do not delay the name of a member', () => {
  const { names, open } = withOpenLookups();
  names.of('target').keep(Array.from({ length: 100 }, (_, index) => `pbx${index}.example`));
  names.of('member').keep(['member.example']);
  expect([open.length, open.at(-1).name]).toEqual([33, 'member.example']);
});

test('a domain without servers keeps its addresses through hours without DNS', async () => {
  const names = watch();
  await pass(0);
  answer = undefined;
  for (let minutes = 0; minutes < 90; minutes++) {
    clock.advance(60_000);
    await pass(0);
  }
  expect(names.get('target', 'pbx.example').remembered({ withServers: true })).toEqual(['192.0.2.1']);
});

test.each([
  ['has had records fails', [{}], ['ESERVFAIL']],
  ['has never had records does not fail', [], []],
])('if only the query for its servers fails, a domain that %s', async (_what, records, failures) => {
  let query = () => Promise.resolve(records);
  const names = watch((_domain, { lookup }) => lookup.ask('SRV', query).then(() => new Map()));
  await pass(0);
  query = () => Promise.reject(Object.assign(new Error(), { code: 'ESERVFAIL' }));
  await pass(31_000);
  expect(names.failing.map(({ why }) => why)).toEqual(failures);
});

test.each([
  ['falls silent is looked up again', false, '192.0.2.2'],
  ['answers is not looked up before its time', true, '192.0.2.1'],
])('the name of a server that %s', async (_what, isAnswered, next) => {
  const config = proxyConfig({ targets: [{ name: 'pbx', addresses: ['pbx.example:5060'] }] });
  const pod = new TestPod(config, undefined, resolve);
  const call = (branch) =>
    pod.receive(
      requestText('INVITE', 'sip:1@b', { branch }).replace(/Call-ID: .*/, `Call-ID: ${branch}`),
      CALLER,
    );
  ({ clock } = pod);
  await pod.pod.start();
  await pass(6_000);
  answer = ['192.0.2.2'];
  call('first');
  if (isAnswered) pod.answer(pod.sentTo('192.0.2.1', 'INVITE')[0], 180);
  await pass(4_500);
  call('second');
  expect(pod.sentTo(next, 'INVITE').filter(({ callId }) => callId === 'second')).toHaveLength(1);
});
