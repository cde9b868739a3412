import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from './mesh-view.ts';
import type { Ways } from './ways.ts';

/** How long after a site is heard again the postponed actions begin, in ms: its streams may not be open before. */
const SETTLE_MS = 1_000;
const STEP_MS = 20;
const ACTIONS_PER_STEP = 20;
/** Beyond this number of postponed actions for a site, the oldest is dropped. */
const MAX_POSTPONED = 20_000;

/** Dependencies of `OtherSites`. */
export interface OtherSiteParts {
  readonly mesh: Pick<MeshView, 'onAlive'>;
  readonly ways: Ways;
}

/** What has to wait until a site is heard again (protocol §11). */
export class OtherSites {
  readonly #parts: OtherSiteParts;
  readonly #postponed = new Map<string, Set<() => void>>();
  readonly #steps: RepeatedTask;

  constructor(runtime: Runtime, parts: OtherSiteParts) {
    this.#parts = parts;
    this.#steps = new RepeatedTask(runtime.wheel, STEP_MS, () => this.#step());
    parts.mesh.onAlive(() => {
      if (this.#postponed.size > 0) runtime.wheel.set(SETTLE_MS, this.#steps.wake.bind(this.#steps));
    });
  }

  isSilent(site: string): boolean {
    return this.#parts.ways.isCutOff({ site });
  }

  /** Calls `action` when a silent site is heard again, at a pace that its pods can follow. */
  whenHeard(site: string, action: () => void): void {
    const actions = this.#postponed.get(site) ?? new Set();
    this.#postponed.set(site, actions.add(action));
    const [oldest] = actions;
    if (oldest && actions.size > MAX_POSTPONED) actions.delete(oldest);
  }

  /** Returns whether more actions are due. */
  #step(): boolean {
    const heard = [...this.#postponed].filter(([site]) => !this.isSilent(site));
    for (const [site, actions] of heard) {
      let left = ACTIONS_PER_STEP;
      for (const action of actions) {
        if (left-- === 0) break;
        actions.delete(action);
        action();
      }
      if (actions.size === 0) this.#postponed.delete(site);
    }
    return heard.length > 0;
  }
}
