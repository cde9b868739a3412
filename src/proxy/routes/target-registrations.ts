import { shardHash } from '../../dialog/token.ts';
import type { TargetRegistrationStatus } from '../../schema/pod-report.ts';
import type { ProxyConfig, TargetConfig } from '../../schema/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { ShardTable } from '../cluster/placement.ts';
import { TargetRegistration, type RegisteringTarget, type RegistrationParts } from './target-registration.ts';

/** Dependencies of `TargetRegistrations`. */
export interface TargetRegistrationParts extends RegistrationParts {
  readonly config: Pick<ProxyConfig, 'targets'>;
  readonly mesh: MeshView;
  readonly shards: ShardTable;
  /** The pod's report may have changed. */
  readonly touchReport: () => void;
}

/** Registers at the targets that want it. Each one has a shard, whose owner registers there. */
export class TargetRegistrations {
  readonly #runtime: Runtime;
  readonly #parts: TargetRegistrationParts;
  /** By the config of their target and its shard. */
  readonly #active = new Map<string, { target: string; registration: TargetRegistration }>();
  #targets: readonly RegisteringTarget[];
  #isStarted = false;

  constructor(runtime: Runtime, parts: TargetRegistrationParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#targets = parts.config.targets.filter(wantsRegister);
  }

  /** The listeners are open. */
  start(): void {
    this.#isStarted = true;
    this.update();
  }

  /** Replaces the targets. */
  replace(targets: readonly TargetConfig[]): void {
    this.#targets = targets.filter(wantsRegister);
    this.update();
  }

  /** The shards of this pod may have changed. */
  update(): void {
    const shards = this.#isStarted && this.#targets.length > 0 ? this.#parts.shards.all.sort() : [];
    const wanted = new Map(this.#targets.flatMap((target) => this.#owned(target, shards)));
    for (const [key, { registration }] of this.#active) {
      if (wanted.has(key)) continue;
      this.#active.delete(key);
      registration.stop();
    }
    for (const [key, { shard, target }] of wanted) {
      if (this.#active.has(key)) continue;
      const registration = new TargetRegistration(this.#runtime, this.#parts, target, {
        mayAct: () => this.#parts.mesh.mayAct(shard),
        changed: this.#parts.touchReport,
      });
      this.#active.set(key, { target: target.name, registration });
      registration.start();
    }
  }

  stop(): void {
    this.#isStarted = false;
    this.update();
  }

  get reports(): TargetRegistrationStatus[] {
    return [...this.#active.values()].map(({ registration: { isRegistered, why }, target }) => ({
      target,
      registered: isRegistered,
      why,
    }));
  }

  /** The target with its shard, if this pod owns that. */
  #owned(
    target: RegisteringTarget,
    shards: readonly string[],
  ): [string, { shard: string; target: RegisteringTarget }][] {
    const shard = shards[parseInt(shardHash(target.name), 16) % shards.length];
    if (shard === undefined || !this.#parts.mesh.isReady(shard)) return [];
    return [[JSON.stringify([shard, target]), { shard, target }]];
  }
}

function wantsRegister(target: TargetConfig): target is RegisteringTarget {
  return target.register !== undefined;
}
