import type { PodStatus } from '../../src/schema/reports/pod-report.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone, type PhoneOptions, type PlaceOptions } from '../../workbench/phones/phone.ts';
import { StaticCluster, type StaticClusterOptions } from '../../workbench/static/static-cluster.ts';
import type { ConfigDocument, PodPlace } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { testNetwork } from './network.ts';
import { metricOf } from './pod-metrics.ts';
import { QUICK_TIMERS } from './quick-timers.ts';
import { LeakCheck } from './leak-check.ts';
import { ackFaults, knownLeg, reinviteFaults, type KnownLeg } from './rehome-checklist.ts';
import { untilReplicated } from './replication.ts';

/** Both ends of a call. */
export interface HeldCall {
  caller: PhoneCall;
  callee: PhoneCall;
  /** The pod through which the call was placed. */
  pod: StaticPod;
}

/** One end of a call. */
export type End = 'caller' | 'callee';

export const ENDS: readonly End[] = ['caller', 'callee'];

const SIP_PORT = 5060;
const QUICK_PHONE = { t1Ms: 100, t2Ms: 400 };
const ANSWERED_WITHIN_MS = 60_000;
/** A phone that does not respond takes 64*T1 + 5 s; a 500 may request 10 s more (RFC 3261 §14.2). */
const REHOMED_WITHIN_MS = 90_000;
const PLACED_WITHIN_MS = 30_000;
const STARTS = 4;

/** Options of a fleet. */
export interface FleetOptions {
  /** N in 127.0.N.0/24; a free network by default. */
  network?: number;
  /** Number of pods; three by default. */
  pods?: number;
  /** host:port of the target's addresses; the callees by default. */
  targets?: string[];
  /** The program that the pods run; `bin/rehome` by default. */
  program?: string;
  configure?: (config: ConfigDocument, place: PodPlace) => void;
  caller?: Partial<PhoneOptions>;
  callee?: Partial<PhoneOptions>;
}

/** Pods between callers and callees, whose phones store every message. */
export class Fleet {
  readonly cluster: StaticCluster;
  readonly callers: Phone;
  readonly callees: Phone;
  readonly leaks: LeakCheck;
  readonly #passedOnByPid = new Map<number | undefined, number>();
  #placed = 0;

  private constructor(cluster: StaticCluster, phones: { callers: Phone; callees: Phone }, leaks: LeakCheck) {
    this.cluster = cluster;
    this.callers = phones.callers;
    this.callees = phones.callees;
    this.leaks = leaks;
  }

  /** Starts the pods and phones in one network. */
  static async start(options: FleetOptions = {}): Promise<Fleet> {
    const network = options.network ?? (await testNetwork());
    const shared = { timing: QUICK_PHONE, keepMessages: true };
    const callers = await Phone.open({ ...shared, ...at(network, 1, SIP_PORT), ...options.caller });
    const callees = await Phone.open({ ...shared, ...at(network, 2, SIP_PORT), ...options.callee });
    try {
      const cluster = await startPods({
        callees: options.targets ?? [hostPort(callees.local)],
        network,
        pods: options.pods ?? 3,
        ...(options.program !== undefined && { program: options.program }),
        configure: (config, place) => {
          config['sip'] = QUICK_TIMERS;
          options.configure?.(config, place);
        },
      });
      return new Fleet(cluster, { callers, callees }, await LeakCheck.begin(cluster.pods));
    } catch (error) {
      await callers.close();
      await callees.close();
      throw error;
    }
  }

  get pods(): readonly StaticPod[] {
    return this.cluster.pods;
  }

  /** The pod with this index. */
  pod(index: number): StaticPod {
    const pod = this.pods[index];
    if (pod === undefined) throw new Error(`no pod ${String(index)}`);
    return pod;
  }

