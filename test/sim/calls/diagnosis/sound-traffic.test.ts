import { expect, test } from '@jest/globals';
import { spoilsCall } from '../../../../src/schema/reports/diagnoses.ts';
import { streamOf } from '../../random.ts';
import { accountTableWith } from '../all/accounts.ts';
import type { CallEnds, CallWishes } from '../endpoints/people.ts';
import { Phones } from '../endpoints/phones.ts';
import { pick } from '../endpoints/pick.ts';
import { addressOf, PBX, PHONES } from '../sip-network.ts';
import { WatchedWorld, WITH_RELAYS } from './watched-world.ts';

const MINUTE_MS = 60_000;

/** A user agent at an address that the config does not name. */
function stranger({ calls }: WatchedWorld, address: string) {
  const around = calls.sip.surroundings(address);
  const phones = new Phones(around, calls.people.planOf.bind(calls.people));
  calls.sip.connect(address, phones);
  const call = (pod: string, wishes: CallWishes = {}): CallEnds =>
    calls.people.call({ to: addressOf(pod, address), isQuiet: true, ringMs: 0, ...wishes }, phones);
  return { call, phones };
}

/** What happens on a sound cluster, each through a pod. */
function untidyEvents(world: WatchedWorld, random: () => number): ((pod: string) => void)[] {
  const { calls } = world;
  const after = calls.world.network.after.bind(calls.world.network);
  const call = (wishes: CallWishes) => (pod: string) => calls.call(pod, wishes);
  const talk =
    (forMs: number, act: (ends: CallEnds) => void = () => undefined, wishes = {}) =>
    (pod: string) => {
      const ends = calls.call(pod, { ringMs: 1_000, ...wishes });
      after(1_500, () => act(ends));
      after(1_500 + forMs * random(), () =>
        pick([[ends.caller], [ends.callee], [ends.caller, ends.callee]], random()).forEach((end) =>
          end?.hangUp(),
        ),
      );
    };
  const [scanner, prober] = [stranger(world, '198.51.100.66:5060'), stranger(world, '10.6.6.6:5060')];
  const timer = [
    ['Supported', 'timer'],
    ['Session-Expires', '90'],
  ];
  const burst = (count: number, one: () => void): void => {
    for (let at = 0; at < count; at++) after(100 * at, one);
  };
  return [
    talk(60_000),
    talk(1_500),
    talk(200_000, undefined, { fields: timer }),
    talk(40_000, ({ caller }) => caller?.reinvite('sendonly')),
    talk(40_000, ({ callee }) => {
      callee?.reinvite('sendonly');
      after(4_000, () => callee?.reinvite('sendrecv'));
    }),
    call({ status: 486 }),
    call({ status: 480, ringMs: 15_000 }),
    call({ status: 603, ringMs: 3_000 }),
    call({ status: 408, ringMs: 20_000 }),
    call({ ringMs: 30_000, cancelAfterMs: 18_000 }),
    call({ ringMs: 30_000, cancelAfterMs: 500, provisional: [100] }),
    (pod) =>
      burst(random() < 0.2 ? 25 : 2, () =>
        calls.call(pod, { status: pick([404, 404, 484, 410], random()), provisional: [100] }),
      ),
    (pod) => burst(random() < 0.2 ? 15 : 1, () => prober.call(pod)),
    (pod) => burst(3, () => scanner.call(pod)),
    (pod) => scanner.phones.register('office', addressOf(pod, PHONES), 'pods.test'),
  ];
}

