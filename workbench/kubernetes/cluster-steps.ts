import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import { KubeError, type KubeApi, type ResourceKind } from '../../src/kube/api.ts';
import { NODES, PODS, SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import { parseManifest } from '../../src/kube/manifest.ts';
import type { Pod } from '../../src/kube/objects.ts';
import { pause, until } from '../until.ts';
import { applyObject } from './machine/apply.ts';
import { signalPod } from './machine/signal-pods.ts';

const NAMESPACE = 'default';
const GONE_WITHIN_MS = 120_000;
const EVICT_AGAIN_MS = 1_000;

interface DeleteOptions {
  isForced?: boolean;
  namespace?: string;
}

/** Steps that people take by commands, done by the API: the demo and the tests do not need kubectl. */
export class ClusterSteps {
  readonly #api: KubeApi;

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** `kubectl apply -f` of a string */
  async apply(text: string): Promise<void> {
    for (const object of parseManifest(text, 'manifest')) await applyObject(this.#api, object);
  }

  /** `kubectl scale sipcluster/NAME --replicas N` */
  async scale(name: string, replicas: number): Promise<void> {
    const patch = [{ op: 'replace', path: '/spec/replicas', value: replicas }] as const;
    await this.#api.patch(SIP_CLUSTERS, { namespace: NAMESPACE, name }, patch);
  }

  /** `kubectl annotate KIND NAME KEY=VALUE` */
  async annotate(kind: ResourceKind, name: string, annotations: Record<string, string>): Promise<void> {
    const ref = { namespace: NAMESPACE, name };
    const { metadata } = await this.#api.get(kind, ref);
    const value = { ...metadata.annotations, ...annotations };
    await this.#api.patch(kind, ref, [{ op: 'add', path: '/metadata/annotations', value }]);
  }

  /** `kubectl cordon NODE` */
  async cordonNode(name: string): Promise<void> {
    await this.#setUnschedulable(name, true);
  }

  /** `kubectl uncordon NODE` */
  async uncordonNode(name: string): Promise<void> {
    await this.#setUnschedulable(name, false);
  }

  /** `kubectl drain NODE`: resolves when its pods are gone. */
  async drainNode(name: string): Promise<void> {
    await this.cordonNode(name);
    const { items } = await this.#api.list(PODS, {});
    await Promise.all(items.filter(({ spec }) => spec.nodeName === name).map((pod) => this.#evict(pod)));
  }

  /** `kubectl delete pod NAME... -n NAMESPACE`: resolves when they are gone. With `isForced` they are killed at once. */
  async deletePods(
    names: readonly string[],
    { isForced = false, namespace = NAMESPACE }: DeleteOptions = {},
  ): Promise<void> {
    const grace = isForced ? { gracePeriodSeconds: 0 } : {};
    const refs = names.map((name) => ({ namespace, name }));
    const pods = await Promise.all(refs.map((ref) => this.#api.get(PODS, ref)));
    await Promise.all(refs.map((ref) => this.#api.delete(PODS, ref, grace)));
    await Promise.all(pods.map((pod) => this.#gone(pod)));
  }

  /** `rehome kill POD` */
  async kill(name: string): Promise<void> {
    await signalPod(this.#api, { namespace: NAMESPACE, name }, 'SIGKILL');
  }

  async #setUnschedulable(name: string, value: boolean): Promise<void> {
    const patch = [{ op: 'add', path: '/spec/unschedulable', value }] as const;
    await this.#api.patch(NODES, { namespace: '', name }, patch);
  }

  async #evict(pod: Pod): Promise<void> {
    const { namespace = '', name } = pod.metadata;
    for (;;) {
      try {
        await this.#api.evict({ namespace, name });
        break;
      } catch (error) {
        // A PodDisruptionBudget forbids it until the calls of the pod are elsewhere.
        if (!(error instanceof KubeError) || error.reason !== 'TooManyRequests') throw error;
        await pause(EVICT_AGAIN_MS);
      }
    }
    await this.#gone(pod);
  }

  async #gone({ metadata }: KubeObject): Promise<void> {
    const { namespace = '', name, uid } = metadata;
    const isGone = async (): Promise<boolean> => {
      const { items } = await this.#api.list(PODS, { namespace });
      return !items.some((pod) => pod.metadata.name === name && pod.metadata.uid === uid);
    };
    await until(isGone, GONE_WITHIN_MS, `pod ${name} to be gone`);
  }
}
