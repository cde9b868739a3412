import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { TokenKeys } from './keys.ts';
import { LimitReports } from './limit-reports.ts';
import type { Runtime } from './runtime.ts';

/** What the process gives to every layer. */
export interface PodBasics {
  /** The config at the start; an operator may replace parts of it later. */
  readonly config: ProxyConfig;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
  /** Called when the pod's report may have changed. */
  readonly touchReport: () => void;
}

/** What every layer may use. */
export interface BaseLayer extends PodBasics {
  readonly limitReports: LimitReports;
}

export function newBaseLayer({ config, runtime, tokens, touchReport }: PodBasics): BaseLayer {
  return { config, limitReports: new LimitReports(runtime), runtime, tokens, touchReport };
}
