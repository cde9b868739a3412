import type { FileState } from '../../../runtime/followed-file.ts';
import type { ConfigFileStatus } from '../../../schema/reports/pod-report.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { proxySchema } from '../../../schema/config/proxy-config-schema.ts';
import { splitChange, type RestartChange, type SplitChange } from '../../../schema/config/restart-fields.ts';
import { warningsAbout } from '../../base/config-warnings/config-warnings.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { usableRouting } from '../../routing/routes/usable-routing.ts';
import { withListedShards } from './listed-shards.ts';

/** A config, or one line for each of its problems. */
export type ReadConfig = { ok: true; value: ProxyConfig } | { ok: false; problems: readonly string[] };

/** The config file of a process. */
export interface ConfigFile {
  readonly path: string;
  /** Its state when the process started. */
  readonly firstState: FileState;
  /** Reads and validates the file. Never rejects. */
  read(): Promise<ReadConfig>;
  /** Resolves to the problems of the file, and of all files that it names. */
  check(): Promise<readonly string[]>;
}

const WAITING_ROUTES: RestartChange = {
  path: 'routes',
  why: 'Some name a listener that is not open yet, so the listeners that they come from keep their former routes.',
};

/** Applies the reloaded config file of a pod without an operator, and reports what it could not apply. */
export class ConfigReload {
  readonly #runtime: Runtime;
  readonly #live: LiveConfig;
  readonly #report: (status: ConfigFileStatus) => void;
  /** The changes in the last valid file that wait for a restart. */
  #waiting: readonly RestartChange[] = [];

  constructor(runtime: Runtime, live: LiveConfig, report: (status: ConfigFileStatus) => void) {
    this.#runtime = runtime;
    this.#live = live;
    this.#report = report;
  }

  apply(read: ReadConfig): void {
    const { log, metrics } = this.#runtime;
    const problems = read.ok ? [] : read.problems;
    if (read.ok) this.#take(read.value);
    else
      log.error('invalid config file; keeping the previous config', {
        code: 'CONFIG_RELOAD',
        error: problems.join('; '),
      });
    metrics.configReloads.inc({ outcome: read.ok ? 'taken' : 'refused' });
    metrics.configFileInvalid.set(read.ok ? 0 : 1);
    metrics.configRestartNeeded.set(this.#waiting.length);
    this.#report({ problems, needsRestart: this.#waiting });
  }

  #take(wanted: ProxyConfig): void {
    const { log } = this.#runtime;
    const { current } = this.#live;
    const { live, waiting } = usablePart(current, withListedShards(wanted, current));
    this.#waiting = waiting;
    log.info('config reloaded', { sections: this.#live.replace(live) });
    for (const warning of warningsAbout(wanted)) log.warn(warning, { code: 'CONFIG_WARNING' });
    for (const { path, why } of waiting)
      log.warn('setting not changed; it needs a restart', { code: 'CONFIG_RESTART', setting: path, why });
  }
}

function usablePart(running: ProxyConfig, wanted: ProxyConfig): SplitChange<ProxyConfig> {
  const { live, waiting } = splitChange(proxySchema, running, wanted);
  const listeners = live.listeners.map(({ name }) => name);
  const { routes, targets } = usableRouting(live, running, listeners);
  return {
    live: { ...live, routes, targets },
    waiting: routes === live.routes ? waiting : [...waiting, WAITING_ROUTES],
  };
}
