import type { StateForPod } from '../../reconcile/digest.ts';
import type { AddressAndPort } from '../../schema/base/address.ts';
import { formatHostPort } from '../../common/host-port.ts';
import { memberId } from '../../schema/base/member-id.ts';
import { CONTROL_PORT, PORT_NAMES } from '../../schema/resources/pod-ports.ts';
import { containerPort, type Pod } from '../../kube/objects.ts';
import { KeyRing } from '../../mesh/node/key-ring.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import { ControlClient, type ControlIdentity } from './control-client.ts';
import { PodLink, type LinkView, type PodLinkParts } from './pod-link.ts';

/** A pod with an address. */
export interface LinkedPod {
  uid: string;
  name: string;
  control: AddressAndPort;
  /** Its condition Ready. */
  isReady?: boolean;
}

/** The pods that run and have an address. */
export function linkedPods(pods: readonly Pod[]): LinkedPod[] {
  return pods.flatMap((pod) => {
    const { metadata, status } = pod;
    const address = status?.podIP ?? '';
    if (address === '' || status?.phase !== 'Running') return [];
    const port = containerPort(pod, PORT_NAMES.control, CONTROL_PORT);
    const isReady =
      status.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') === true;
    return [{ uid: metadata.uid ?? '', name: metadata.name, control: { address, port }, isReady }];
  });
}

/** What all links of a cluster share. */
export type PodLinksParts = Omit<PodLinkParts, 'pod' | 'client'> & Pick<ControlIdentity, 'signing'>;

interface Entry {
  link: PodLink;
  client: ControlClient;
  address: string;
}

/** The links to the pods of a cluster, by uid. */
export class PodLinks {
  readonly #parts: PodLinksParts;
  readonly #entries = new Map<string, Entry>();
  /** The mesh keys, which all links share. Existing connections survive a change of keys. */
  #ring: KeyRing | undefined;
  #ready: readonly LinkedPod[] = [];

  constructor(parts: PodLinksParts) {
    this.#parts = parts;
  }

  /** Opens and closes links so that there is one for each of these pods; without keys there are none. */
  setPods(pods: readonly LinkedPod[], keys: readonly MeshKey[]): void {
    this.#ready = pods.filter(({ isReady }) => isReady);
    const desired = new Map(keys.length === 0 ? [] : pods.map((pod) => [pod.uid, pod]));
    const ring = keys.length === 0 ? undefined : this.#ringOf(keys);
    for (const [uid, { link, address }] of this.#entries) {
      const pod = desired.get(uid);
      if (pod !== undefined && formatHostPort(pod.control.address, pod.control.port) === address) continue;
      link.stop();
      this.#entries.delete(uid);
    }
    if (ring === undefined) return;
    for (const pod of desired.values()) if (!this.#entries.has(pod.uid)) this.#open(pod, ring);
  }

  /** What is known about a pod; undefined if there is no link. */
  view(uid: string): LinkView | undefined {
    return this.#entries.get(uid)?.link.view;
  }

  /** The client of a pod; undefined if there is no link. */
  clientOf(uid: string): ControlClient | undefined {
    return this.#entries.get(uid)?.client;
  }

  /** Sends the desired state to a pod, if there is a link. */
  setState(uid: string, state: StateForPod): void {
    this.#entries.get(uid)?.link.setState(state);
  }

  /** Whether every pod has been contacted. */
  get areTried(): boolean {
    return [...this.#entries.values()].every(({ link }) => link.isTried);
  }

  /** Number of pods that answer, and of those that do not. */
  count(): { reached: number; silent: number } {
    const views = [...this.#entries.values()].map(({ link }) => link.view);
    const silent = views.filter(({ unreachableSinceMs }) => unreachableSinceMs !== undefined).length;
    return { reached: views.length - silent, silent };
  }

  /** Number of ready pods that have not answered since this time, in milliseconds since 1970. */
  silentSince(sinceMs: number): number {
    return this.#ready.filter(({ uid }) => (this.view(uid)?.unreachableSinceMs ?? Infinity) <= sinceMs)
      .length;
  }

  /** Asks the ready pods for a report. Resolves to the number of those that do not answer. */
  async tryReady(): Promise<number> {
    const reports = await Promise.allSettled(
      this.#ready.flatMap(({ uid }) => this.clientOf(uid)?.report('', 0) ?? []),
    );
    return reports.filter(({ status }) => status === 'rejected').length;
  }

  stop(): void {
    this.setPods([], []);
  }

  #ringOf(keys: readonly MeshKey[]): KeyRing {
    const ring = KeyRing.of(keys);
    this.#ring?.replaceBy(ring);
    return (this.#ring ??= ring);
  }

  #open({ uid, name, control }: LinkedPod, ring: KeyRing): void {
    const { signing } = this.#parts;
    const client = new ControlClient(memberId(name, uid), control, { ring, signing });
    const link = new PodLink({ ...this.#parts, pod: name, client });
    this.#entries.set(uid, { link, client, address: formatHostPort(control.address, control.port) });
    link.start();
  }
}
