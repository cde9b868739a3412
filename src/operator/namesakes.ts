import { LABELS } from '../schema/resources/annotations.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import { ignoring, type KubeApi } from '../kube/api.ts';
import type { Step } from '../reconcile/step.ts';
import type { ClusterObjects } from './observe.ts';
import type { OwnWrites } from './own-writes.ts';
import { kindNamed } from './steps/objects.ts';
import type { FailedStep } from './steps/perform.ts';
import { trimNamesake } from './trimmed-objects.ts';

/** How often the operator checks whether a namesake still exists. */
const CHECK_INTERVAL_MS = 5000;

/** The result of looking up the names of new objects. */
export interface NameCheck {
  /** Set if an object was found that the plan did not know, so that the plan must not be performed. */
  isOutdated: boolean;
  /** The steps that must not be performed, because a name may be taken. */
  failed: FailedStep[];
}

/**
 * Tracks namesakes: objects that have a name which the operator wants for a cluster, but lack the cluster's label, and
 * so are not in the caches. A name is looked up before an object is created, because server-side apply would take over
 * an existing one.
 */
export class Namesakes {
  readonly #api: KubeApi;
  readonly #writes: Pick<OwnWrites, 'record'>;
  /** By kind and name, such as `Service edge`. */
  readonly #found = new Map<string, KubeObject>();
  #checkedAtMs = -Infinity;

  constructor(api: KubeApi, writes: Pick<OwnWrites, 'record'>) {
    this.#api = api;
    this.#writes = writes;
  }

  /** Adds the known namesakes to the objects from the caches. */
  addTo(cached: ClusterObjects): ClusterObjects {
    for (const key of namesIn(cached)) this.#found.delete(key);
    const found = [...this.#found.values()];
    const pods = found.filter(({ kind }) => kind === 'Pod').map(({ metadata }) => metadata.name);
    return {
      ...cached,
      takenNames: [...(cached.takenNames ?? []), ...pods],
      objects: [...(cached.objects ?? []), ...found.filter(({ kind }) => kind !== 'Pod')],
    };
  }

  /** Looks up the objects that the steps would create. `known` is the result of `addTo`. */
  async check(steps: readonly Step[], known: ClusterObjects): Promise<NameCheck> {
    const names = namesIn(known);
    const result: NameCheck = { isOutdated: false, failed: [] };
    await Promise.all(
      steps.map(async (step) => {
        if (step.type !== 'applyObject' && step.type !== 'createPod') return;
        if (names.has(keyOf(step.object))) return;
        try {
          if (await this.#lookUp(step.object)) result.isOutdated = true;
        } catch (error) {
          result.failed.push({ step, error });
        }
      }),
    );
    return { ...result, failed: withDependants(result.failed, steps) };
  }

  /** Checks the known namesakes if that is due. Resolves to the time of the next plan, in milliseconds since 1970. */
  async refresh(nowMs: number): Promise<number> {
    const { size } = this.#found;
    if (size === 0) return Infinity;
    if (Math.abs(nowMs - this.#checkedAtMs) >= CHECK_INTERVAL_MS) {
      this.#checkedAtMs = nowMs;
      // A namesake that cannot be read is taken to exist.
      await Promise.allSettled([...this.#found.values()].map((object) => this.#lookUp(object)));
    }
    return this.#found.size < size ? nowMs : this.#checkedAtMs + CHECK_INTERVAL_MS;
  }

  /** Resolves to whether an object with this kind and name exists. */
  async #lookUp(wanted: KubeObject): Promise<boolean> {
    const kind = kindNamed(wanted.kind);
    const { namespace = '', name } = wanted.metadata;
    const live = await this.#api.get(kind, { namespace, name }).catch(ignoring('NotFound'));
    this.#found.delete(keyOf(wanted));
    if (live === undefined) return false;
    // With the label, the object is on its way into the cache, and the next plan waits for it.
    if (live.metadata.labels?.[LABELS.cluster.key] !== undefined) this.#writes.record(kind, live);
    else this.#found.set(keyOf(wanted), trimNamesake(live));
    return true;
  }
}

/**
 * If the lookup of the ConfigMap failed, the creation of pods fails too: they would mount a ConfigMap whose owner is
 * unknown.
 */
function withDependants(failed: FailedStep[], steps: readonly Step[]): FailedStep[] {
  const config = failed.find(({ step }) => step.type === 'applyObject' && step.object.kind === 'ConfigMap');
  if (config === undefined) return failed;
  const pods = steps.filter(
    (step) => step.type === 'createPod' && !failed.some((each) => each.step === step),
  );
  return [...failed, ...pods.map((step) => ({ step, error: config.error }))];
}

function namesIn({ objects = [], pods, takenNames = [] }: ClusterObjects): Set<string> {
  return new Set([...[...objects, ...pods].map(keyOf), ...takenNames.map((name) => `Pod ${name}`)]);
}

function keyOf({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.name}`;
}
