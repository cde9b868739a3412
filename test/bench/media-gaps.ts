import { freeNetwork } from '../../workbench/free-network.ts';
import { TALK_ENDS } from '../../workbench/phones/talk.ts';
import { Voice } from '../../workbench/phones/voice.ts';
import { relayOf, startRelays, type MediaRelay } from '../../workbench/static/media-relay.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import type { HeldCall } from '../sipp/fleet.ts';
import { withRelays } from '../sipp/media-relay.ts';
import { SteeredFleet } from '../sipp/steered-fleet.ts';
import type { Figure } from './figure.ts';

const FIRST_NETWORK = 60;
const WITHIN_MS = 60_000;
/** Half a second of speech. */
const SOME_PACKETS = 25;

/** Packets that the phones of some calls miss when their pod, their media relay or both go, with notice and without. */
export async function benchMediaGaps(calls: number): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const relays = startRelays(network);
  const steered = await SteeredFleet.start({ network });
  const scene = new Scene(steered, relays);
  try {
    await scene.use(relays);
    await scene.talk(calls);
    return await scene.play();
  } finally {
    scene.stop();
    await steered.stop();
    for (const relay of relays) await relay.kill();
  }
}

/** Where calls are. */
interface Place {
  pods: readonly StaticPod[];
  relay: MediaRelay;
}

class Scene {
  readonly #steered: SteeredFleet;
  readonly #relays: readonly MediaRelay[];
  #calls: HeldCall[] = [];
  #voices: Voice[] = [];

  constructor(steered: SteeredFleet, relays: readonly MediaRelay[]) {
    this.#steered = steered;
    this.#relays = relays;
  }

  /** Lets the pods use these relays. */
  async use(relays: readonly MediaRelay[]): Promise<void> {
    const { fleet, steering } = this.#steered;
    steering.shared = withRelays(steering.shared, relays);
    for (const pod of fleet.pods) if (pod.running) await steering.tell(pod);
  }

  async talk(count: number): Promise<void> {
    const { fleet } = this.#steered;
    this.#calls = await fleet.hold(count, fleet.pod(0));
    for (const call of this.#calls)
      for (const end of TALK_ENDS) this.#voices.push(await Voice.start(call[end]));
    await this.#allHear();
  }

  /** Pods and relays go one after the other; those that died come back before a pod and a relay die together. */
  async play(): Promise<Figure[]> {
    const { fleet } = this.#steered;
    const [one, two, three] = [fleet.pod(0), fleet.pod(1), fleet.pod(2)];
    const [first, second] = this.#relays;
    if (!first || !second) throw new Error('there are no two relays');
    const figures = [
      await this.#lostIn('planned move to another media relay', { pods: [one], relay: second }, () =>
        this.use([second]),
      ),
    ];
    await this.use(this.#relays);
    figures.push(
      await this.#lostIn('planned move to another pod', { pods: [two], relay: second }, () =>
        this.#steered.move(0, 1),
      ),
      await this.#lostIn('kill -9 of the pod', { pods: [one, three], relay: second }, () => two.kill()),
      await this.#lostIn('kill -9 of the relay', { pods: [one, three], relay: first }, () => second.kill()),
    );
    await second.restart();
    two.start();
    await fleet.cluster.ready();
    await this.use(this.#relays);
    const [call] = this.#calls;
    const victim = call && fleet.podShown(call, 'caller') === one ? one : three;
    const pods = fleet.pods.filter((pod) => pod !== victim);
    figures.push(
      await this.#lostIn('kill -9 of pod and relay', { pods, relay: second }, async () => {
        await Promise.all([victim.kill(), first.kill()]);
      }),
    );
    return figures;
  }

  stop(): void {
    for (const voice of this.#voices) voice.stop();
  }

  /** The most packets that an end misses until all calls are at these pods and this relay. */
  async #lostIn(what: string, { pods, relay }: Place, change: () => Promise<void>): Promise<Figure> {
    const before = this.#voices.map(({ lost }) => lost);
    await change();
    const isThere = (call: HeldCall): boolean =>
      TALK_ENDS.every((end) => {
        const pod = this.#steered.fleet.podShown(call, end);
        return pod !== undefined && pods.includes(pod) && relayOf(call[end], this.#relays) === relay;
      });
    await until(() => this.#calls.every(isThere), WITHIN_MS, `the calls after a ${what}`);
    await this.#allHear();
    const lost = this.#voices.map((voice, index) => voice.lost - (before[index] ?? 0));
    return {
      name: `${what}: packets that an end misses, at most`,
      value: Math.max(...lost),
      unit: 'of 50/s',
      ...(what.startsWith('planned') && { bar: { atMost: 0 } }),
      note: `${String(this.#calls.length)} calls`,
    };
  }

  async #allHear(): Promise<void> {
    const before = this.#voices.map(({ heard }) => heard);
    const hears = (): boolean =>
      this.#voices.every(({ heard }, index) => heard >= (before[index] ?? 0) + SOME_PACKETS);
    await until(hears, WITHIN_MS, 'all ends to hear each other');
  }
}
