import { tablesIn } from '../../../numbers/table-check.ts';
import type { TableVersion } from '../../../numbers/table-version.ts';
import type { NumberLookup, TableStatus, NumbersConfig } from '../../../schema/routing/number-settings.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { numberedRouting, type Routing } from './numbered-routing.ts';
import { PodTable } from './pod-table.ts';
import type { SavedTables } from './saved-tables.ts';

export interface NumberTablesParts {
  /** Memory for all tables in force. Refused ones may take as much again. */
  readonly maxBytes: number;
  /** Called with the sources that routes name, whenever these may have changed. */
  readonly onSources: (sources: ReadonlyMap<string, NumbersConfig>) => void;
  readonly saved: Pick<SavedTables, 'replace'>;
  readonly touchReport: () => void;
}

/** The number tables of a pod. Each config passes through here, and gets the tables that its routes name. */
export class NumberTables {
  readonly #runtime: Pick<Runtime, 'log' | 'metrics'>;
  readonly #parts: NumberTablesParts;
  /** The tables by their sources. */
  readonly #tables = new Map<string, PodTable>();
  #wanted: ProxyConfig;
  #inForce: Routing;
  #live: LiveConfig | undefined;

  constructor(config: ProxyConfig, runtime: Pick<Runtime, 'log' | 'metrics'>, parts: NumberTablesParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#wanted = config;
    this.#inForce = config;
    for (const source of tablesIn(config).keys()) this.#tables.set(source, this.#newTable(source));
    runtime.metrics.onScrape(this.#sample.bind(this));
  }

  /** The config of the start, with the tables that have been read since. */
  get config(): ProxyConfig {
    return { ...this.#wanted, ...this.#inForce };
  }

  get statuses(): TableStatus[] {
    return [...this.#tables.values()].map(({ status }) => status);
  }

  /** The tables that routes in force name, but the pod does not have. */
  get missing(): TableStatus[] {
    const named = tablesIn(this.#inForce);
    return this.statuses.filter(({ digest, source }) => digest === '' && named.has(source));
  }

  /** The decks that give their carriers no calls, by the sources of their tables. */
  get idleDecks(): Map<string, readonly string[]> {
    return new Map([...this.#tables].map(([source, { idleDecks }]) => [source, idleDecks]));
  }

  /** Brings up to date what is reported about rows that begin and end. It costs nothing while no row does. */
  async survey(nowMs: number): Promise<void> {
    for (const table of this.#tables.values())
      if (await table.survey(nowMs, () => this.#wanted)) this.#parts.touchReport();
  }

  /** The table with this source; undefined if no route names it. Call `settle` after changing it. */
  named(source: string): PodTable | undefined {
    return this.#tables.get(source);
  }

  /** The tables in force, by their sources. */
  versions(): Map<string, TableVersion> {
    return new Map(
      [...this.#tables].flatMap(([source, { inForce }]) => (inForce ? [[source, inForce]] : [])),
    );
  }

  /** From now on, completes each config of the pod, and gives the pod a new one when a table changes. */
  follow(live: LiveConfig): void {
    this.#live = live;
    live.completeWith((next) => {
      // A change of other sections comes with the routing in force, which must not replace one that waits for a table.
      const routes = next.routes === live.current.routes ? this.#wanted.routes : next.routes;
      const targets = next.targets === live.current.targets ? this.#wanted.targets : next.targets;
      this.#wanted = { ...next, routes, targets };
      this.#update();
      return this.config;
    });
  }

  /** Puts in force what the tables have been offered, if possible. */
  settle(): void {
    if (this.#live) this.#live.replace(this.#live.current);
    else this.#update();
  }

  #newTable(source: string): PodTable {
    return new PodTable(source, this.#runtime, (other) => this.#tables.get(other)?.table);
  }

  #update(): void {
    const { routes, targets } = this.#wanted;
    const sources = [...tablesIn({ routes }).keys()];
    this.#inForce = sources.length + this.#tables.size === 0 ? { routes, targets } : this.#settled(sources);
  }

  #settled(sources: readonly string[]): Routing {
    const { maxBytes, onSources, saved, touchReport } = this.#parts;
    let freeBytes = sources.reduce((free, source) => free - (this.#tables.get(source)?.bytes ?? 0), maxBytes);
    let keepBytes = maxBytes;
    for (const source of sources) {
      const table = this.#tables.get(source) ?? this.#newTable(source);
      const roomBytes = freeBytes + table.bytes;
      this.#tables.set(source, table);
      table.settle(this.#wanted, roomBytes, keepBytes);
      keepBytes -= table.refusedBytes;
      freeBytes = roomBytes - table.bytes;
    }
    const tableOf = (source: string): NumberLookup | undefined => this.#tables.get(source)?.inForce?.table;
    const routing = numberedRouting(this.#wanted, this.#inForce, tableOf);
    const needed = new Map([...tablesIn(this.#wanted), ...tablesIn(routing)]);
    for (const source of this.#tables.keys()) if (!needed.has(source)) this.#tables.delete(source);
    onSources(needed);
    saved.replace(this.versions());
    touchReport();
    return routing;
  }

  #sample(): void {
    const { numberTableNumbers, numberTableRefused } = this.#runtime.metrics;
    numberTableNumbers.reset();
    numberTableRefused.reset();
    for (const { numbers, problem, source: table } of this.statuses) {
      numberTableNumbers.set({ table }, numbers);
      numberTableRefused.set({ table }, problem === undefined ? 0 : 1);
    }
  }
}
