import { afterEach, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { relaysThere } from './media-relay.ts';
import { ServerFarm, type FarmServer } from './server-farm.ts';
import { sessionFaults } from './session-checklist.ts';

const TIMEOUT_MS = 240_000;
const WITHIN_MS = 45_000;
const CALLER_HOST = 40;
const CALLER_VOICE = 500;
/** Half a second of speech. */
const SOME_PACKETS = 25;

const MEDIA = {
  'no relay': { farm: {}, account: '' },
  'a relay': { farm: { hasRelay: true }, account: '' },
  'SRTP to a relay': {
    farm: { hasRelay: true, listener: { endpoints: { media: 'SRTP' } } },
    account: ';mediaenc=srtp-mand',
  },
};

const closing: (() => unknown)[] = [];
let farm: ServerFarm;
let caller: Baresip;

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
}, TIMEOUT_MS);

/** Resolves to the server that talks with the caller. */
async function call(media: keyof typeof MEDIA): Promise<FarmServer> {
  farm = await ServerFarm.start(MEDIA[media].farm);
  closing.push(() => farm.stop());
  const address = at(farm.network, CALLER_HOST, 5060);
  const account = `<sip:caller@${hostPort(address)}>;regint=0${MEDIA[media].account}`;
  caller = await Baresip.start(address, { account, voice: CALLER_VOICE });
  closing.push(() => caller.stop());
  await caller.command('dial', `sip:server@${hostPort(farm.pods[0].place.public)}`);
  return talk(await farm.serverOfCall());
}

/** Waits until the caller and a server have decoded more of each other's voice. */
async function talk(server: FarmServer): Promise<FarmServer> {
  const counts = (): number[] => [caller.packetsOf(server.voice), server.phone.packetsOf(CALLER_VOICE)];
  const before = counts();
  const isHeard = (): boolean => counts().every((count, end) => count >= before[end] + SOME_PACKETS);
  await until(isHeard, WITHIN_MS, 'the caller and the server to hear each other');
  return server;
}

/** Waits until the caller and a server have got more packets. Unlike `talk`, this works after a hold. */
async function exchangePackets({ phone }: FarmServer): Promise<void> {
  for (const end of [caller, phone]) {
    const before = await end.packets();
    await until(async () => (await end.packets()) >= before + SOME_PACKETS, WITHIN_MS, 'more packets');
  }
}

function expectReceived(phone: Baresip, method: string, count: number): void {
  expect([method, phone.requests('received', method)]).toEqual([method, count]);
}

/** Lets the caller hold or resume, and waits until the server has followed and the exchange is over. */
async function change(command: 'hold' | 'resume', { phone }: FarmServer): Promise<void> {
  const direction = command === 'hold' ? 'a=recvonly' : 'a=sendrecv';
  const isOverAt = ({ messages }: Baresip): boolean => {
    const exchanges = messages.filter(({ message }) => ['INVITE', 'ACK'].includes(message.cseqMethod));
    const described = exchanges.findLast(({ message }) => message.body !== '')?.message;
    const isAcknowledged = exchanges.some(
      ({ message }) => message.method === 'ACK' && message.cseq === described?.cseq,
    );
    return isAcknowledged && described?.status === 200 && described.body.includes(direction);
  };
  await until(
    () => caller.requests('received', 'ACK') === caller.requests('received', 'INVITE'),
    WITHIN_MS,
    'the last ACK',
  );
  await caller.command(command);
  await until(() => isOverAt(caller) && isOverAt(phone), WITHIN_MS, `the answer to "${command}"`);
}

async function holdAndResume(server: FarmServer): Promise<void> {
  await change('hold', server);
  await change('resume', server);
  await exchangePackets(server);
}

async function failOver(server: FarmServer): Promise<void> {
  const before = [caller, server.phone].map((end) => [end, end.requests('received', 'ACK')] as const);
  await farm.podOf(caller)?.kill();
  await until(
    () => before.every(([end, acks]) => end.requests('received', 'ACK') > acks),
    WITHIN_MS,
    'the next pod',
  );
}

async function hangUp({ phone }: FarmServer): Promise<void> {
  expect(caller.requests('received', 'BYE')).toBe(0);
  await caller.command('hangup');
  await until(() => phone.requests('received', 'BYE') === 1, WITHIN_MS, 'the BYE');
  expect(sessionFaults(caller.messages)).toEqual([]);
  expect(sessionFaults(phone.messages.filter(({ message }) => message.cseqMethod !== 'OPTIONS'))).toEqual([]);
  expect(caller.output).not.toContain('X-Rehome-');
}

const hasBaresip = isBaresipThere();
const hasRelays = hasBaresip && IS_NIGHTLY && relaysThere();

describe.each(['no relay', 'a relay', 'SRTP to a relay'] as const)('a baresip with %s', (media) => {
  const canRun = media === 'no relay' ? hasBaresip : hasRelays;
  const reinvitesPerServer = media === 'no relay' ? 1 : 0;

  (canRun ? test : test.skip)(
    'hears another server after kill -9 of its own, and keeps one session through holds and a failover',
    async () => {
      const first = await call(media);
      await first.phone.stop();
      const second = await talk(await farm.serverOfCall(first));
      expectReceived(caller, 'INVITE', reinvitesPerServer);
      await holdAndResume(second);
      await failOver(second);
      await holdAndResume(second);
      await hangUp(second);
    },
    TIMEOUT_MS,
  );

  (canRun && IS_NIGHTLY ? test : test.skip)(
    'hears another server after kill -9 of its server and its pod together',
    async () => {
      const first = await call(media);
      await Promise.all([first.phone.stop(), farm.podOf(caller)?.kill()]);
      const second = await talk(await farm.serverOfCall(first));
      await holdAndResume(second);
      await hangUp(second);
    },
    TIMEOUT_MS,
  );

  (canRun && IS_NIGHTLY ? test : test.skip)(
    'resumes at another server a call that it held when its server died',
    async () => {
      const first = await call(media);
      await change('hold', first);
      await first.phone.stop();
      const second = await farm.serverOfCall(first);
      await until(
        () => caller.requests('received', 'ACK') === reinvitesPerServer,
        WITHIN_MS,
        'the re-INVITE',
      );
      await change('resume', second);
      await exchangePackets(second);
      await hangUp(second);
    },
    TIMEOUT_MS,
  );

  (canRun && IS_NIGHTLY ? test : test.skip)(
    'goes on talking through a rollout of both servers',
    async () => {
      const first = await call(media);
      await farm.roll(first);
      expectReceived(first.phone, 'BYE', 1);
      const second = await talk(await farm.serverOfCall(first));
      await farm.roll(second);
      const third = await talk(await farm.serverOfCall(second));
      expectReceived(caller, 'INVITE', 2 * reinvitesPerServer);
      await holdAndResume(third);
      await failOver(third);
      await exchangePackets(third);
      await hangUp(third);
    },
    TIMEOUT_MS,
  );
});