  /** Places calls through a pod and waits until they have been replicated. */
  async hold(count: number, pod: StaticPod, options: PlaceOptions = {}): Promise<HeldCall[]> {
    const callers = Array.from({ length: count }, () => this.ring(pod, options));
    const held = await Promise.all(callers.map((caller) => this.answered(caller, pod)));
    const passedOn = await this.#passedOn(held, pod);
    // Tests rely on where their calls are, so a call that a busy pod has passed on is replaced.
    for (const call of passedOn) {
      await hangUp(call, 'caller');
      held.splice(held.indexOf(call), 1, ...(await this.hold(1, pod, options)));
    }
    await untilReplicated(this.pods);
    return held;
  }

  /** The calls that are at another pod because this one was short of CPU time, and not because it is cordoned, for example. */
  async #passedOn(calls: readonly HeldCall[], pod: StaticPod): Promise<HeldCall[]> {
    const away = calls.filter((call) => (this.podShown(call, 'callee') ?? pod) !== pod);
    if (away.length === 0) return [];
    // A pod of the last release has no such metric.
    const total = await metricOf(pod, 'rehome_calls_passed_on_total').catch(() => 0);
    const before = this.#passedOnByPid.get(pod.pid) ?? 0;
    this.#passedOnByPid.set(pod.pid, total);
    return total > before ? away : [];
  }

  /** Places a call through a pod without waiting for an answer. */
  ring(pod: StaticPod, options: PlaceOptions = {}): PhoneCall {
    this.#placed += 1;
    return this.callers.place(pod.place.public, `call-${String(this.#placed)}`, options);
  }

  /** Waits until both ends of a call are up. */
  async answered(caller: PhoneCall, pod: StaticPod): Promise<HeldCall> {
    const status = await caller.established;
    if (status !== 200) throw new Error(`${caller.name} got ${String(status)}`);
    await until(() => this.callees.named(caller.name)?.state === 'answered', ANSWERED_WITHIN_MS, caller.name);
    const callee = this.callees.named(caller.name);
    if (callee === undefined) throw new Error(`${caller.name} has no callee`);
    return { caller, callee, pod };
  }

  /** Waits until an end of a call has moved to another pod, and returns that pod. */
  async rehomed(call: HeldCall, end: End): Promise<StaticPod> {
    const ledger = call[end].ledger;
    await until(
      () => this.podShown(call, end) !== call.pod && isAcknowledged(call[end]),
      REHOMED_WITHIN_MS,
      `a re-INVITE to the ${end} of ${call.caller.name} (errors: ${ledger.errors.join(', ') || 'none'})`,
    );
    const pod = this.podShown(call, end);
    if (pod === undefined) throw new Error(`${call[end].farContact} is not a pod`);
    return pod;
  }

  /** Waits until both ends of every call have moved to the same new pod. */
  async allRehomed(calls: readonly HeldCall[]): Promise<void> {
    for (const call of calls) {
      const pods = await Promise.all(ENDS.map((end) => this.rehomed(call, end)));
      if (pods[0] !== pods[1]) throw new Error(`the ends of ${call.caller.name} are at two pods`);
    }
  }

  /** The pod that an end of a call sends to. */
  podShown(call: HeldCall, end: End): StaticPod | undefined {
    const contact = call[end].farContact;
    const side = end === 'caller' ? 'public' : 'internal';
    return this.pods.find((pod) => hostPort(pod.place[side]) === contact);
  }

  /** host:port of a pod towards that end. */
  contactOf(pod: StaticPod, end: End): string {
    return hostPort(end === 'caller' ? pod.place.public : pod.place.internal);
  }

  async stop(): Promise<void> {
    await this.cluster.stop();
    await this.callers.close();
    await this.callees.close();
  }
}

/** Whether the last INVITE that an end received has been acknowledged; true without one. */
function isAcknowledged(end: PhoneCall): boolean {
  const received = end.ledger.entries.filter((entry) => entry.way === 'received' && entry.status === 0);
  const last = received.findLast((entry) => entry.method === 'INVITE');
  return last === undefined || received.some((entry) => entry.method === 'ACK' && entry.cseq === last.cseq);
}

