// Each side of a call with an agent gets what it has agreed to, whatever formats the two have, and however they change.

import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import process from 'node:process';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { startRelays, useRelays, type MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import fc from '../fast-check.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { Fleet } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { untilReplicated } from './replication.ts';
import { ScriptedParty } from './scripted-party.ts';
import { EVENTS, formatsIn, StrictAudio, typeIn, type Formats } from './strict-audio.ts';

const TIMEOUT_MS = 180_000;
const WITHIN_MS = 8_000;
const PACKETS = 8;
/** rtpengine never notices the return from a codec that was used for fewer packets, and then loses keys, as the manual says. */
const TRACKED_PACKETS = 32;
/** So many calls run at once, each between its own two hosts. */
const LANES = 8;
const ROUNDS = Number(process.env['REHOME_ROUNDS'] ?? (IS_NIGHTLY ? 20 : 3));
/** While it converts the audio, version 10 loses a key by INFO that follows one in RTP, as the manual says. */
const IS_OLD = relaysThere() && /\b10\./.test(spawnSync('rtpengine', ['--version']).output.join());
const [AGENTS, CARRIERS] = [50, 70];
/** rtpengine cannot decode the last one. */
const TYPES = { 'PCMU/8000': '0', 'PCMA/8000': '8', 'G722/8000': '9', 'EVS/16000': '110' };
const [PCMU, PCMA, G722, EVS] = Object.keys(TYPES);

/** What an endpoint can do. A receiver of tones has G.711, and so has everyone whose codecs change. */
const abilities = (codecs: string[]) =>
  fc
    .record({
      codecs: fc.shuffledSubarray(codecs, { minLength: 1 }),
      events: fc.constantFrom('101', '96', '100', undefined),
      keepsOwnType: fc.boolean(),
      prefersLast: fc.boolean(),
    })
    .map((own) => (own.events ? own : { ...own, codecs: [own.codecs.includes(PCMU) ? PCMU : PCMA] }));
const change = fc.record({
  how: fc.constantFrom('INVITE', 'UPDATE', 'hold', 'no offer'),
  carrier: abilities([PCMU, PCMA, G722]),
});
const scenario = fc
  .record({
    caller: fc.constantFrom('agent', 'carrier'),
    agent: abilities([PCMU, PCMA, G722]),
    carrier: abilities([PCMU, PCMA, G722]),
    changes: fc.array(change, { minLength: 1, maxLength: 3 }),
    /** The exchange after which the carrier sends a key by INFO. */
    infoAt: fc.integer({ min: 0, max: 3 }),
  })
  // The relay keeps a second payload type only for the side that has answered last, which the manual names as a limit.
  .map((all) =>
    all.changes.some(({ how }) => how === 'no offer')
      ? { ...all, agent: { ...all.agent, keepsOwnType: false } }
      : all,
  );

function offerOf({ codecs, events }): Formats {
  return new Map([...codecs.map((codec) => [TYPES[codec], codec]), ...(events ? [[events, EVENTS]] : [])]);
}

/** An endpoint that shares no codec with an offer takes the last one. */
function answerOf({ codecs, events, keepsOwnType }, offer: string): Formats {
  const offered = formatsIn(offer);
  const shared = codecs.filter((codec) => typeIn(offered, codec));
  const fallback = [...offered.values()].filter((each) => each !== EVENTS).slice(-1);
  const type = events && typeIn(offered, EVENTS) && (keepsOwnType ? events : typeIn(offered, EVENTS));
  return offerOf({ codecs: shared.length > 0 ? shared : fallback, events: type });
}

class Side {
  party: ScriptedParty;
  audio: StrictAudio;
  abilities;

  static async open(place, own): Promise<Side> {
    const [party, audio] = [await ScriptedParty.open(place), await StrictAudio.open(place.address)];
    audio.prefersLast = own.prefersLast;
    return Object.assign(new Side(), { party, audio, abilities: own });
  }

  offer(direction?: string): string {
    this.audio.formats = offerOf(this.abilities);
    return this.audio.describe(direction);
  }

  answer(offer: string): string {
    Object.assign(this.audio, { remote: offer, formats: answerOf(this.abilities, offer) });
    return this.audio.describe();
  }

  get hasEvents(): boolean {
    return this.audio.agreed.includes(EVENTS);
  }

  /** Whether this test can tell a key that it gets. */
  get takesKeys(): boolean {
    return this.hasEvents || this.audio.agreed.every((codec) => codec.startsWith('PCM'));
  }

  async hears(packets: number): Promise<void> {
    const wanted = this.audio.heard.length + packets;
    await until(() => this.audio.heard.length >= wanted || this.audio.strays.size > 0, WITHIN_MS, 'audio');
  }

  async gets(key: number, what: string): Promise<void> {
    const isKey = (each) => each.key === key && (each.level ?? 0) > -20;
    await until(() => this.audio.keys.some(isKey) || this.audio.strays.size > 0, WITHIN_MS, what);
  }
}

async function pressByInfo(carrier: Side, agent: Side): Promise<void> {
  if (!agent.takesKeys) return;
  const info = { type: 'application/dtmf-relay', body: 'Signal=9\r\nDuration=120\r\n' };
  expect((await carrier.party.ask('INFO', info)).status).toBe(200);
  await agent.gets(9, 'the key by INFO');
  await agent.hears(2 * PACKETS);
}

/** Both sides talk and press a key. */
async function judge(agent: Side, carrier: Side, { hasInfo, isUntouched, sparesKeys }): Promise<void> {
  const sides = [agent, carrier];
  for (const { audio } of sides) audio.listen();
  // Packets of the former session may still be on their way.
  await until(
    () => {
      const isSettled = sides.every(({ audio }) => audio.strays.size === 0 && audio.heard.length >= PACKETS);
      if (isSettled || sides.some(({ audio }) => audio.strays.size > 0))
        for (const { audio } of sides) audio.listen();
      return isSettled;
    },
    WITHIN_MS,
    'audio in the agreed formats',
  );
  await Promise.all(sides.map((side) => side.hears(PACKETS)));
  for (const [from, to] of [sides, sides.toReversed()]) {
    if (isUntouched && agent.hasEvents === carrier.hasEvents && to.audio.agreed.includes(from.audio.codec))
      expect(to.audio.heard.filter(({ payload }) => !from.audio.said.has(payload)).length).toBe(0);
    if (!from.hasEvents || !to.takesKeys || (from === carrier && sparesKeys)) continue;
    from.audio.press(4);
    await to.gets(4, `the key for the ${to === agent ? 'agent' : 'carrier'}`);
    await to.hears(2 * PACKETS);
  }
  if (hasInfo) await pressByInfo(carrier, agent);
  expect(sides.map(({ audio }) => [...audio.strays])).toEqual([[], []]);
}

async function renegotiate(carrier: Side, { how, carrier: own }): Promise<void> {
  const { audio, party } = carrier;
  carrier.abilities = own;
  if (how === 'no offer') {
    const offered = () => party.got.findLast(({ status }) => status === 200).body;
    await party.ask('INVITE', {}, () => carrier.answer(offered()));
    return;
  }
  for (const direction of how === 'hold' ? ['sendonly', 'sendrecv'] : ['sendrecv']) {
    const response = await party.ask(how === 'hold' ? 'INVITE' : how, { body: carrier.offer(direction) });
    expect(response.status).toBe(200);
    audio.remote = response.body;
    expect([...formatsIn(response.body)].filter(([type, name]) => audio.formats.get(type) !== name)).toEqual(
      [],
    );
  }
}

(relaysThere() ? describe : describe.skip)('a call between a carrier and an agent behind rtpengine', () => {
  let network: number;
  let fleet: Fleet;
  let relays: MediaRelay[] = [];
  const lanes = Array.from({ length: LANES }, (_, lane) => lane);

  function configure(config: Record<string, object[]>): void {
    const [outside, inside] = config['listeners'] as { name: string }[];
    const target = (name: string, host: number) => ({ name, addresses: [hostPort(at(network, host, 5060))] });
    const contact = hostPort(at(network, 13, 5070));
    config['listeners'] = [outside, inside];
    config['targets'] = lanes.flatMap((lane) => [
      { ...target(`agent${lane}`, AGENTS + lane), contact, endpoints: { offers: 'FirstOnly' } },
      target(`carrier${lane}`, CARRIERS + lane),
    ]);
    config['routes'] = lanes.flatMap((lane) => {
      const match = { headers: { 'X-Lane': `lane${lane}` } };
      return [
        { from: outside.name, match, to: `agent${lane}`, via: inside.name },
        { from: inside.name, match, to: `carrier${lane}`, via: outside.name },
      ];
    });
    useRelays(config, relays);
  }

  beforeAll(async () => {
    network = await testNetwork();
    relays = startRelays(network);
    fleet = await Fleet.start({ network, configure });
  }, TIMEOUT_MS);

  afterAll(async () => {
    await fleet.stop();
    for (const relay of relays) await relay.kill();
  }, TIMEOUT_MS);

  /** Runs a call, and returns why it has failed. `meanwhile` runs before its last check. */
  async function play(
    lane: number,
    drawn,
    meanwhile?: (agent: Side, carrier: Side) => Promise<void>,
  ): Promise<string[]> {
    const agent = await Side.open(at(network, AGENTS + lane, 5060), drawn.agent);
    const carrier = await Side.open(at(network, CARRIERS + lane, 5060), drawn.carrier);
    const [caller, callee] = drawn.caller === 'agent' ? [agent, carrier] : [carrier, agent];
    for (const side of [agent, carrier])
      side.party.onRequest = (request) => {
        const body = request.method === 'INVITE' ? side.answer(request.body) : '';
        if (request.method !== 'ACK') side.party.respond(request, 200, { body });
      };
    let step = 0;
    try {
      const { internal, public: outside } = fleet.pod(0).place;
      const headers = [['X-Lane', `lane${lane}`]];
      caller.party.call(caller === agent ? internal : outside, { body: caller.offer(), headers });
      const offered = [...formatsIn((await callee.party.next('INVITE')).body).values()];
      expect(offered.filter((each) => !each.startsWith('telephone-event'))).toEqual(caller.abilities.codecs);
      const success = await caller.party.next(200);
      caller.audio.remote = success.body;
      caller.party.send('ACK', {}, success.cseq);
      for (const each of [undefined, ...drawn.changes]) {
        if (each) await renegotiate(carrier, each);
        const usedEnough = carrier.audio.said.size + TRACKED_PACKETS;
        const sparesKeys = IS_OLD && (step <= drawn.infoAt || meanwhile !== undefined);
        await judge(agent, carrier, {
          hasInfo: step === drawn.infoAt,
          isUntouched: step++ === 0,
          sparesKeys,
        });
        await until(() => carrier.audio.said.size >= usedEnough, WITHIN_MS, 'the audio of the carrier');
      }
      await meanwhile?.(agent, carrier);
      if (meanwhile) await judge(agent, carrier, { hasInfo: true, isUntouched: false, sparesKeys: IS_OLD });
      await carrier.party.ask('BYE');
      return [];
    } catch (error) {
      const seen = [agent, carrier].map(({ audio }) =>
        [[...audio.formats], [...formatsIn(audio.remote)], [...audio.strays]].join(' | '),
      );
      return [`${String(error)}\nexchange ${step} of ${JSON.stringify(drawn)}\n${seen.join('\n')}`];
    } finally {
      for (const each of [agent, carrier].flatMap(({ audio, party }) => [audio, party])) each.close();
    }
  }

  /** Runs a call in each lane. `fault` happens once, when all calls are up or have failed, and `recovery` then runs in each. */
  async function playAll(drawn, fault?: () => Promise<void>, recovery?): Promise<string[]> {
    const arrivals = drawn.map(() => Promise.withResolvers<undefined>());
    const happened = Promise.all(arrivals.map(({ promise }) => promise)).then(fault);
    const plays = drawn.map((each, lane) => {
      const meanwhile = async (...sides: Side[]): Promise<void> => {
        for (const { party } of sides) party.got = [];
        arrivals[lane].resolve();
        await happened;
        await until(() => recovery(...sides), 2 * WITHIN_MS, 'the recovery');
      };
      return play(lane, each, fault && meanwhile).finally(arrivals[lane].resolve);
    });
    return (await Promise.all(plays)).flat();
  }

  const draw = (seed: number) => fc.sample(scenario, { seed, numRuns: LANES, unbiased: true });

  test.each(Array.from({ length: ROUNDS }, (_, seed) => seed))(
    'gives each side only its own formats, and each key, through all re-INVITEs (seed %i)',
    async (seed) => {
      expect(await playAll(draw(seed))).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'keeps a codec that the relay cannot decode',
    async () => {
      const wide = { codecs: [EVS, PCMA], events: '101', keepsOwnType: true, prefersLast: false };
      const drawn = ['agent', 'carrier'].flatMap((caller) =>
        [wide, { ...wide, events: '96' }, { ...wide, events: undefined }].map((carrier) => ({
          caller,
          carrier,
          agent: wide,
          changes: [{ how: 'hold', carrier }],
        })),
      );
      expect(await playAll(drawn)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'makes tones from the keys of an agent that answers with its own payload type',
    async () => {
      const drawn = [[PCMU], [PCMA], [G722, PCMA]].map((codecs) => ({
        caller: 'carrier',
        agent: { codecs, events: '100', keepsOwnType: true },
        carrier: { codecs: [PCMA] },
        changes: [{ how: 'hold', carrier: { codecs: [PCMA] } }],
      }));
      expect(await playAll(drawn)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test.each([PCMU, G722])(
    'gives an agent a key by INFO that follows at once on a change from %s',
    async (former) => {
      const of = (codec: string, events?: string) => ({ codecs: [codec], events });
      const drawn = ['101', undefined].flatMap((agentEvents) =>
        ['101', undefined].flatMap((events) =>
          [0, -1].map((infoAt) => ({
            caller: 'carrier',
            agent: of(PCMA, agentEvents),
            carrier: of(PCMA, events),
            changes: [{ how: 'UPDATE', carrier: of(former, events) }],
            infoAt,
          })),
        ),
      );
      const changeAndPress = async (agent: Side, carrier: Side): Promise<void> => {
        await renegotiate(carrier, { how: 'UPDATE', carrier: { ...carrier.abilities, codecs: [PCMA] } });
        agent.audio.listen();
        await pressByInfo(carrier, agent);
      };
      const plays = drawn.map((each, lane) => play(lane, each, changeAndPress));
      expect((await Promise.all(plays)).flat()).toEqual([]);
    },
    TIMEOUT_MS,
  );

  const withLateInfo = (seed: number) => draw(seed).map((each) => ({ ...each, infoAt: -1 }));

  test(
    'does so after the loss of a relay',
    async () => {
      const hasMoved = (...sides: Side[]) =>
        sides.every(
          ({ audio, party: { methods } }) =>
            audio.remote.includes(`c=IN IP4 ${relays[1].at.address}\r`) && methods.at(-1) !== 'INVITE',
        );
      expect(await playAll(withLateInfo(1_000), () => relays[0].kill(), hasMoved)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'does so after the loss of a pod',
    async () => {
      const kill = () => untilReplicated(fleet.pods).then(() => fleet.pod(0).kill());
      expect(
        await playAll(withLateInfo(1_001), kill, (_agent, { party }: Side) => party.methods.includes('ACK')),
      ).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
