import type { DialogShard } from '../../../src/schema/resources/dialog-shard.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { isAt, useCall, type DemoCalls } from '../../../workbench/demo/demo-calls.ts';
import { DeadPods } from '../../../workbench/demo/dead-pods.ts';
import {
  look,
  ownedBy,
  podAt,
  stayingPods,
  untilSettled,
  type DemoView,
  type ViewSource,
} from '../../../workbench/demo/demo-view.ts';
import { Talk, TALK_ENDS, type TalkCall, type TalkOptions } from '../../../workbench/phones/talk.ts';
import { TalkLedger } from '../../../workbench/phones/talk-ledger.ts';
import { pause, until } from '../../../workbench/until.ts';
import { wallClockMs } from '../../../workbench/wall-clock.ts';

export const PUBLIC_PORT = 5060;
const SETTLES_WITHIN_MS = 90_000;
const MOVED_WITHIN_MS = 60_000;
const LAST_ANSWERS_MS = 5000;
/** Requests sent this long after the last change still count. */
const TALKS_ON_MS = 2000;
const CALLS_PER_SECOND = 100;

/** Pods of a SipCluster with live calls, and a ledger of all requests in them. */
export class TalkingFleet {
  readonly phones: DemoCalls;
  readonly #source: ViewSource;
  readonly #dead = new DeadPods();

  constructor(source: ViewSource, phones: DemoCalls) {
    this.#source = source;
    this.phones = phones;
  }

  /** Waits until this number of pods is ready and owns shards, and no shard moves. */
  settled(replicas: number, withinMs: number = SETTLES_WITHIN_MS): Promise<DemoView> {
    return untilSettled(this.#source, replicas, withinMs);
  }

  look(): Promise<DemoView> {
    return look(this.#source);
  }

  /** Pods that are not being deleted. */
  async pods(): Promise<Pod[]> {
    return stayingPods(await this.look());
  }

  async pod(name: string): Promise<Pod> {
    const found = (await this.pods()).find(({ metadata }) => metadata.name === name);
    if (found === undefined) throw new Error(`there is no pod ${name}`);
    return found;
  }

  /** Places calls through all pods in turn. */
  async hold(count: number, pods?: readonly Pod[]): Promise<TalkCall[]> {
    const through = (pods ?? (await this.pods())).map((pod) => podAt(pod, PUBLIC_PORT));
    return this.phones.place(count, { through, perSecond: CALLS_PER_SECOND });
  }

  /** The shards of a pod. */
  async shardsOf(pod: string): Promise<DialogShard[]> {
    return ownedBy(await this.look(), pod);
  }

  /** Waits until both ends of all calls have moved away from these pods. */
  async untilAway(calls: readonly TalkCall[], pods: readonly Pod[]): Promise<void> {
    const old = addressesOf(pods);
    const left = (): TalkCall[] =>
      calls.filter((call) => TALK_ENDS.some((end) => old.has(call[end].farContact.split(':')[0] ?? '')));
    await until(() => left().length === 0, MOVED_WITHIN_MS, 'calls to be moved').catch((error: unknown) => {
      throw new Error(`${String(error)}; ${left().length} of ${calls.length} are left`, { cause: error });
    });
  }

  /** Calls whose two ends send to one of these pods. */
  at(calls: readonly TalkCall[], pods: readonly Pod[]): TalkCall[] {
    const addresses = addressesOf(pods);
    return calls.filter((call) => isAt(call, addresses));
  }

  /** Announces the kill of a pod with these calls, so that requests to it are excused. */
  noteDeath(calls: readonly TalkCall[]): void {
    this.#dead.note(wallClockMs(), calls);
  }

  /** Keeps sending requests in all calls during an action and for some seconds after it; returns all faults. */
  async faultsWhile(
    calls: readonly TalkCall[],
    act: () => Promise<void>,
    options?: TalkOptions,
  ): Promise<string[]> {
    const talk = new Talk(calls, options);
    try {
      await act();
      await pause(TALKS_ON_MS);
    } finally {
      await talk.stop(LAST_ANSWERS_MS);
    }
    const ledger = new TalkLedger(talk, this.#dead.excuse);
    const silent = talk.calls.filter((call) =>
      TALK_ENDS.some((end) => talk.requests(call[end]).length === 0),
    );
    return [...ledger.faults(), ...silent.map(({ caller }) => `${caller.name} said nothing`)];
  }

  /** Holds every call from one end and hangs up from the other; returns all faults. */
  async useAll(calls: readonly TalkCall[]): Promise<string[]> {
    const faults: string[] = [];
    for (const [index, call] of calls.entries()) faults.push(...(await useCall(call, index % 2 === 0)));
    return faults;
  }
}

function addressesOf(pods: readonly Pod[]): Set<string> {
  return new Set(pods.map((pod) => podAt(pod, PUBLIC_PORT).address));
}
