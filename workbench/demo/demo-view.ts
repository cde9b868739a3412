import { isDeepStrictEqual } from 'node:util';
import type { DialogShard } from '../../src/schema/resources/dialog-shard.ts';
import type { Pod } from '../../src/kube/objects.ts';
import type { SocketAddress } from '../phones/phone-address.ts';
import { pause, until } from '../until.ts';

/** Source of the objects of a cluster. */
export interface ViewSource {
  /** Pods of the SipCluster, sorted by name. */
  pods(): Promise<Pod[]>;
  shards(): Promise<DialogShard[]>;
}

/** Pods and shards of a cluster at one moment. */
export interface DemoView {
  pods: Pod[];
  shards: DialogShard[];
}

/** A cluster counts as settled when nothing has changed for this long. */
const STILL_MS = 1500;
const POLL_MS = 300;

/** Reads pods and shards once. */
export async function look(cluster: ViewSource): Promise<DemoView> {
  const [pods, shards] = await Promise.all([cluster.pods(), cluster.shards()]);
  return { pods, shards };
}

/** Waits until `replicas` pods are ready and own all shards, and no shard moves any more. */
export async function untilSettled(
  cluster: ViewSource,
  replicas: number,
  timeoutMs: number,
): Promise<DemoView> {
  let view = await look(cluster);
  let stillSince = performance.now();
  await until(
    async () => {
      await pause(POLL_MS);
      const newer = await look(cluster);
      const isStill = isDeepStrictEqual(ownersOf(newer), ownersOf(view)) && isWhole(newer, replicas);
      if (!isStill) stillSince = performance.now();
      view = newer;
      return isStill && performance.now() - stillSince > STILL_MS;
    },
    timeoutMs,
    `${replicas} pods to be ready and to own shards`,
  ).catch((error: unknown) => {
    throw new Error(`${String(error)}: ${summary(view)}`, { cause: error });
  });
  return view;
}

/** Pods that are not being deleted. */
export function stayingPods({ pods }: DemoView): Pod[] {
  return pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

/** Shards that a pod owns. */
export function ownedBy({ shards }: DemoView, pod: string): DialogShard[] {
  return shards.filter(({ status }) => status?.owner === pod);
}

/** Address of a port of a pod. Throws if the pod has no IP address yet. */
export function podAt(pod: Pod, port: number): SocketAddress {
  const address = pod.status?.podIP;
  if (address === undefined) throw new Error(`${pod.metadata.name} has no address`);
  return { address, port };
}

/** Whether the Ready condition of a pod is True. */
export function isReady({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true;
}

/** Whether there are exactly `replicas` pods, all ready, with their copies and owners of shards, and they own every shard. */
export function isWhole(view: DemoView, replicas: number): boolean {
  const pods = stayingPods(view);
  return (
    pods.length === replicas &&
    pods.every((pod) => isReady(pod) && ownedBy(view, pod.metadata.name).length > 0) &&
    pods.every((pod) => hasCopies(view, pod.metadata.name)) &&
    view.shards.every(
      ({ status }) =>
        status?.phase === 'Active' && pods.some(({ metadata }) => metadata.name === status.owner),
    )
  );
}

function hasCopies({ shards }: DemoView, pod: string): boolean {
  return shards.every(({ status }) => !status?.standbys.includes(pod) || status.standbysInSync.includes(pod));
}

function ownersOf({ shards }: DemoView): [string, string, number][] {
  return shards.map(({ metadata, status }) => [metadata.name, status?.owner ?? '', status?.epoch ?? 0]);
}

function summary(view: DemoView): string {
  const pods = view.pods.map((pod) => `${pod.metadata.name}${isReady(pod) ? '' : ' (not ready)'}`);
  const shards = view.shards.map(
    ({ metadata, status }) => `${metadata.name} ${status?.phase ?? 'new'} ${status?.owner ?? ''}`,
  );
  return [...pods, ...shards].join(', ');
}
