import { STREAK } from '../../../policy/reach/comparison.ts';
import { mayBeRefusal, REACHED, SILENT } from '../../../policy/reach/entry.ts';
import { shownUrl, type HookSettings } from '../../../schema/config/proxy-config.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { ReachRow, ReachTable } from '../../cluster/reach/reach-table.ts';
import type { Outcome } from '../../routing/targets/probe-request.ts';
import type { PathComparisons } from '../../routing/paths/path-comparisons.ts';
import type { PathTests } from '../../routing/paths/path-tests.ts';
import type { HookClient } from './hook-client.ts';
import type { ServiceReply } from './hook-gate.ts';

/** A path test sends no request, so it reports the HTTP status of the last real questions for this long, in ms. */
const STATUS_MS = 240_000;
const OK = 200;

interface WatchedHook {
  readonly row: ReachRow;
  settings: HookSettings;
  /** Questions in a row that have got 401, 403 or 407. A single one may concern only its call. */
  refusals: number;
  answeredMs: number;
  status: number;
}

export interface HookReachParts {
  readonly comparisons: PathComparisons;
  readonly live: LiveConfig;
  readonly monotonicMs: () => number;
  readonly reach: ReachTable;
  readonly pathTests: PathTests;
}

/** Writes the results of the questions to hooks into the table of which pod reaches what. */
export class HookReach {
  readonly #parts: HookReachParts;
  readonly #client: HookClient;
  readonly #hooks = new Map<string, WatchedHook>();

  constructor(parts: HookReachParts, client: HookClient) {
    this.#parts = parts;
    this.#client = client;
    parts.pathTests.tryHook = this.#try.bind(this);
    parts.live.follow(['routes'], ({ routes }) => {
      this.#replace(new Map(routes.flatMap(({ hook }) => (hook ? [[shownUrl(hook.url), hook]] : []))));
    });
  }

  note(name: string, reply: ServiceReply): void {
    const { comparisons, monotonicMs, reach } = this.#parts;
    const hook = this.#hooks.get(name);
    if (!hook) return;
    if (reply.kind === 'failure' && (reply.result === 'timeout' || reply.result === 'unreachable')) {
      reach.note(hook.row, SILENT);
      comparisons.doubt(hook.row);
      return;
    }
    const status = reply.kind === 'failure' ? reply.status : OK;
    if (status === undefined) return;
    hook.refusals = mayBeRefusal(status) ? hook.refusals + 1 : 0;
    if (hook.refusals > 0 && hook.refusals < STREAK) return;
    hook.status = status;
    hook.answeredMs = monotonicMs();
    reach.note(hook.row, { ...REACHED, status });
    if (hook.refusals > 0) comparisons.doubt(hook.row);
  }

  #try(name: string): Outcome {
    const hook = this.#hooks.get(name);
    if (!hook) return () => SILENT;
    let isConnected = false;
    const stop = this.#client.connect(hook.settings, () => (isConnected = true));
    return () => {
      stop();
      const status = this.#parts.monotonicMs() - hook.answeredMs < STATUS_MS ? hook.status : 0;
      return isConnected ? { ...REACHED, status } : SILENT;
    };
  }

  #replace(hooks: ReadonlyMap<string, HookSettings>): void {
    const { reach } = this.#parts;
    for (const [name, { row }] of this.#hooks) {
      if (hooks.has(name)) continue;
      this.#hooks.delete(name);
      reach.remove(row);
    }
    for (const [name, settings] of hooks) {
      const fresh = { row: reach.add({ kind: 'hook', name }), refusals: 0, answeredMs: -Infinity, status: 0 };
      this.#hooks.set(name, { ...(this.#hooks.get(name) ?? fresh), settings });
    }
  }
}
