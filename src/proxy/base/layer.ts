import { MemoryBudget } from '../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { TokenKeys } from './keys.ts';
import { LimitReports } from './limit-reports.ts';
import type { Runtime } from './runtime.ts';

/** What the process gives to every layer. */
export interface PodBasics {
  /** The config at the start; an operator may replace parts of it later. */
  readonly config: ProxyConfig;
  /** If left out, the pod has a budget of its own, as large as that of the process. */
  readonly memory?: MemoryBudget;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
  /** Called when the pod's report may have changed. */
  readonly touchReport: () => void;
}

/** What every layer may use. */
export interface BaseLayer extends PodBasics {
  readonly limitReports: LimitReports;
  readonly memory: MemoryBudget;
}

export function newBaseLayer(basics: PodBasics): BaseLayer {
  const { config, memory = new MemoryBudget(), runtime, tokens, touchReport } = basics;
  return { config, limitReports: new LimitReports(runtime), memory, runtime, tokens, touchReport };
}
