import { isDeepStrictEqual } from 'node:util';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { reportFailure, type Runtime } from './runtime.ts';

/** A setting at the top of the config, such as `limits`. */
export type Section = keyof ProxyConfig;

interface Follower {
  readonly sections: readonly Section[];
  readonly apply: (config: ProxyConfig) => void;
}

/** The config in force, which an operator or a reload of the file replaces while the pod runs. */
export class LiveConfig {
  /** Always the same object. Its sections are replaced, so code that reads `current.limits` at each use needs no follower. */
  readonly current: ProxyConfig;
  readonly #runtime: Runtime;
  readonly #followers: Follower[] = [];
  #complete = (config: ProxyConfig): ProxyConfig => config;

  constructor(config: ProxyConfig, runtime: Runtime) {
    this.current = { ...config };
    this.#runtime = runtime;
  }

  /** Calls `apply` after each change of one of these sections. Callbacks run in the order of their registration. */
  onChange<S extends Section>(sections: readonly S[], apply: (config: Pick<ProxyConfig, S>) => void): void {
    this.#followers.push({ sections, apply });
  }

  /** As `onChange`, and calls `apply` now, too. */
  follow<S extends Section>(sections: readonly S[], apply: (config: Pick<ProxyConfig, S>) => void): void {
    this.onChange(sections, apply);
    apply(this.current);
  }

  /** Lets `complete` add to each later config what only the pod has, such as number tables. */
  completeWith(complete: (config: ProxyConfig) => ProxyConfig): void {
    this.#complete = complete;
  }

  /** Puts a config in force, and tells its followers before any other message is handled. Returns the sections that have changed. */
  replace(wanted: ProxyConfig): Section[] {
    const next = this.#complete(wanted);
    const { current } = this;
    const sections = Object.keys({ ...current, ...next }) as Section[];
    const changed = sections.filter((section) => !isDeepStrictEqual(current[section], next[section]));
    for (const section of changed) Object.assign(current, { [section]: next[section] });
    for (const follower of this.#followers)
      if (follower.sections.some((section) => changed.includes(section))) this.#tell(follower);
    return changed;
  }

  /** Calls one follower, and catches its error, so that the other followers still get the change. */
  #tell({ apply }: Follower): void {
    try {
      apply(this.current);
    } catch (error) {
      reportFailure(this.#runtime, 'UNCAUGHT', error);
    }
  }
}