/** Faults of the latest re-INVITE to an end and of its ACK, by the checklist. */
export function rehomeFaults(fleet: Fleet, call: HeldCall, end: End): string[] {
  const { entries } = call[end].ledger;
  const at = entries.findLastIndex(
    (entry) => entry.way === 'received' && entry.method === 'INVITE' && entry.status === 0 && !entry.repeat,
  );
  const pod = fleet.podShown(call, end);
  const reinvite = entries[at];
  if (reinvite === undefined || pod === undefined) return ['no re-INVITE'];
  const leg: KnownLeg = knownLeg(entries.slice(0, at));
  // A next owner also repeats the ACKs of INVITEs that the endpoint has accepted before.
  const accepted = entries
    .slice(0, at)
    .filter((entry) => entry.way === 'sent' && entry.method === 'INVITE' && entry.status === 200)
    .map((entry) => entry.cseq);
  const ack = entries
    .slice(at)
    .find((entry) => entry.way === 'received' && entry.method === 'ACK' && !accepted.includes(entry.cseq));
  const where = fleet.contactOf(pod, end);
  const faults = reinviteFaults(reinvite.text, leg, where);
  const named = ack === undefined ? ['no ACK'] : ackFaults(ack.text, leg, reinvite.text);
  return [...faults, ...named].map((fault) => `${call.caller.name}, ${end}: ${fault}`);
}

/** Sends a request in a call from one end through any pod, regardless of the Contact. */
export async function requestThrough(call: HeldCall, end: End, pod: StaticPod): Promise<number> {
  const phone = call[end];
  const shown = phone.dialog.remoteTarget;
  const side = end === 'caller' ? pod.place.public : pod.place.internal;
  phone.dialog.remoteTarget = shown.replace(/@[^;>]+/, `@${hostPort(side)}`);
  const outcome = phone.request('INFO');
  phone.dialog.remoteTarget = shown;
  return (await outcome).status;
}

/** The other end. */
export function otherEnd(end: End): End {
  return end === 'caller' ? 'callee' : 'caller';
}

/** Hangs up from one end and waits until the other one has got the BYE; throws if it does not. */
export async function hangUp(call: HeldCall, end: End): Promise<void> {
  const outcome = await call[end].bye();
  if (outcome.status !== 200) throw new Error(`BYE from the ${end} got ${String(outcome.status)}`);
  const other = call[otherEnd(end)];
  await until(() => other.state === 'ended', ANSWERED_WITHIN_MS, `the BYE of ${call.caller.name} to arrive`);
}

/** Holds and resumes a call from one end; throws unless the other end sees both. */
export async function holdAndResume(call: HeldCall, end: End): Promise<void> {
  const other = call[otherEnd(end)];
  const held = await call[end].hold();
  const heard = other.sdp.current().includes('a=recvonly');
  const resumed = await call[end].resume();
  const talking = other.sdp.current().includes('a=sendrecv');
  if (held.status !== 200 || resumed.status !== 200 || !heard || !talking)
    throw new Error(`hold ${String(held.status)}, resume ${String(resumed.status)} of ${call.caller.name}`);
}

/**
 * Starts pods of which the first one owns a shard, since most tests kill it. On a busy machine it may start seconds after the others, which
 * have taken all shards by then.
 */
async function startPods(options: StaticClusterOptions): Promise<StaticCluster> {
  for (let start = 1; ; start++) {
    const cluster = await StaticCluster.start(options);
    if (start === STARTS || (await hasShard(cluster.pods[0]))) return cluster;
    await cluster.stop();
  }
}

async function hasShard(pod: StaticPod | undefined): Promise<boolean> {
  let shards: PodStatus['shards'] = [];
  const isPlaced = async (): Promise<boolean> => {
    shards = (await pod?.status())?.shards ?? [];
    return shards.every(({ owner }) => owner !== '');
  };
  await until(isPlaced, PLACED_WITHIN_MS, 'all shards to have owners');
  return shards.some(({ role }) => role === 'owner');
}
