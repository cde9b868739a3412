import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { AgentFarm } from '../../workbench/agents/agent-farm.ts';
import type { ExampleAgent } from '../../workbench/agents/example-agent.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const VOICES = { caller: 1_000, desk: 2_000, agent: 4_000 };

async function hears(phone: Baresip, voice: number): Promise<void> {
  const before = phone.packetsOf(voice);
  await until(() => phone.packetsOf(voice) > before + 10, WITHIN_MS, `the voice ${voice}`);
}

/** The Call-IDs of the calls that have rung at a phone. */
function callsAt({ messages }: Baresip): string[] {
  return [
    ...new Set(
      messages
        .filter(({ message, way }) => way === 'sent' && message.status === 180)
        .map(({ message }) => message.callId),
    ),
  ];
}

(isBaresipThere() && relaysThere() ? describe : describe.skip).each(['without', 'with'])(
  'the example agent, %s a relay,',
  (media) => {
    const closing: (() => unknown)[] = [];
    let farm: AgentFarm;
    let first: ExampleAgent;
    let second: ExampleAgent;
    let caller: Baresip;
    let desk: Baresip;

    beforeAll(async () => {
      const network = await testNetwork();
      const relays = media === 'with' ? startRelays(network) : [];
      farm = new AgentFarm({
        network,
        stepSeconds: 0.1,
        configure: (config) => media === 'with' && useRelays(config, relays),
      });
      closing.push(
        ...relays.map((relay) => () => relay.kill()),
        () => farm.stop(),
        () => caller?.stop(),
        () => desk?.stop(),
      );
      [first, second] = await farm.start();
      caller = await Baresip.start(at(network, 40, 5060), { voice: VOICES.caller });
      desk = await Baresip.start(farm.desk, { voice: VOICES.desk });
    }, TIMEOUT_MS);

    afterAll(async () => {
      for (const close of closing.reverse()) await close();
    }, TIMEOUT_MS);

    test(
      'is killed during a call that it has placed, and the person hears the next one',
      async () => {
        await first.stop();
        const placer = await farm.startAgent(first.at, {
          CALL: `sip:baresip@${hostPort(farm.pods[0].place.internal)}`,
        });
        await until(() => callsAt(desk).length === 1, WITHIN_MS, 'the call');
        await desk.command('accept');
        await hears(desk, VOICES.agent);
        await until(() => placer.steps.length > 15, WITHIN_MS, 'the last step, and a probe');
        await placer.stop();
        await until(() => second.steps.length > 0, WITHIN_MS, 'the next agent');
        await hears(desk, VOICES.agent);
        expect(second.steps[0]).toEqual({ key: placer.steps[0].key, name: 'goodbye' });
        expect(callsAt(desk)).toHaveLength(1);
        await desk.command('hangup');
      },
      TIMEOUT_MS,
    );

    test(
      'hands a call to a person, who picks up as the pod is killed',
      async () => {
        const [pod] = farm.pods;
        const before = callsAt(desk).length;
        await Promise.all([first.stop(), second.stop()]);
        await farm.startAgent(second.at, { DESK: 'sip:baresip@example.com' });
        await caller.command('dial', `sip:agent@${hostPort(pod.place.public)}`);
        await until(() => callsAt(desk).length > before, WITHIN_MS, 'the transfer');
        // Meanwhile, the standbys learn the dialog in which the desk rings.
        for (let times = 0; times < 3; times++) await hears(caller, VOICES.agent);
        pod.signal('SIGSTOP');
        await desk.command('accept');
        await pod.kill();
        await hears(caller, VOICES.desk);
        await hears(desk, VOICES.caller);
        expect(callsAt(desk)).toHaveLength(before + 1);
        expect(caller.messages.map(({ message }) => message.method)).not.toContain('REFER');
        await desk.command('hangup');
        await until(() => caller.heard !== undefined, WITHIN_MS, 'the end of the call');
      },
      TIMEOUT_MS,
    );
  },
);
