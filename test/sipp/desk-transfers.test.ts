import { afterEach, describe, expect, test } from '@jest/globals';
import { H } from '../../src/sip/index.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import { until } from '../../workbench/until.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { Kamailio, kamailioThere } from './kamailio.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const VOICES = { caller: 1_000, desk: 3_000 };

const closing: (() => unknown)[] = [];
let cluster: StaticCluster;
let agents: Phone;
let bot: PhoneCall;
let caller: Baresip;
let desks: Baresip[];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
}, TIMEOUT_MS);

/** A proxy that rings all desks at once. */
function ringGroupAt(address: string, [first, second]: string[]): string {
  const modules = ['tm', 'sl', 'rr', 'pv', 'siputils', 'textops', 'corex'].map(
    (name) => `loadmodule "${name}.so"`,
  );
  return `listen=udp:${address}
children=1
${modules.join('\n')}
request_route {
  if (is_method("CANCEL")) { if (t_check_trans()) t_relay(); exit; }
  t_check_trans();
  if (has_totag()) { loose_route(); t_relay(); exit; }
  if (!is_method("INVITE")) { sl_send_reply("200", "OK"); exit; }
  record_route();
  $ru = "sip:baresip@${first}";
  append_branch("sip:baresip@${second}");
  t_relay();
}
`;
}

/** A baresip with SRTP talks to an agent. Two more are the desks of a ring group. */
async function call(): Promise<void> {
  const network = await testNetwork();
  const [agentAt, proxyAt, callerAt, ...desksAt] = [2, 4, 40, 41, 42].map((host) => at(network, host, 5060));
  const relays = startRelays(network);
  const proxy = new Kamailio(proxyAt, ringGroupAt(hostPort(proxyAt), desksAt.map(hostPort)));
  closing.push(() => proxy.stop(), ...relays.map((relay) => () => relay.kill()));
  agents = await Phone.open(agentAt);
  closing.push(() => agents.close());
  cluster = await StaticCluster.start({
    callees: [hostPort(agentAt)],
    network,
    configure: (config) => {
      const listeners = config['listeners'] as { name: string }[];
      Object.assign(
        listeners.find(({ name }) => name === 'public'),
        { endpoints: { media: 'SRTP' } },
      );
      config['targets'] = [
        { name: 'callees', addresses: [hostPort(agentAt)], transfers: 'Handle' },
        { name: 'desks', addresses: [hostPort(proxyAt)] },
      ];
      config['routes'] = [
        ...(config['routes'] as object[]),
        { from: 'internal', to: 'desks', via: 'internal' },
      ];
      useRelays(config, relays);
    },
  });
  closing.push(() => cluster.stop());
  const account = `<sip:caller@${hostPort(callerAt)}>;regint=0;mediaenc=srtp-mand`;
  caller = await Baresip.start(callerAt, { account, voice: VOICES.caller });
  desks = await Promise.all(desksAt.map((each) => Baresip.start(each, { voice: VOICES.desk })));
  closing.push(...[caller, ...desks].map((phone) => () => phone.stop()));
  await caller.command('dial', `sip:agent@${hostPort(cluster.pods[0].place.public)}`);
  await until(() => caller.output.includes('Call established'), WITHIN_MS, 'the call');
  [bot] = agents.calls;
}

function got({ messages }: Baresip, method: string): number {
  return messages.filter(
    ({ message, way }) => way === 'received' && message.isRequest && message.method === method,
  ).length;
}

async function untilDesksRing(): Promise<void> {
  await until(() => desks.every((desk) => got(desk, 'INVITE') > 0), WITHIN_MS, 'the desks');
}

async function expectAudio(desk: Baresip): Promise<void> {
  for (const [phone, voice] of [
    [desk, VOICES.caller],
    [caller, VOICES.desk],
  ] as const) {
    const before = phone.packetsOf(voice);
    await until(() => phone.packetsOf(voice) > before + 10, WITHIN_MS, `the voice ${voice}`);
  }
}

(isBaresipThere() && relaysThere() && kamailioThere() ? describe : describe.skip)(
  'a ring group behind Kamailio',
  () => {
    test(
      'rings on through a planned stop, with a tone for the caller, who then hears the desk',
      async () => {
        await call();
        await bot.request('REFER', { headers: [[H.ReferTo, '<sip:desk@example.com>']] });
        await bot.bye();
        await untilDesksRing();
        await until(() => caller.packetsOf(8_000) > 0, WITHIN_MS, 'the ringing tone');
        cluster.pods[0].signal('SIGTERM');
        await until(() => got(caller, 'INVITE') > 0, WITHIN_MS, 'the next owner');
        expect(desks.map((desk) => got(desk, 'CANCEL'))).toEqual([0, 0]);
        await desks[0].command('accept');
        await expectAudio(desks[0]);
      },
      TIMEOUT_MS,
    );

    test(
      'takes a warm transfer although its phones know no Replaces',
      async () => {
        await call();
        const consultation = agents.place(cluster.pods[1].place.internal, 'consultation');
        await untilDesksRing();
        await desks[1].command('accept');
        expect(await consultation.established).toBe(200);
        const { dialog, identity } = consultation;
        const replaces = encodeURIComponent(
          `${identity.callId};to-tag=${dialog.remoteTag};from-tag=${identity.localTag}`,
        );
        await bot.request('REFER', { headers: [[H.ReferTo, `<sip:desk@example.com?Replaces=${replaces}>`]] });
        await expectAudio(desks[1]);
        await until(
          () => agents.calls.every(({ state }) => state !== 'answered'),
          WITHIN_MS,
          'the BYEs to the agent',
        );
        await desks[1].command('hangup');
        await until(() => got(caller, 'BYE') > 0, WITHIN_MS, 'the end of the call');
      },
      TIMEOUT_MS,
    );
  },
);
