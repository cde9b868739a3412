import { MemoryBudget } from '../../runtime/memory-budget.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { Accounts, type AccountTables } from './accounts/accounts.ts';
import type { TokenKeys } from './keys.ts';
import { LimitReports } from './limit-reports.ts';
import { LiveConfig } from './live-config.ts';
import type { Runtime } from './runtime.ts';
import { Sites } from './sites.ts';

/** What the process gives to every service. */
export interface PodBasics {
  /** If left out, the pod has no accounts. */
  readonly accountTables?: AccountTables | undefined;
  /** The config at the start. */
  readonly config: ProxyConfig;
  /** If left out, the pod has a budget of its own, as large as that of the process. */
  readonly memory?: MemoryBudget;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
  /** Called when the pod's report may have changed. */
  readonly touchReport: () => void;
}

/** What every service may use. */
export interface BaseServices extends PodBasics {
  readonly accounts: Accounts;
  /** The config in force, `live.current`. Read its sections when they are needed, or follow them with `live`. */
  readonly config: ProxyConfig;
  readonly limitReports: LimitReports;
  readonly live: LiveConfig;
  readonly memory: MemoryBudget;
  readonly monotonicMs: () => number;
  readonly sites: Sites;
  readonly wheel: TimingWheel;
}

export function buildBase(basics: PodBasics): BaseServices {
  const { memory = new MemoryBudget(), runtime, tokens, touchReport } = basics;
  const live = new LiveConfig(basics.config, runtime);
  live.onChange(['log'], ({ log }) => {
    runtime.log.level = log.level;
  });
  return {
    accounts: new Accounts(live, basics.accountTables),
    config: live.current,
    limitReports: new LimitReports(runtime),
    live,
    memory,
    monotonicMs: runtime.monotonicMs,
    runtime,
    sites: new Sites(live),
    tokens,
    touchReport,
    wheel: runtime.wheel,
  };
}
