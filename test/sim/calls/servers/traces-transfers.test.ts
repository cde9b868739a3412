import { describe, expect, it } from '@jest/globals';
import type { Trait } from '../all/scenario.ts';
import { DESK, serversOf, settingsOf } from '../all/setup.ts';
import { Stage } from '../all/stage.ts';
import type { CallEnds } from '../endpoints/people.ts';
import { tagIn, type Habits, type PhoneDialog } from '../endpoints/phone-dialog.ts';
import { describeViolations, judge, type WireEntry } from '../judge.ts';
import { isNewCall, isRequest, once } from '../rules/history.ts';
import { addressOf, PHONES } from '../sip-network.ts';
import { Agent, STATE } from './agent.ts';
import { referToDesk } from './referral.ts';

let stage: Stage;
let agents: Agent[];
let desk: Agent;
let ringMs: number;
let deskHabits: Partial<Habits>;
/** The first dialog of an agent. */
let bot: PhoneDialog;

/** Starts three pods, and a call at A between a phone and the first agent. */
async function begin(...more: Trait[]): Promise<void> {
  const traits = new Set<Trait>(['transfers', 'replacement', ...more]);
  stage = new Stage({
    peers: [],
    seed: 1,
    pods: 3,
    traits,
    troubles: [],
    outages: [],
    servers: 'private',
    balance: 'Ordered',
    network: 0,
    suspectAfterMs: 1_000,
  });
  const { run, scenario } = stage;
  const answered = (): void => undefined;
  ringMs = 300;
  agents = serversOf(scenario).map(
    ({ address }) =>
      new Agent(run.sip.surroundings(address), () => ({ consents: true, ringMs: 20, answered })),
  );
  const planOfDesk = () => ({ consents: false, provisional: [180], ringMs, answered });
  deskHabits = {};
  desk = new Agent(run.sip.surroundings(DESK), planOfDesk, {
    forks: (invite) => deskHabits.forks?.(invite),
    screen: (invite) => deskHabits.screen?.(invite),
  });
  for (const each of [...agents, desk]) run.sip.connect(each.address, each);
  await run.run(4_000);
  if (traits.has('outbound')) place('A', 'carrier.test');
  else run.call('A');
  await run.run(500);
  [bot] = agents[0].phones.liveDialogs;
}

function place(pod: string, domain: string): CallEnds {
  const [{ address, phones }] = agents;
  return stage.run.people.call(
    { to: addressOf(pod, address), domain, fields: [[STATE, 'key']], ringMs: 0, status: 200, isQuiet: true },
    phones,
  );
}

async function until(matches: (entry: WireEntry) => boolean): Promise<void> {
  const { wire } = stage.run.sip;
  const from = wire.length;
  for (let steps = 0; !wire.slice(from).some(matches); steps++) {
    if (steps > 20_000) throw new Error('there is no such message');
    await stage.run.run(0.5);
  }
}

/** Who has the call after a while, the results of transfers, and all that the judge finds after its end. */
async function outcome(afterMs = 6_000): Promise<string[]> {
  const { network, relays, run } = stage;
  await run.run(afterMs);
  const all = [...agents, desk];
  const parties = all.flatMap(({ address, phones }) => phones?.liveDialogs.map(() => address) ?? []);
  const busy = (): string[] =>
    [...relays.values()].flatMap(({ mediaAddress, sessions }) => [...sessions].map(() => mediaAddress));
  const seen = {
    calmMs: network.nowMs,
    tap: run.sip.tap,
    relays: busy(),
    deathsMs: new Map(all.map(({ address, deathsMs }) => [address, deathsMs])),
  };
  for (const dialog of run.people.phones.liveDialogs) dialog.hangUp();
  await run.run(1_000);
  const results = new Set(run.sip.wire.filter(isResult).map(({ message }) => message.body.slice(8, 11)));
  return [...parties, ...results, ...describeViolations({ violations: judge(run.sip.wire, run.cdrs, seen) })];
}

function isResult({ message }: WireEntry): boolean {
  return message.get('Subscription-State').startsWith('terminated');
}

function rings(): WireEntry[] {
  return once(stage.run.sip.wire.filter((entry) => entry.endpoint === DESK && isNewCall(entry)));
}

