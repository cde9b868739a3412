import { afterEach, describe, expect, test } from '@jest/globals';
import { runDrill } from '../../src/cli/drill/command.ts';
import type { RelayEngineName } from '../../src/schema/config/proxy-config.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Voice } from '../../workbench/phones/voice.ts';
import { relayOf, startRelays, useRelays, type MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { commandAt } from './console.ts';
import { ENDS, Fleet, hangUp, holdAndResume, type HeldCall } from './fleet.ts';
import { relaysThere, withRelays } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { SteeredFleet } from './steered-fleet.ts';

const TIMEOUT_MS = 300_000;
const WITHIN_MS = 30_000;
/** A quarter of a second of speech. */
const SOME_PACKETS = 12;

let relays: MediaRelay[];
let call: HeldCall;
let voices: Voice[];
const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function network(engine: RelayEngineName): Promise<number> {
  const free = await testNetwork();
  relays = startRelays(free, engine);
  for (const relay of relays) closing.push(() => relay.kill());
  return free;
}

/** Two phones talk through the first pod. */
async function talk(fleet: Fleet): Promise<void> {
  const [held] = await fleet.hold(1, fleet.pod(0));
  if (!held) throw new Error('no call');
  call = held;
  voices = [await Voice.start(call.caller), await Voice.start(call.callee)];
  for (const voice of voices)
    closing.push(() => {
      voice.stop();
    });
  await bothHear();
}

/** Starts pods with media relays, through which two phones talk. */
async function talkingFleet(engine: RelayEngineName): Promise<Fleet> {
  const fleet = await Fleet.start({
    network: await network(engine),
    configure: (config) => {
      useRelays(config, relays);
    },
  });
  closing.push(() => fleet.stop());
  await talk(fleet);
  return fleet;
}

/** Waits until each end has heard more of the other one. */
async function bothHear(): Promise<void> {
  const before = voices.map(({ heard }) => heard);
  const hears = (): boolean =>
    voices.every(({ heard }, index) => heard >= (before[index] ?? 0) + SOME_PACKETS);
  await until(hears, WITHIN_MS, 'both ends to hear each other');
}

function lost(): number[] {
  return voices.map((voice) => voice.lost);
}

/** The relay that both ends send to. */
function relayInUse(): MediaRelay | undefined {
  const [one, other] = [call.caller, call.callee].map((end) => relayOf(end, relays));
  return one === other ? one : undefined;
}

async function anotherRelay(former: MediaRelay | undefined): Promise<void> {
  await until(() => relayInUse() !== undefined && relayInUse() !== former, WITHIN_MS, 'another relay');
}

for (const engine of ['rtpengine', 'RTPProxy'] as const) {
  const isThere = relaysThere(engine);
  (isThere ? describe : describe.skip)(`a call with ${engine} as its relay`, () => {
    test(
      'loses no packet when its pod dies, and goes on when its relay dies, and when the last relay starts again',
      async () => {
        const fleet = await talkingFleet(engine);
        const former = relayInUse();
        expect(former).toBeDefined();
        await fleet.pod(0).kill();
        await fleet.allRehomed([call]);
        await bothHear();
        expect(relayInUse()).toBe(former);
        expect(lost()).toEqual([0, 0]);
        await holdAndResume(call, 'callee');
        await former?.kill();
        await anotherRelay(former);
        await bothHear();
        await relayInUse()?.restart();
        await bothHear();
        await hangUp(call, 'caller');
      },
      TIMEOUT_MS,
    );
  });

  // The pods do the same for both kinds of relay.
  const describeFurther = engine === 'rtpengine' ? describe : nightlyDescribe;
  (isThere ? describeFurther : describe.skip)(`a call through ${engine}`, () => {
    test(
      'goes on with one re-INVITE to each end when its pod and relay die together',
      async () => {
        const fleet = await talkingFleet(engine);
        await Promise.all([relayInUse()?.kill(), fleet.pod(0).kill()]);
        await fleet.allRehomed([call]);
        await bothHear();
        expect(ENDS.map((end) => invitesOf(call[end]))).toEqual([1, 2]);
        await hangUp(call, 'caller');
      },
      TIMEOUT_MS,
    );

    test(
      'loses no packet when it moves from a pod or relay that is about to go, or from both with one re-INVITE, and back on request',
      async () => {
        const steered = await SteeredFleet.start({ network: await network(engine) });
        closing.push(() => steered.stop());
        const { fleet, steering } = steered;
        const use = async (some: readonly MediaRelay[]): Promise<void> => {
          steering.shared = withRelays(steering.shared, some);
          await steered.tellAll();
        };
        await use(relays);
        await talk(fleet);
        const former = relayInUse();
        await steered.move(0, 1);
        await fleet.allRehomed([call]);
        expect(relayInUse()).toBe(former);
        await use(relays.filter((relay) => relay !== former));
        await anotherRelay(former);
        await bothHear();
        const back = {
          id: 'back',
          to: former ? hostPort(former.at) : '',
          calls: '',
          startedAtMs: Date.now(),
        };
        steering.shared = { ...steering.shared, callMove: back };
        await use(relays);
        await until(() => relayInUse() === former, WITHIN_MS, 'the former relay');
        await bothHear();
        const before = ENDS.map((end) => invitesOf(call[end]));
        await moveBoth(steered, relayInUse());
        expect(ENDS.map((end, index) => invitesOf(call[end]) - (before[index] ?? 0))).toEqual([1, 1]);
        expect(lost()).toEqual([0, 0]);
        await hangUp(call, 'caller');
      },
      TIMEOUT_MS,
    );
  });
}

/** Moves all calls from the second pod to the third, and away from a relay, as when a node is drained that has both. */
async function moveBoth({ fleet, steering }: SteeredFleet, leaving: MediaRelay | undefined): Promise<void> {
  steering.shared = withRelays(
    steering.shared,
    relays.filter((relay) => relay !== leaving),
  );
  await steering.tell(fleet.pod(2));
  await steering.move(fleet.pod(1), fleet.pod(2));
  await anotherRelay(leaving);
  await until(() => fleet.podShown(call, 'callee') === fleet.pod(2), WITHIN_MS, 'the third pod');
  await bothHear();
  await leaving?.kill();
  await fleet.pod(1).kill();
  await bothHear();
}

/** The number of INVITEs that an end has got, without retransmissions. */
function invitesOf({ ledger: { entries } }: PhoneCall): number {
  return entries.filter(
    ({ method, repeat, status, way }) => way === 'received' && method === 'INVITE' && status === 0 && !repeat,
  ).length;
}

(relaysThere('rtpengine') ? nightlyDescribe : describe.skip)('a drill of a call with a relay', () => {
  test(
    'shows the side whose audio stops',
    async () => {
      const fleet = await talkingFleet('rtpengine');
      closing.pop();
      call.callee.rule = () => {
        call.callee.rule = undefined;
        voices[1].stop();
      };
      const { code, stdout } = await commandAt(fleet.pod(0).url, ['drill', runDrill, '--count', '1']);
      expect([code, stdout]).toEqual([
        1,
        expect.stringMatching(/audio at the relay +continues +has stopped/),
      ]);
    },
    TIMEOUT_MS,
  );
});
