import { readFileSync } from 'node:fs';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';
import type { CdrSummary, Violation } from '../sim/calls/judge.ts';
import { CpuLimit } from './cpu-limit.ts';
import { testNetwork } from './network.ts';
import { metricOf } from './pod-metrics.ts';
import { UdpPeople } from './udp-people.ts';

/** Endpoints give up on a transaction after 32 s, and may then begin another one. */
const END_WITHIN_MS = 100_000;
const POLL_MS = 500;
/** Time in which a second CDR, or a late request, would show. */
const SETTLE_MS = 6_000;

/** The fields of a CDR that follow its ladder. */
const SHOWN_FIELDS = [
  'cdr',
  'revision',
  'status',
  'cause',
  'rule',
  'endGuessed',
  'pods',
  'start',
  'answer',
  'lastAlive',
  'end',
];

/** A line of a ladder. */
interface Rung {
  readonly atMs: number;
  readonly text: string;
}

/** Three pods with default settings that are short of CPU, between the phones and the PBX of the call simulation. */
export class StallingFleet {
  readonly endpoints: UdpPeople;
  readonly cluster: StaticCluster;
  readonly #limits: ReadonlyMap<StaticPod, CpuLimit>;
  readonly #stalls: Rung[] = [];

  private constructor(endpoints: UdpPeople, cluster: StaticCluster) {
    this.endpoints = endpoints;
    this.cluster = cluster;
    this.#limits = new Map(cluster.pods.map((pod) => [pod, new CpuLimit(pod)]));
    this.#leadServiceTo(pick(cluster.pods));
  }

  /** `program`: what the pods run; `bin/rehome` by default. */
  static async start(program?: string): Promise<StallingFleet> {
    const network = await testNetwork();
    const endpoints = await UdpPeople.open(network);
    const match = { methods: ['INVITE', 'REGISTER'] };
    try {
      const cluster = await StaticCluster.start({
        network,
        callees: [endpoints.pbx],
        ...(program !== undefined && { program }),
        configure: (config) => {
          config['routes'] = [{ from: 'public', to: 'callees', via: 'internal', match }];
        },
      });
      return new StallingFleet(endpoints, cluster);
    } catch (error) {
      endpoints.close();
      throw error;
    }
  }

  /** The pod to which the Service leads. */
  get servicePod(): StaticPod {
    return this.#podAt(this.endpoints.servicePod);
  }

  /** Stops a pod for a while. If the Service leads to it, the Service changes its pod after `noticedMs`. */
  async stall(pod: StaticPod, forMs: number, noticedMs: number): Promise<void> {
    const atMs = performance.now();
    const leaveService = async (): Promise<void> => {
      await pause(noticedMs);
      if (this.servicePod === pod)
        this.#leadServiceTo(pick(this.cluster.pods.filter((each) => each !== pod)));
    };
    const [stoppedMs] = await Promise.all([
      found(this.#limits.get(pod), pod.name).stall(forMs),
      leaveService(),
    ]);
    this.#stalls.push(
      { atMs, text: `${pod.name} stops` },
      { atMs: atMs + stoppedMs, text: `${pod.name} goes on after ${stoppedMs.toFixed(0)} ms` },
    );
  }

  /** Makes all people hang up, and waits for that and for the CDRs. What is still missing after a long time is for the judge to name. */
  async endCalls(): Promise<void> {
    const { people } = this.endpoints;
    const deadlineMs = performance.now() + END_WITHIN_MS;
    const haveCdrs = (): boolean => {
      const written = new Set(this.cdrs().map(({ callId }) => callId));
      return people.calls.every(({ name }) => written.has(name));
    };
    people.areLeaving = true;
    do {
      while (!(people.areDone && haveCdrs()) && performance.now() < deadlineMs) await pause(POLL_MS);
      await pause(SETTLE_MS);
    } while (!people.areDone && performance.now() < deadlineMs);
  }

  cdrs(): CdrSummary[] {
    return this.#output()
      .filter((line) => line.startsWith('{"cdr":'))
      .map((line) => JSON.parse(line) as CdrSummary);
  }

  /** How often a pod has taken over a shard whose owner counted as dead. */
  takeovers(): number {
    return this.#output().filter((line) => /"took over shard".*"reason":"dead"/.test(line)).length;
  }

  /** Whether a pod has refused anything for overload. */
  async wasOverloaded(): Promise<boolean> {
    const counts = this.cluster.pods.map((pod) => metricOf(pod, 'rehome_drops_total', 'reason="overload"'));
    return (await Promise.all(counts)).some((count) => count > 0);
  }

  /** A violation, with the messages and CDRs of its call and the stalls during it. Times are milliseconds since the first message. */
  describe({ call, entry, rule, text }: Violation): string {
    const entries = this.endpoints.wire.filter(({ message }) => message.call === call);
    const [firstMs, lastMs] = [entries[0]?.atMs ?? 0, entries.at(-1)?.atMs ?? 0];
    const messages = entries.map((each): Rung => {
      const { atMs, endpoint, isSent, message, pod } = each;
      const way = `${endpoint === this.endpoints.pbx ? 'PBX  ' : 'phone'} ${isSent ? '>' : '<'} ${this.#podAt(pod).name}`;
      const ids = `branch ${message.branch.slice(-4)}, tags ${message.fromTag.slice(-4)} ${message.toTag.slice(-4)}`;
      return { atMs, text: `${way} ${String(message).padEnd(22)} ${ids}${each === entry ? ' <--' : ''}` };
    });
    const stalls = this.#stalls.filter(({ atMs }) => atMs > firstMs - SETTLE_MS && atMs < lastMs + SETTLE_MS);
    const ladder = [...messages, ...stalls]
      .sort((one, other) => one.atMs - other.atMs)
      .map((rung) => `${(rung.atMs - firstMs).toFixed(0).padStart(6)} ${rung.text}`);
    const cdrs = this.cdrs()
      .filter(({ callId }) => callId === call)
      .map((cdr) => JSON.stringify(cdr, SHOWN_FIELDS));
    return [`${call} breaks "${rule}": ${String(entry.message)} ${text}`, ...ladder, ...cdrs].join('\n');
  }

  async stop(): Promise<void> {
    for (const limit of this.#limits.values()) limit.lift();
    this.endpoints.close();
    await this.cluster.stop();
  }

  /** The complete lines that the pods have written. */
  #output(): string[] {
    return this.cluster.pods.flatMap(({ files }) => readFileSync(files.log, 'utf8').split('\n').slice(0, -1));
  }

  #leadServiceTo({ place }: StaticPod): void {
    this.endpoints.servicePod = hostPort(place.public);
  }

  #podAt(address: string): StaticPod {
    const pod = this.cluster.pods.find(({ place }) => address.startsWith(`${place.public.address}:`));
    return found(pod, `the pod at ${address}`);
  }
}

export function pick<T>(from: readonly T[]): T {
  return found(from[Math.floor(Math.random() * from.length)], 'something to pick');
}

function found<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new Error(`${what} is missing`);
  return value;
}
