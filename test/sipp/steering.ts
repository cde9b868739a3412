import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ControlReport, ControlState } from '../../src/schema/reports/control.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { ConfigDocument, PodPlace } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { KeyRing } from '../../src/mesh/node/key-ring.ts';
import { ControlClient } from '../../src/operator/links/control-client.ts';
import { OPERATOR_KEY_FILE, OPERATOR_SIGNING } from '../operator-key.ts';

/** Addresses of the control APIs of test pods. */
export const controlPort = 9091;
const KEY = { id: 'local', secret: Buffer.from('a-key-of-this-machine-only-32-bytes') };
const MOVED_WITHIN_MS = 60_000;

/** Adds a control API to the config of a static pod. */
export function withControl(config: ConfigDocument, place: PodPlace): void {
  const folder = String(config['dataDir']);
  const keyFile = join(folder, 'control-keys');
  mkdirSync(folder, { recursive: true });
  writeFileSync(keyFile, OPERATOR_KEY_FILE);
  config['control'] = { bind: `${place.http.address}:${String(controlPort)}`, keyFile };
}

/** The part of the desired state that is specific to one pod. */
export interface PodSpecificState {
  /** Shards to hand over, each with the pod that gets it. */
  handOver?: ReadonlyMap<string, string>;
  cordoned?: boolean;
  /** Addresses that its listeners advertise. */
  addresses?: NonNullable<ControlState['addresses']>;
}

/** Name and addresses of a pod. */
export type Steered = Pick<StaticPod, 'name' | 'place'>;

/** A minimal operator for static clusters: sends pods their desired state and reads their reports. */
export class Steering {
  /** The desired state that all pods get. */
  shared: Pick<
    ControlState,
    'roster' | 'peers' | 'shards' | 'siteList' | 'routes' | 'targets' | 'rehoming' | 'callMove' | 'capture'
  >;
  readonly #pods: readonly Steered[];
  readonly #clients = new Map<string, ControlClient>();
  readonly #addresses = new Map<string, PodSpecificState['addresses']>();
  #revision = 0;

  /** `target` is host:port of the callees. */
  constructor(pods: readonly Steered[], shards: ControlState['shards'], target: string) {
    this.#pods = pods;
    const members = pods.map(({ name, place }) => ({
      pod: name,
      role: 'proxy' as const,
      mesh: hostPort(place.mesh),
    }));
    const [address = '', port = ''] = target.split(':');
    this.shared = {
      roster: { number: 1, resets: 0, members, floor: {} },
      peers: members.map((member) => ({ ...member, node: member.pod, zone: '' })),
      shards,
      routes: [{ from: 'public', to: 'callees', via: 'internal' }],
      targets: [{ name: 'callees', addresses: [{ address, port: Number(port), transport: 'UDP' }] }],
      rehoming: {
        method: 'Reinvite',
        body: 'Outbound',
        legsPerSecond: 4000,
        perPeer: { legsPerSecond: 1000, maxInFlight: 200 },
      },
    };
    const identity = { ring: new KeyRing([KEY]), signing: OPERATOR_SIGNING };
    for (const { name, place } of pods)
      this.#clients.set(name, new ControlClient(name, { ...place.http, port: controlPort }, identity));
  }

  /** Sends a pod its desired state. */
  async tell(
    pod: Steered,
    {
      handOver = new Map(),
      cordoned = false,
      addresses = this.#addresses.get(pod.name) ?? {},
    }: PodSpecificState = {},
  ): Promise<ControlReport> {
    this.#addresses.set(pod.name, addresses);
    const moves = [...handOver].map(([shard, to]): ControlState['handOver'][number] => ({
      shard,
      to,
      cause: 'ByHand',
      reason: 'a test wants it',
    }));
    this.#revision += 1;
    return this.client(pod).putState({
      term: 1,
      revision: this.#revision,
      ...this.shared,
      handOver: moves,
      cordoned,
      addresses,
      cordonReason: cordoned ? 'a test wants it' : '',
    });
  }

  async report(pod: Steered): Promise<ControlReport> {
    return this.client(pod).report('', 0);
  }

  /** The report of a pod, which may not be listening yet. */
  async firstReport(pod: Steered, withinMs: number): Promise<ControlReport> {
    let report: ControlReport | undefined;
    await until(
      async () => {
        report = await this.report(pod).catch(() => undefined);
        return report !== undefined;
      },
      withinMs,
      `${pod.name} to listen`,
    );
    if (report === undefined) throw new Error(`no report of ${pod.name}`);
    return report;
  }

  /** The shards that a pod owns and may act for. */
  async owned(pod: Steered): Promise<string[]> {
    const { status } = await this.report(pod);
    return status.shards
      .filter((shard) => shard.owner === pod.name && shard.acting)
      .map(({ shard }) => shard);
  }

  /** Moves shards to another pod and waits until it owns them; all shards of the first pod by default. */
  async move(from: Steered, to: Steered, shards?: readonly string[]): Promise<void> {
    const moved = shards ?? (await this.owned(from));
    await this.tell(from, { handOver: new Map(moved.map((shard) => [shard, to.name])) });
    await until(
      async () => {
        const owned = await this.owned(to);
        return moved.every((shard) => owned.includes(shard));
      },
      MOVED_WITHIN_MS,
      `${moved.join(', ')} to be at ${to.name}`,
    );
  }

  /** Waits until every shard has an owner, and moves those of other pods to this one. */
  async gather(to: Steered): Promise<void> {
    const others = this.#pods.filter((pod) => pod !== to);
    const isGathered = async (): Promise<boolean> => {
      for (const from of others) {
        if ((await this.owned(from)).length === 0) continue;
        await this.move(from, to);
        await this.tell(from);
      }
      return (await this.owned(to)).length === this.shared.shards.length;
    };
    await until(isGathered, MOVED_WITHIN_MS, `all shards to be at ${to.name}`);
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  /** The link to the control API of a pod. */
  client(pod: Steered): ControlClient {
    const client = this.#clients.get(pod.name);
    if (client === undefined) throw new Error(`no pod ${pod.name}`);
    return client;
  }
}
