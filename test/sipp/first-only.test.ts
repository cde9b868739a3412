import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { audioStreamOf, directionOf, H, type HeaderLine, type SipMessage } from '../../src/sip/index.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { startRelays, useRelays, type MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { Fleet } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { untilReplicated } from './replication.ts';
import { ScriptedAudio, ScriptedParty } from './scripted-party.ts';
import { Sipp, sippThere } from './sipp.ts';
import { expectResponse, request, trying } from './sipp-steps.ts';
import { SrtpKey } from './srtp-key.ts';

const TIMEOUT_MS = 90_000;
const WITHIN_MS = 20_000;
const SOME_PACKETS = 10;
const RELIABLE: HeaderLine = [H.Require, '100rel'];
const VIDEO = 'm=video 5004 RTP/AVP 98\r\na=rtpmap:98 H264/90000\r\n';

type Side = 'to' | 'from';

/** The headers that lead a call to the agent with this kind of media. */
function headersFor(media: string): HeaderLine[] {
  return media === 'SRTP' ? [['X-Secure', 'yes']] : [];
}

const isEquipped = relaysThere() && sippThere() && isBaresipThere();

(isEquipped ? describe : describe.skip)('an agent with offers: FirstOnly behind rtpengine', () => {
  const closing: (() => unknown)[] = [];
  const ofTest: (() => unknown)[] = [];
  let livePod = 0;
  let network: number;
  let fleet: Fleet;
  let relays: MediaRelay[];
  let agent: ScriptedParty;
  let carrier: ScriptedParty;
  let ofAgent: ScriptedAudio;
  let ofCarrier: ScriptedAudio;

  /** The second target of agents has SRTP. */
  function configure(config: Record<string, object[]>, service: string): void {
    const [outside, inside] = config['listeners'] as { name: string }[];
    const agents = { addresses: [hostPort(at(network, 42, 5060))], contact: service };
    config['listeners'] = [outside, inside];
    config['targets'] = [
      { name: 'agents', ...agents, endpoints: { offers: 'FirstOnly' }, transfers: 'Handle' },
      {
        name: 'secure',
        ...agents,
        addresses: [hostPort(at(network, 43, 5060))],
        endpoints: { offers: 'FirstOnly', media: 'SRTP' },
      },
      { name: 'carrier', addresses: [hostPort(at(network, 41, 5060))], transfers: 'Handle' },
      { name: 'desk', addresses: [hostPort(at(network, 44, 5060))] },
    ];
    config['routes'] = [
      { from: outside.name, match: { requestUri: 'desk@*' }, to: 'desk', via: outside.name },
      { from: inside.name, match: { requestUri: 'desk@*' }, to: 'desk', via: outside.name },
      { from: outside.name, match: { headers: { 'X-Secure': '*' } }, to: 'secure', via: inside.name },
      { from: outside.name, to: 'agents', via: inside.name },
      { from: inside.name, to: 'carrier', via: outside.name },
    ];
    useRelays(config, relays);
  }

  beforeAll(async () => {
    network = await testNetwork();
    relays = startRelays(network);
    closing.push(...relays.map((relay) => () => relay.kill()));
    // The last pod, which no test kills, stands for a Contact that outlives pods.
    const service = at(network, 13, 5070);
    fleet = await Fleet.start({ network, configure: (config) => configure(config, hostPort(service)) });
    closing.push(() => fleet.stop());
  }, TIMEOUT_MS);

  afterEach(async () => {
    for (const close of ofTest.splice(0)) await close();
  });

  afterAll(async () => {
    for (const close of closing.reverse()) await close();
  }, TIMEOUT_MS);

  async function audioAt(host: number): Promise<ScriptedAudio> {
    const audio = await ScriptedAudio.open(at(network, host, 0).address);
    ofTest.push(() => audio.close());
    return audio;
  }

  /** The agent answers its first INVITE, its BYE and the reports on its REFER, and nothing else. */
  async function open(isSecure = false): Promise<void> {
    [carrier, agent] = await Promise.all(
      [41, isSecure ? 43 : 42].map((host) => ScriptedParty.open(at(network, host, 5060))),
    );
    ofTest.push(carrier.close.bind(carrier), agent.close.bind(agent));
    [ofCarrier, ofAgent] = [await audioAt(41), await audioAt(42)];
    if (isSecure) ofAgent.key = new SrtpKey();
    agent.onRequest = (given) => {
      if (['BYE', 'NOTIFY'].includes(given.method)) agent.respond(given, 200);
      if (given.method !== 'INVITE' || given.toTag !== '') return;
      ofAgent.remote = given.body;
      const body = ofAgent.describe();
      agent.respond(given, 180);
      agent.respond(given, 183, { body });
      agent.respond(given, 200, { body });
    };
    carrier.onRequest = (given) => {
      if (given.toTag === '' || given.method === 'ACK') return;
      if (given.method === 'INVITE') ofCarrier.remote = given.body;
      const direction = ofCarrier.isSending ? 'sendrecv' : 'inactive';
      carrier.respond(given, 200, { body: given.method === 'INVITE' ? ofCarrier.describe(direction) : '' });
    };
  }

  /** Sets a call up to or from the agent. A carrier that is called answers in a reliable 183 only. */
  async function talk(side: Side, headers: HeaderLine[] = []): Promise<void> {
    const { internal, public: outside } = fleet.pod(livePod).place;
    if (side === 'to') {
      carrier.call(outside, { body: ofCarrier.describe(), headers });
      const success = await carrier.next(200);
      ofCarrier.remote = success.body;
      carrier.send('ACK', {}, success.cseq);
      return;
    }
    agent.call(internal, { body: ofAgent.describe() });
    const invite = await carrier.next('INVITE');
    expect(invite.list(H.Supported)).toEqual(expect.arrayContaining(['100rel', 'timer']));
    ofCarrier.remote = invite.body;
    carrier.respond(invite, 183, { body: ofCarrier.describe(), headers: [RELIABLE, [H.RSeq, '7']] });
    expect((await carrier.next('PRACK')).get(H.RAck)).toBe(`7 ${String(invite.cseq)} INVITE`);
    carrier.respond(invite, 200);
    const success = await agent.next(200);
    ofAgent.remote = success.body;
    agent.send('ACK', {}, success.cseq);
    await carrier.next('ACK');
  }

  async function bothHear(when: string): Promise<void> {
    await ofAgent.hears(SOME_PACKETS, `the agent to hear ${when}`);
    await ofCarrier.hears(SOME_PACKETS, `the carrier to hear ${when}`);
  }

  async function offer(body: string, method = 'INVITE'): Promise<string> {
    const response = await carrier.ask(method, { body });
    expect(response.status).toBe(200);
    return (ofCarrier.remote = response.body);
  }

  async function press(key: string): Promise<void> {
    const content = { type: 'application/dtmf-relay', body: `Signal=${key}\r\nDuration=100\r\n` };
    expect((await carrier.ask('INFO', content)).status).toBe(200);
  }

  /** The carrier goes on from another port, and with another key if it has one. */
  async function move(): Promise<void> {
    const { key, types } = ofCarrier;
    ofCarrier.isSending = false;
    ofCarrier = Object.assign(await audioAt(41), { key: key && new SrtpKey(), types });
    await offer(ofCarrier.describe(), 'UPDATE');
  }

  async function answerInPrack(offered: SipMessage): Promise<void> {
    const rack: HeaderLine = [H.RAck, `${offered.get(H.RSeq)} ${String(offered.cseq)} INVITE`];
    expect((await carrier.ask('PRACK', { body: ofCarrier.describe(), headers: [rack] })).status).toBe(200);
    expect((await carrier.next(200, 'INVITE')).body).toBe('');
  }

  async function hangUp(side: Side): Promise<void> {
    expect((await carrier.ask('BYE')).status).toBe(200);
    expect([...new Set(agent.methods)]).toEqual(side === 'to' ? ['INVITE', 'ACK', 'BYE'] : ['BYE']);
    expect(agent.methods.filter((method) => method === 'INVITE').length).toBeLessThan(2);
    expect(agent.got.map(({ text }) => text).join()).not.toMatch(/100rel|RSeq|Session-Expires|only|inactive/);
  }

  test.each([
    ['to', 'RTP', 'RTP'],
    ['from', 'RTP', 'RTP'],
    ['to', 'SRTP', 'SRTP'],
    ['to', 'SRTP', 'RTP'],
    ['from', 'RTP', 'SRTP'],
  ] as const)(
    'a call %s the agent keeps its audio through all offers of the carrier, with %s at the carrier and %s at the agent',
    async (side, atCarrier, atAgent) => {
      await open(atAgent === 'SRTP');
      if (atCarrier === 'SRTP') ofCarrier.key = new SrtpKey();
      await talk(side, headersFor(atAgent));
      await bothHear('at first');

      ofCarrier.isSending = false;
      expect(directionOf(await offer(ofCarrier.describe('sendonly')))).toBe('recvonly');
      expect(directionOf(await offer(ofCarrier.describe('inactive')))).toBe('inactive');
      await ofAgent.hears(5, 'silence during the hold');
      ofCarrier.isSending = true;
      const present = await carrier.ask('INVITE', {}, () => ofCarrier.describe());
      expect(directionOf((ofCarrier.remote = present.body))).toBe('sendrecv');
      await bothHear('after the hold');

      await move();
      await bothHear('at another port');

      expect(await offer(ofCarrier.describe('sendrecv', VIDEO))).toMatch(/m=audio [1-9][^]*m=video 0 /);
      const fax = ofCarrier.describe().replace(/m=audio[^]*/, 'm=image 4000 udptl t38\r\n');
      expect((await carrier.ask('INVITE', { body: fax })).status).toBe(488);
      ofCarrier.types = [97];
      expect((await carrier.ask('INVITE', { body: ofCarrier.describe() })).status).toBe(488);
      ofCarrier.types = [0, 101];
      const plain = ofCarrier
        .describe()
        .replace('SAVP', 'AVP')
        .replace(/a=crypto.*\r\n/, '');
      expect((await carrier.ask('INVITE', { body: plain })).status).toBe(ofCarrier.key ? 488 : 200);
      await bothHear('after the refusals');

      ofCarrier.types = [8, 100];
      expect(audioStreamOf(await offer(ofCarrier.describe('sendrecv', VIDEO))).codecs).toEqual(['PCMA/8000']);
      await bothHear('with another codec');
      await hangUp(side);
    },
    TIMEOUT_MS,
  );

  test.each([
    ['ACK', 'RTP'],
    ['PRACK', 'RTP'],
    ['ACK', 'SRTP'],
  ])(
    'a carrier without an offer answers in the %s, with another codec than the agent, which has %s',
    async (method, atAgent) => {
      await open(atAgent === 'SRTP');
      ofCarrier.types = [8, 101];
      carrier.call(fleet.pod(0).place.public, {
        headers: [...(method === 'PRACK' ? [RELIABLE] : []), ...headersFor(atAgent)],
      });
      const offered = await carrier.next(method === 'PRACK' ? 183 : 200);
      ofCarrier.remote = offered.body;
      expect(audioStreamOf(offered.body).codecs).toEqual(['PCMU/8000', 'PCMA/8000', 'G722/8000']);
      if (method === 'PRACK') {
        await answerInPrack(offered);
      }
      carrier.send('ACK', { body: method === 'ACK' ? ofCarrier.describe() : '' }, offered.cseq);
      await bothHear('at first');
      expect((await agent.next('ACK')).body).toBe('');
      await hangUp('to');
    },
    TIMEOUT_MS,
  );

  test.each([
    ['to', [0, 101]],
    ['to', [0]],
    ['from', [0]],
  ] as const)(
    'in a call %s the agent, keys by INFO arrive in RTP, also before the first packet of a carrier with the types %j',
    async (side, types) => {
      await open();
      Object.assign(ofCarrier, { isSending: false, types: [...types] });
      if (side === 'to' && types.length === 1) ofAgent.types = [0, 96];
      await talk(side);
      await press('1');
      await press('#');
      ofCarrier.isSending = true;
      await until(() => ofAgent.keys.length >= 2, WITHIN_MS, 'the early keys');
      expect(await offer(ofCarrier.describe())).toMatch(new RegExp(`RTP/AVP ${types.join(' ')}\r`));
      await press('5');
      await until(() => ofAgent.keys.length >= 3, WITHIN_MS, 'the last key');
      expect(ofAgent.keys).toEqual([1, 11, 5]);
      await hangUp(side);
    },
    TIMEOUT_MS,
  );

  test.each(['UDP', 'TCP'] as const)(
    'sipp over %s sends no offer, holds, and refreshes by UPDATE',
    async (transport) => {
      await open();
      const has = (pattern: string) => ({ checks: [{ pattern }] });
      const steps = [
        request('INVITE', { headers: ['Supported: timer', 'Session-Expires: 1800'] }),
        trying(),
        expectResponse(180),
        expectResponse(183),
        expectResponse(200, has('Session-Expires: 1800;refresher=uac')),
        request('ACK', { sdp: 'sendrecv' }),
        request('INVITE', { sdp: 'sendonly' }),
        trying(),
        expectResponse(200, has('a=recvonly')),
        request('ACK'),
        request('UPDATE', { headers: ['Supported: timer', 'Session-Expires: 900;refresher=uac'] }),
        expectResponse(200, has('Session-Expires: 900;refresher=uac')),
        request('BYE'),
        expectResponse(200),
      ];
      const [local, remote] = [at(network, 41, 5062), fleet.pod(0).place.public];
      const sipp = new Sipp({ side: 'caller', steps, local, remote, transport, calls: 1 });
      expect(await sipp.result).toMatchObject({ successful: 1, failed: 0 });
      expect(agent.methods).toEqual(['INVITE', 'ACK', 'BYE']);
    },
    TIMEOUT_MS,
  );

  test.each(['udp', 'tcp'])(
    'baresip over %s hears the agent again after its hold',
    async (transport) => {
      await open();
      ofAgent.types = [8, 101];
      const baresip = await Baresip.start(at(network, 41, transport === 'udp' ? 5064 : 5066));
      ofTest.push(() => baresip.stop());
      const talks = async (): Promise<void> => {
        const before = await baresip.packets();
        await ofAgent.hears(3 * SOME_PACKETS, 'the agent to hear baresip');
        await until(
          async () => (await baresip.packets()) >= before + SOME_PACKETS,
          WITHIN_MS,
          'baresip to hear',
        );
      };
      // Over TCP, baresip sends from another address than its own, so its trace shows no direction.
      const acks = (): number => baresip.requests('sent', 'ACK') + baresip.requests('received', 'ACK');
      await baresip.command('dial', `sip:100@${hostPort(fleet.pod(0).place.public)};transport=${transport}`);
      await talks();
      for (const [index, command] of ['hold', 'resume'].entries()) {
        await baresip.command(command);
        await until(() => acks() === index + 2, WITHIN_MS, command);
      }
      await talks();
      await baresip.command('hangup');
      await agent.next('BYE');
      expect(agent.methods).toEqual(['INVITE', 'ACK', 'BYE']);
    },
    TIMEOUT_MS,
  );

  test(
    'a call that begins on hold without an address has audio after its resume',
    async () => {
      await open();
      const body = ofCarrier.describe('inactive').replace(/^c=.*/m, 'c=IN IP4 0.0.0.0');
      carrier.call(fleet.pod(0).place.public, { body });
      const success = await carrier.next(200);
      carrier.send('ACK', {}, success.cseq);
      expect(directionOf(success.body)).toBe('inactive');
      await ofAgent.hears(5, 'silence');
      await offer(ofCarrier.describe());
      await bothHear('after the resume');
      await hangUp('to');
    },
    TIMEOUT_MS,
  );

  test(
    'a carrier behind NAT, whose descriptions have another address than its packets, hears after a hold',
    async () => {
      await open();
      ofCarrier.shownAddress = at(network, 49, 0).address;
      await talk('to');
      await bothHear('at first');
      expect(directionOf(await offer(ofCarrier.describe('inactive')))).toBe('inactive');
      await offer(ofCarrier.describe());
      await bothHear('after the hold');
      await hangUp('to');
    },
    TIMEOUT_MS,
  );

  test.each(['agent', 'carrier'])(
    'a transfer by the %s connects the other party with a desk, and sends the agent no re-INVITE',
    async (referrer) => {
      await open();
      const [desk, ofDesk] = [await ScriptedParty.open(at(network, 44, 5060)), await audioAt(44)];
      ofTest.push(() => desk.close());
      desk.onRequest = (given) => {
        if (given.method === 'INVITE') ofDesk.remote = given.body;
        if (given.method !== 'ACK')
          desk.respond(given, 200, { body: given.method === 'INVITE' ? ofDesk.describe() : '' });
      };
      await talk('to');
      await bothHear('at first');
      const [leaving, ofLeaving, staying, ofStaying] =
        referrer === 'agent' ? [agent, ofAgent, carrier, ofCarrier] : [carrier, ofCarrier, agent, ofAgent];
      expect((await leaving.ask('REFER', { headers: [[H.ReferTo, '<sip:desk@example.com>']] })).status).toBe(
        202,
      );
      await leaving.next('BYE');
      ofLeaving.isSending = false;
      await ofDesk.hears(SOME_PACKETS, 'the desk to hear');
      await ofStaying.hears(SOME_PACKETS, 'the remaining party to hear');
      await desk.ask('BYE');
      await staying.next('BYE');
      expect(agent.methods.filter((method) => method !== 'NOTIFY')).toEqual(['INVITE', 'ACK', 'BYE']);
    },
    TIMEOUT_MS,
  );

  test(
    'a kill during a transcoded hold sends the agent no request, and loses neither its silence nor a key',
    async () => {
      await open();
      ofCarrier.isSending = false;
      await talk('to');
      ofCarrier.types = [8, 101];
      await offer(ofCarrier.describe('inactive'));
      await press('7');
      await untilReplicated(fleet.pods);
      await fleet.pod(livePod++).kill();
      await carrier.next('INVITE');
      await carrier.next('ACK');
      await ofAgent.hears(2 * SOME_PACKETS, 'silence after the kill');
      ofCarrier.isSending = true;
      expect(directionOf(await offer(ofCarrier.describe()))).toBe('sendrecv');
      await bothHear('after the kill');
      await until(() => ofAgent.keys.length > 0, WITHIN_MS, 'the key');
      expect(ofAgent.keys).toEqual([7]);
      await hangUp('to');
    },
    TIMEOUT_MS,
  );

  test(
    'an agent that refuses the re-INVITE for a new relay keeps its call, and the status lists the missing audio',
    async () => {
      await open();
      await talk('to');
      await agent.next('INVITE');
      await bothHear('at first');
      const lost = relays.find(({ at: { address } }) => ofAgent.remote.includes(`c=IN IP4 ${address}\r`));
      await lost.kill();
      ofTest.push(() => lost.restart());
      agent.respond(await agent.next('INVITE'), 488);
      const isListed = async () =>
        (await fleet.pod(2).status()).problems
          .concat((await fleet.pod(1).status()).problems)
          .some(({ kind, what }) => kind === 'CallsMute' && what.includes('target agents'));
      await until(isListed, WITHIN_MS, 'the problem CallsMute');
      expect((await carrier.ask('BYE')).status).toBe(200);
      expect(agent.methods).toEqual(['INVITE', 'ACK', 'INVITE', 'ACK', 'BYE']);
    },
    TIMEOUT_MS,
  );

  test(
    'after the loss of its relay, the agent gets one re-INVITE, which brings the audio back',
    async () => {
      await open();
      await talk('to');
      await agent.next('INVITE');
      await bothHear('at first');
      await relays.find(({ at: { address } }) => ofAgent.remote.includes(`c=IN IP4 ${address}\r`)).kill();
      const reinvite = await agent.next('INVITE');
      ofAgent.remote = reinvite.body;
      agent.respond(reinvite, 200, { body: ofAgent.describe() });
      await bothHear('at the next relay');
      expect((await carrier.ask('BYE')).status).toBe(200);
      expect(agent.methods).toEqual(['INVITE', 'ACK', 'INVITE', 'ACK', 'BYE']);
    },
    TIMEOUT_MS,
  );
});