const FAULTS = {
  dies: () => stage.run.world.node('A').crash(),
  stalls: () => stage.run.proxy('A').loop.stop(3_000),
  drains: () => void stage.stop('A'),
};
const SWITCH: Record<string, (entry: WireEntry) => boolean> = {
  'the new party rings': isNewCall,
  'it picks up': ({ message }) => message.isInitial && message.isSuccess,
  'it has its ACK': (entry) => isRequest(entry, 'ACK'),
  'the phone accepts it': ({ endpoint, message }) => endpoint === PHONES && message.isSuccess,
};
const STEPS = {
  'the REFER is accepted': ({ message }) => message.status === 202,
  ...SWITCH,
  'the agent is told': isResult,
};

describe.each<[string, Trait[]]>([
  ['has taken', []],
  ['has placed through a relay', ['outbound', 'relays']],
])('Trace 92: an agent transfers a call that it %s', (_, traits) => {
  it.each(Object.keys(FAULTS).flatMap((fault) => Object.keys(STEPS).map((step) => [fault, step])))(
    'and the pod %s when %s',
    async (fault, step) => {
      await begin(...traits);
      bot.reinvite('sendonly');
      await stage.run.run(100);
      referToDesk(bot);
      await until(STEPS[step]);
      FAULTS[fault]();
      // Until a standby has the 180, nothing can show a successor that nobody has picked up.
      const mayFail = fault !== 'drains' && Object.keys(STEPS).indexOf(step) < 2;
      expect([[DESK, '200'], ...(mayFail ? [[agents[0].address, '503']] : [])]).toContainEqual(
        await outcome(),
      );
    },
  );

  it('and hangs up at once, before the pod dies', async () => {
    await begin(...traits);
    referToDesk(bot, () => bot.hangUp());
    await stage.run.run(100);
    FAULTS.dies();
    expect(await outcome()).toEqual([DESK, '200']);
    expect([...stage.relays.values()].flatMap(({ sessions }) => [...sessions])).toEqual([]);
  });

  it.each([
    [200, DESK, '200'],
    [486, '10.0.9.1:5060', '486'],
  ])('and a ring group rings on through a drain, until its %i', async (status, ...expected) => {
    await begin(...traits);
    const { run, scenario } = stage;
    const routes = (settingsOf(scenario)['routes'] as object[]).map((route) => ({
      ...route,
      timeouts: undefined,
    }));
    run.configure({ routes });
    [ringMs, desk.status, deskHabits.forks] = [25_000, status, () => true];
    referToDesk(bot);
    await until(isNewCall);
    FAULTS.drains();
    await run.run(24_000);
    const [{ pod }] = rings();
    const isRehome = (entry: WireEntry): boolean =>
      isRequest(entry, 'INVITE') && entry.pod !== pod && !entry.isSent;
    expect([run.sip.wire.some(isRehome), run.sip.wire.some((entry) => isRequest(entry, 'CANCEL'))]).toEqual([
      true,
      false,
    ]);
    expect([await outcome(), rings().length]).toEqual([expected, 1]);
  });

  it('and the phone of a ring group that rang first picks up as the pod dies', async () => {
    await begin(...traits);
    deskHabits.forks = () => true;
    referToDesk(bot);
    await until(SWITCH['it picks up']);
    FAULTS.dies();
    expect([await outcome(), rings().length]).toEqual([[DESK, '200'], 1]);
  });

  it('and hangs up, so a ring group gets another attempt after the pod dies', async () => {
    await begin(...traits);
    [ringMs, deskHabits.forks] = [3_000, () => true];
    referToDesk(bot, () => bot.hangUp());
    await stage.run.run(200);
    FAULTS.dies();
    expect([await outcome(8_000), rings().length]).toEqual([[DESK, '200'], 2]);
  });

  it('and the desk rings on after a drain, for longer than its route allows', async () => {
    await begin(...traits);
    ringMs = 60_000;
    referToDesk(bot);
    FAULTS.drains();
    expect(await outcome(15_000)).toEqual([agents[0].address, '408']);
  });

  it('and the time of the desk is over amid a handover, so it is not rung again', async () => {
    await begin(...traits);
    const { run } = stage;
    ringMs = 60_000;
    referToDesk(bot);
    await until(isNewCall);
    await run.run(5_900);
    run.world.network.conditions = { ...run.world.network.conditions, delayMs: [60, 60] };
    for (const shard of ['A1', 'A2'])
      run.world.node('A').call((mesh, nowMs) => mesh.handOver(shard, 'B', nowMs));
    await outcome();
    expect(rings()).toHaveLength(1);
  });

  it('and hangs up, so that its dialog is checked no more while the desk rings', async () => {
    await begin(...traits);
    [ringMs, desk.status] = [5_000, 486];
    referToDesk(bot, () => bot.hangUp());
    await stage.run.run(100);
    const { length } = stage.run.sip.wire;
    await outcome(8_000);
    const later = stage.run.sip.wire
      .slice(length)
      .filter(({ message }) => message.toTag !== '' && message.callId === bot.state.callId);
    expect(later.filter((entry) => isRequest(entry, 'OPTIONS') || isRequest(entry, 'INFO'))).toEqual([]);
    expect(stage.run.cdrs.map(({ cause }) => cause).sort()).toEqual(['bye', 'rejected']);
  });

  it('and dies while the desk rings, which then is busy', async () => {
    await begin(...traits);
    [ringMs, desk.status] = [5_000, 486];
    referToDesk(bot, () => agents[0].kill(stage.network.nowMs));
    expect(await outcome(8_000)).toEqual([agents[1].address, '486']);
  });
});

