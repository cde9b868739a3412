import { createHash } from 'node:crypto';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { DEPLOYMENTS, type Deployment } from '../api/client-kinds.ts';
import { pause } from '../../until.ts';
import { follow } from './follow.ts';

const RETRY_MS = 1_000;
const HASH_LABEL = 'pod-template-hash';
const HASH_DIGITS = 10;

/** Keeps the pods of Deployments, without ReplicaSets: those of an older template go when all new ones are ready. */
export class DeploymentController {
  readonly #api: KubeApi;
  /** Number of the next pod, by uid of the Deployment. */
  readonly #next = new Map<string, number>();
  #isDue = false;
  #isWorking = false;

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** Works until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const wake = (): void => {
      if (!signal.aborted) this.#wake();
    };
    await Promise.all([
      follow(this.#api, DEPLOYMENTS, { signal, persists: true }, wake),
      follow(this.#api, PODS, { signal, persists: true }, wake),
    ]);
  }

  #wake(): void {
    this.#isDue = true;
    if (!this.#isWorking) void this.#work();
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#isDue) {
      this.#isDue = false;
      try {
        const { items } = await this.#api.list(DEPLOYMENTS, {});
        for (const deployment of items) await this.#reconcile(deployment);
      } catch (error) {
        if (!(error instanceof KubeError)) throw error;
        this.#isDue = true;
        await pause(RETRY_MS);
      }
    }
    this.#isWorking = false;
  }

  async #reconcile(deployment: Deployment): Promise<void> {
    const { metadata, spec } = deployment;
    const { replicas = 1 } = spec;
    const { namespace = '', uid } = metadata;
    const { items } = await this.#api.list(PODS, { namespace });
    const own = items.filter((pod) => isOwned(pod, uid) && pod.metadata.deletionTimestamp === undefined);
    const ended = own.filter(hasEnded);
    const living = own.filter((pod) => !hasEnded(pod));
    const hash = templateHash(deployment);
    const isNew = ({ metadata: { labels } }: Pod): boolean => labels?.[HASH_LABEL] === hash;
    const fresh = living.filter(isNew);
    const old = living.filter((pod) => !isNew(pod));
    for (let missing = replicas - fresh.length; missing > 0; missing--) await this.#create(deployment, hash);
    const isRolledOut = fresh.filter(isReady).length >= replicas;
    for (const pod of [...ended, ...fresh.slice(replicas), ...(isRolledOut ? old : [])])
      await this.#api.delete(PODS, { namespace, name: pod.metadata.name });
    const ready = living.filter(isReady).length;
    const status: Deployment['status'] = {
      observedGeneration: metadata.generation ?? 1,
      replicas: living.length,
      updatedReplicas: fresh.length,
      readyReplicas: ready,
      availableReplicas: ready,
      unavailableReplicas: Math.max(0, replicas - ready),
    };
    const patch = [{ op: 'add', path: '/status', value: status }] as const;
    await this.#api.patch(DEPLOYMENTS, { namespace, name: metadata.name }, patch, { subresource: 'status' });
  }

  async #create({ metadata, spec }: Deployment, hash: string): Promise<void> {
    const { name, namespace, uid = '' } = metadata;
    const serial = this.#next.get(uid) ?? 0;
    this.#next.set(uid, serial + 1);
    const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
    const { metadata: { labels, annotations = {} } = {}, spec: podSpec = { containers: [] } } = spec.template;
    await this.#api.create(PODS, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: `${name}-${serial}`,
        ...(namespace !== undefined && { namespace }),
        annotations,
        labels: { ...labels, [HASH_LABEL]: hash },
        ownerReferences: [owner],
      },
      spec: podSpec,
    });
  }
}

function isOwned({ metadata }: Pod, uid: string | undefined): boolean {
  return metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;
}

function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

function isReady({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true;
}

function templateHash({ spec }: Deployment): string {
  return createHash('sha256').update(JSON.stringify(spec.template)).digest('hex').slice(0, HASH_DIGITS);
}
