import { isIP } from 'node:net';
import { BoundedMap } from '../../common/bounded-map.ts';
import { compared, DOUBTED, STREAK, type Comparison } from '../../reach/comparison.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { LiveConfig } from '../base/live-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Path } from '../cluster/pod-message.ts';
import type { MediaRelays } from '../media/relays.ts';
import type { Server } from '../routes/server.ts';
import type { Servers } from '../routes/servers.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';
import type { Flow } from '../transport/flow.ts';
import type { Surveys } from './surveys.ts';

/** After a survey in which no pod was better off, a path gets no other for so long, in ms. Its peer is dead, or ignores OPTIONS. */
const ALIKE_MS = 30_000;
/** A path that breaks again within this time needs twice as many surveys to count as mended, up to four minutes of them. */
const RELAPSE_MS = 600_000;
const MAX_TO_MEND = 32 * STREAK;
/** For so long after its start, a pod waits to learn whether the others resolve a name that it cannot, in ms. */
const START_MS = 15_000;
const NAMES_ROUND_MS = 1_000;
/** So many paths are compared at a time. */
const MAX_COMPARED = 32;
const MAX_REMEMBERED = 1_000;

/** A path to a target, and what this pod has found out about it. */
export interface ComparedPath {
  readonly path: Path;
  comparison: Comparison;
}

export interface TargetPathsParts {
  readonly live: LiveConfig;
  readonly relays: MediaRelays;
  readonly runtime: Runtime;
  readonly servers: Servers;
  readonly surveys: Surveys;
  readonly targetHosts: TargetHosts;
  readonly transactions: Transactions;
}

/** Compares this pod with its neighbours whenever it misses a server, name or relay of a target, or a pod. Otherwise it sends nothing. */
export class TargetPaths {
  readonly #parts: TargetPathsParts;
  /** All these are by the name of the path. */
  readonly #compared = new Map<string, ComparedPath>();
  readonly #alike: BoundedMap<string, true>;
  readonly #toMend: BoundedMap<string, number>;
  readonly #startedMs: number;
  #broke: (() => void) | undefined;

  constructor(parts: TargetPathsParts) {
    const { live, relays, runtime, targetHosts, transactions } = parts;
    const nowMs = runtime.monotonicMs;
    this.#parts = parts;
    this.#startedMs = nowMs();
    this.#alike = new BoundedMap({ count: MAX_REMEMBERED, age: { ms: ALIKE_MS, nowMs } });
    this.#toMend = new BoundedMap({ count: MAX_REMEMBERED, age: { ms: RELAPSE_MS, nowMs } });
    transactions.silent.follow(this.#unanswered.bind(this));
    relays.onChecked(() => {
      for (const name of relays.unavailable) this.doubt({ kind: 'relay', name });
    });
    const names = new RepeatedTask(runtime.wheel, NAMES_ROUND_MS, () => {
      const { unresolved } = targetHosts;
      for (const name of unresolved) this.doubt({ kind: 'name', name });
      return unresolved.length > 0;
    });
    live.follow(['targets'], () => {
      if (targetHosts.unresolved.length > 0) names.wake();
    });
  }

  /** What this pod cannot reach, although another one can. */
  get broken(): ComparedPath[] {
    return [...this.#compared.values()].filter(({ comparison }) => comparison.state === 'broken');
  }

  /** A name without which a new pod should not take calls yet. */
  get awaitedName(): string | undefined {
    const { runtime, surveys, targetHosts } = this.#parts;
    if (runtime.monotonicMs() - this.#startedMs > START_MS || surveys.neighbours.length === 0)
      return undefined;
    return targetHosts.unresolved.find((name) => !this.#alike.has(name));
  }

  /** Sets the function that is called when a path has broken. */
  follow(broke: () => void): void {
    this.#broke = broke;
  }

  /** The survey goes to the address in the config, so no endpoint can choose what is tried. */
  #unanswered(flow: Flow): void {
    const { address, listener, target = '', transport } = flow;
    const { servers } = this.#parts;
    if (target === '' || isIP(address) === 0) return;
    const server =
      servers.get(target, flow, flow) ??
      servers.at(address, flow.site).find((each) => each.target === target);
    if (!server?.isReached || server.listing === 'unlisted') return;
    const listed = server.paths.find((each) => each.address.transport === transport) ?? server.paths[0];
    const way = listed
      ? { ...listed.address, listener: listed.via }
      : { address, listener, port: server.port, transport };
    this.doubt(pathTo(server, way));
  }

  /** This pod misses something, and has to learn whether the others do. */
  doubt(path: Path): void {
    const { name } = path;
    if (this.#compared.has(name) || this.#alike.has(name) || this.#compared.size >= MAX_COMPARED) return;
    if (this.#parts.surveys.neighbours.length === 0) return;
    const entry = { path, comparison: DOUBTED };
    this.#compared.set(name, entry);
    this.#survey(entry);
  }

  #survey(entry: ComparedPath): void {
    const { servers, surveys } = this.#parts;
    const { flow, name } = entry.path;
    surveys.take(entry.path, surveys.neighbours, (survey) => {
      const wasBroken = entry.comparison.state === 'broken';
      const toMend = this.#toMend.get(name) ?? STREAK;
      entry.comparison = compared(entry.comparison, survey, toMend);
      const { state } = entry.comparison;
      const isRemoved = flow !== undefined && !servers.get(flow.target ?? '', flow);
      if (state !== 'settled' && !isRemoved) {
        if (state === 'broken') this.#broke?.();
        this.#survey(entry);
        return;
      }
      this.#compared.delete(name);
      if (wasBroken) this.#toMend.set(name, Math.min(2 * toMend, MAX_TO_MEND));
      else if (!survey.reaches && survey.opinions.length > 0) this.#alike.set(name, true);
    });
  }
}

/** The path to a server along this flow. */
export function pathTo({ name, target }: Server, flow: Flow): Path {
  return { kind: 'peer', name: `${name} of target ${target}`, flow: { ...flow, target } };
}

/** What a pod cannot do because of a broken path, as in "it cannot ...". */
export function inabilityOf({ kind, name }: Path): string {
  if (kind === 'pod') return `hear pod ${podNameOf(name)}`;
  return `${{ peer: 'reach server', name: 'resolve', relay: 'reach media relay' }[kind]} ${name}`;
}