it.each(['A', 'B'])(
  'Trace 93: an attended transfer replaces a call at %s, as the desk knows it',
  async (pod) => {
    await begin('maskedCallIds');
    const consultation = place(pod, 'desk.test');
    await stage.run.run(1_000);
    const [{ state }] = desk.phones.liveDialogs;
    const { callId, local, remote, target } = consultation.caller.state;
    const replaces = encodeURIComponent(`${callId};to-tag=${tagIn(remote)};from-tag=${tagIn(local)}`);
    bot.send('REFER', [['Refer-To', `<${target}?Replaces=${replaces}>`]]);
    await stage.run.run(1_000);
    expect(rings()[1].message.get('Replaces').split(';').sort()).toEqual(
      [state.callId, `from-tag=${tagIn(state.remote)}`, `to-tag=${tagIn(state.local)}`].sort(),
    );
    expect([bot.isOver, stage.run.sip.wire.find(isResult).message.body]).toEqual([
      true,
      'SIP/2.0 200 OK\r\n',
    ]);
  },
);

it.each([false, true])(
  'Trace 92: the relay dies while the desk rings; the agent has left: %s',
  async (leaves) => {
    await begin('relays');
    const { relays, run } = stage;
    ringMs = 5_000;
    referToDesk(bot, () => leaves && bot.hangUp());
    await until(isNewCall);
    const dead = [...relays.values()].find(({ sessions }) => sessions.size > 0);
    const other = [...relays.values()].find((each) => each !== dead);
    dead.isRunning = false;
    await run.run(4_500);
    const lastOffer = run.sip.wire.findLast(
      (entry) => entry.endpoint === PHONES && isRequest(entry, 'INVITE'),
    );
    expect(lastOffer.message.body).toContain(`c=IN IP4 ${other.mediaAddress}`);
    expect(await outcome()).toEqual([DESK, '200']);
  },
);

it.each<[string, Trait[]]>([
  ['without a relay', []],
  ['through a relay', ['relays']],
])(
  'Trace 92: an agent holds, transfers and hangs up at once, %s; the pod answers for it in a later SDP version than that of the hold',
  async (_, traits) => {
    await begin('outbound', ...traits);
    const { run } = stage;
    bot.hangUp();
    // The pod gives the hold up only if the caller is a server that may be replaced, too.
    const ends = run.call('A', { fields: [[STATE, 'key']] });
    await run.run(500);
    [bot] = agents[0].phones.liveDialogs;
    const isHold = (entry: WireEntry): boolean => entry.endpoint === PHONES && isRequest(entry, 'INVITE');
    const loseHold = (entry: WireEntry): void => {
      if (!isHold(entry)) return;
      run.sip.lost.push(entry);
      run.sip.watchers.delete(loseHold);
    };
    ringMs = 4_000;
    run.sip.watchers.add(loseHold);
    bot.reinvite('sendonly');
    referToDesk(bot, () => bot.hangUp());
    await until(isHold);
    for (const direction of ['sendonly', 'sendrecv'] as const) {
      await run.run(500);
      ends.caller.reinvite(direction);
    }
    expect(await outcome()).toEqual([DESK, '200']);
  },
);

const JOIN: Record<string, ((entry: WireEntry) => boolean) | undefined> = {
  never: undefined,
  'when the desk gets its re-INVITE': (entry) =>
    entry.endpoint === DESK && isRequest(entry, 'INVITE') && !isNewCall(entry),
  'when the agent is told': isResult,
};