test('an hour of untidy but sound traffic raises no problem', async () => {
  const table = accountTableWith([]);
  table.set('office', { ...table.get('office'), password: 'another' });
  const world = await new WatchedWorld(WITH_RELAYS, {
    forPhones: { sources: ['192.0.2.1'], accounts: { file: 'accounts.csv' } },
    accountTables: () => table,
  }).start();
  // A callee that is on hold from the start has sent no RTP.
  const silent = new Set<string>();
  world.tamper = (message) => {
    if (message.body.includes('sendonly')) silent.add(message.call);
    return message.text;
  };
  world.measure = (_, session) => ({
    caller: 500,
    callee: silent.has(world.callOf(session)) ? 0 : 500,
    mos: 4.1,
  });
  world.calls.sip.conditions = { ...world.calls.sip.conditions, loss: 0.01 };
  const random = streamOf(1, 'untidy hour');
  const events = untidyEvents(world, random);
  const [problems, notes] = [new Set(), new Set()];
  for (let ms = 0; ms < 60 * MINUTE_MS; ms += 2_000) {
    // Every other ten minutes are quiet, so that a few calls decide.
    if (random() < (Math.floor(ms / (10 * MINUTE_MS)) % 2 === 0 ? 0.6 : 0.05))
      pick(events, random())(pick(world.calls.pods, random()));
    await world.run(2_000);
    for (const { what } of world.problems) problems.add(what);
    for (const { kind } of world.notes) notes.add(kind);
  }
  expect([...problems]).toEqual([]);
  expect([...notes].sort()).toEqual(['CallsRefused', 'LoginFailing']);
  const diagnoses = world.calls.cdrs.map(({ diagnosis }) => diagnosis);
  expect(diagnoses).toEqual(
    expect.arrayContaining(['normal', 'busy', 'no_answer', 'cancelled', 'wrong_number', 'refused']),
  );
  // Of two BYEs that cross, the network may lose one.
  expect(diagnoses.filter(spoilsCall).length).toBeLessThanOrEqual(2);
}, 300_000);

test('scanners that an open listener lets through to the PBX cause only a note', async () => {
  const world = await new WatchedWorld({}, { forPhones: { sources: ['any'] } }).start();
  const scanner = stranger(world, '198.51.100.66:5060');
  for (const pod of 'ABC'.repeat(4)) scanner.call(pod, { status: 403 });
  await world.run(6_000);
  expect(world.problems).toEqual([]);
  expect(world.notes).toMatchObject([{ kind: 'TargetFailing', action: expect.stringContaining('scanners') }]);
});

test('at an open listener, the failures of a caller who has had a call are a problem', async () => {
  const world = await new WatchedWorld({}, { forPhones: { sources: ['any'] } }).start();
  world.calls.call('A');
  await world.run(1_000);
  for (const pod of 'AAA') world.calls.call(pod, { status: 403 });
  await world.run(6_000);
  expect(world.problems).toMatchObject([{ kind: 'TargetFailing' }]);
});

test('calls that end with their pod are no problem of a peer', async () => {
  const world = await new WatchedWorld().start();
  const calls = Array.from({ length: 12 }, () => world.calls.call('A'));
  await world.run(2_000);
  world.calls.world.node('A').crash();
  for (const { callee } of calls) callee.hangUp();
  await world.run(45_000);
  expect(world.calls.cdrs.map(({ diagnosis }) => diagnosis)).toEqual(Array(12).fill('bye_lost'));
  expect(world.problems).toEqual([]);
});

test.each([
  ['192.0.2.2', ['warning']],
  ['192.0.3.1', []],
])(
  'refused calls from %s, at a listener for 192.0.2.1, give the problems %j',
  async (address, severities) => {
    const world = await new WatchedWorld({}, { forPhones: { sources: ['192.0.2.1'] } }).start();
    const sender = stranger(world, `${address}:5060`);
    for (const pod of 'ABC'.repeat(4)) sender.call(pod);
    await world.run(6_000);
    expect(world.problems).toMatchObject(
      severities.map((severity) => ({
        kind: 'CallsRefused',
        severity,
        what: expect.stringContaining(address),
      })),
    );
    expect(world.notes).toHaveLength(1 - severities.length);
    await world.run(300_000);
    expect(world.problems).toEqual([]);
  },
);

test('a neighbour of a server is a stranger at a listener that does not accept that server', async () => {
  const world = await new WatchedWorld({}, { forPhones: { sources: ['192.0.2.1'] } }).start();
  const sender = stranger(world, PBX.replace(/\d+:/, '222:'));
  for (const pod of 'ABC'.repeat(4)) sender.call(pod);
  await world.run(6_000);
  expect([world.problems, world.notes.map(({ kind }) => kind)]).toEqual([[], ['CallsRefused']]);
});

test('calls to phones, and calls that the pod refuses after choosing a target, are not taken for unanswered ones', async () => {
  const world = await new WatchedWorld().start();
  const { traffic } = world.calls.proxy('A').pod.diagnoses;
  for (let call = 0; call < 100; call++) {
    for (const target of ['', 'pbx']) traffic.sent(target, true);
    traffic.withdrawn('pbx');
  }
  await world.run(90_000);
  expect([world.problems, world.notes]).toEqual([[], []]);
});