it.each(['A', 'B'].flatMap((pod) => Object.keys(JOIN).map((step) => [pod, step])))(
  'Trace 93: a desk without Replaces is joined from its call at %s, and the pod dies %s',
  async (pod, step) => {
    await begin('relays');
    const { run } = stage;
    const consultation = place(pod, 'desk.test');
    await run.run(1_000);
    deskHabits.screen = () => ({ status: 420 });
    const { callId, local, remote, target } = consultation.caller.state;
    const replaces = encodeURIComponent(`${callId};to-tag=${tagIn(remote)};from-tag=${tagIn(local)}`);
    bot.send('REFER', [['Refer-To', `<${target}?Replaces=${replaces}>`]]);
    if (JOIN[step]) await until(JOIN[step]).then(FAULTS.dies);
    await run.run(6_000);
    expect([agents[0].phones.liveDialogs, run.sip.wire.find(isResult).message.body]).toEqual([
      [],
      'SIP/2.0 200 OK\r\n',
    ]);
    expect([desk.phones.liveDialogs.length, run.people.phones.liveDialogs.length]).toEqual([1, 1]);
    desk.phones.liveDialogs[0].hangUp();
    await run.run(1_000);
    expect(run.people.phones.liveDialogs).toEqual([]);
    expect(run.cdrs.map(({ cause, status }) => `${status} ${cause}`)).toEqual(Array(3).fill('200 bye'));
    expect([...stage.relays.values()].flatMap(({ sessions }) => [...sessions])).toEqual([]);
  },
);

it.each(['A', 'B'])('Trace 93: a transfer reaches a phone that has registered through %s', async (pod) => {
  await begin();
  const { run } = stage;
  run.configure({ registrations: { header: 'Contact' } });
  await run.run(100);
  desk.phones.register('alice', addressOf(pod, DESK));
  await run.run(500);
  const { message } = run.sip.wire.find((entry) => !entry.isSent && isRequest(entry, 'REGISTER'));
  bot.send('REFER', [['Refer-To', message.get('Contact')]]);
  await run.run(1_000);
  expect([bot.isOver, desk.phones.liveDialogs.length]).toEqual([true, 1]);
  desk.phones.liveDialogs[0].hangUp();
  await run.run(500);
  expect(run.people.phones.liveDialogs).toEqual([]);
});

describe('Trace 94: the agent of a call that it has placed', () => {
  it.each(Object.keys(SWITCH))('is killed, and the pod dies when %s', async (step) => {
    await begin('outbound');
    agents[0].kill(stage.network.nowMs);
    await until(SWITCH[step]);
    FAULTS.dies();
    expect(await outcome()).toEqual([agents[1].address]);
  });

  it('drains, and the call keeps its CDR', async () => {
    await begin('outbound', 'relays');
    stage.run.configure(settingsOf(stage.scenario, agents[0].address));
    expect(await outcome(2_000)).toEqual([agents[1].address]);
    expect(stage.run.cdrs).toMatchObject([{ callId: 'call0', source: agents[0].address, target: 'carrier' }]);
  });

  it('is not replaced after it has withdrawn its consent', async () => {
    await begin('outbound');
    bot.send('INFO', [[STATE, '']], () => agents[0].kill(stage.network.nowMs));
    expect(await outcome()).toEqual([]);
  });
});

it('Trace 111: a caller that hangs up right after its first re-INVITE since a transfer gets an exact bill', async () => {
  await begin();
  const { run } = stage;
  referToDesk(bot);
  await run.run(5_000);
  run.world.node('C').crash(true);
  await run.run(40_000);
  run.people.calls[0].caller.reinvite('sendrecv');
  expect(await outcome(500)).toEqual([DESK, '200']);
  expect(run.cdrs.map(({ endGuessed }) => endGuessed)).toEqual([false, false]);
});

it('an estimated bill lasts at least until the party of a transfer has answered', async () => {
  await begin('lastingContact', 'targetContact');
  const { run } = stage;
  run.world.node('C').crash(true);
  await run.run(5_000);
  referToDesk(bot);
  await run.run(2_000);
  desk.phones.liveDialogs[0].hangUp();
  await run.run(5_000);
  const [transfer, first] = run.cdrs;
  expect(first.endGuessed).toBe(true);
  expect(Date.parse(first.lastAlive)).toBeGreaterThanOrEqual(Date.parse(transfer.answer));
});
