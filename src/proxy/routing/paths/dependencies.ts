import { STREAK } from '../../../policy/reach/comparison.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Dependency } from '../../cluster/pod-message.ts';
import { reachKey, type ReachRow, type ReachTable } from '../../cluster/reach/reach-table.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { MediaRelays } from '../../media/relays.ts';
import type { SourceHosts } from '../../transport/dns/source-hosts.ts';
import type { TargetHosts } from '../../transport/dns/target-hosts.ts';
import type { PathComparisons } from './path-comparisons.ts';
import type { PathTests } from './path-tests.ts';
import { SURVEY_MS } from './surveys.ts';

const ROUND_MS = 1_000;
/**
 * The two pods at the ends of a broken link cannot agree on which of them steps back, so the first by name begins its
 * surveys this much earlier, in ms.
 */
const HEAD_START_MS = STREAK * SURVEY_MS;
/** For so long after it has first heard another pod of its site, a pod waits to learn whether the others resolve a name that it cannot, in ms. */
const START_MS = 15_000;

export interface DependenciesParts {
  readonly comparisons: PathComparisons;
  readonly live: LiveConfig;
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly siteReach: SiteReach;
  readonly relays: MediaRelays;
  readonly runtime: Runtime;
  readonly sourceHosts: SourceHosts;
  readonly targetHosts: TargetHosts;
  readonly pathTests: PathTests;
}

/** Keeps the rows of DNS names, media relays and the other pods of the site, and has each of them compared while this pod misses it. */
export class Dependencies {
  readonly #parts: DependenciesParts;
  #joinedMs = Infinity;
  #rows: ReadonlySet<ReachRow> = new Set();
  #relayChanges = 0;

  constructor(parts: DependenciesParts) {
    const { live, mesh, relays, runtime } = parts;
    this.#parts = parts;
    const rounds = new RepeatedTask(runtime.wheel, ROUND_MS, this.#round.bind(this));
    const wake = rounds.wake.bind(rounds);
    const update = (): void => {
      if (this.#round()) wake();
    };
    live.follow(['listeners', 'targets'], wake);
    mesh.onAlive(wake);
    mesh.onDeath(wake);
    relays.onChecked(() => {
      if (relays.changes !== this.#relayChanges) update();
    });
  }

  /**
   * A name without which a new pod should not take calls yet. Other pods can place calls for this one, but it cannot pass
   * on calls that it does not admit. So it waits for the name of a caller for as long as another pod can serve that caller.
   */
  get awaitedName(): string | undefined {
    const { comparisons, live, reach, runtime, sourceHosts, targetHosts } = this.#parts;
    if (reach.sitePods.length === 0) return undefined;
    const callers = live.current.listeners.flatMap(({ name }) => [
      ...sourceHosts.unresolvedAt(name, targetHosts),
    ]);
    const keyOf = (name: string): string => reachKey({ kind: 'name', name });
    if (runtime.monotonicMs() - this.#joinedMs <= START_MS)
      return [...callers, ...targetHosts.unresolved].find((name) => !comparisons.isAlike(keyOf(name)));
    const served = comparisons.examined
      .filter(({ comparison }) =>
        comparison.opinions.some(({ state, takesCalls }) => state === 'reached' && takesCalls),
      )
      .map(({ row }) => row.key);
    return callers.find((name) => served.includes(keyOf(name)));
  }

  /** Updates the rows, and has the unreachable ones compared with other pods. Returns whether any is unreachable. */
  #round(): boolean {
    const { comparisons, reach, relays, runtime, pathTests } = this.#parts;
    if (reach.sitePods.length > 0) this.#joinedMs = Math.min(this.#joinedMs, runtime.monotonicMs());
    const rows = new Set(this.#list().map((dependency) => reach.add(dependency)));
    for (const row of this.#rows) if (!rows.has(row)) reach.remove(row);
    this.#rows = rows;
    this.#relayChanges = relays.changes;
    for (const row of rows) reach.note(row, pathTests.findingOf(row.dependency));
    const missed = [...rows].filter(({ last }) => last.state === 'silent');
    for (const row of missed) if (this.#isDoubted(row)) comparisons.doubt(row);
    return missed.length > 0;
  }

  #list(): Dependency[] {
    const { relays, sourceHosts, targetHosts } = this.#parts;
    const names = new Set([...targetHosts.names, ...sourceHosts.names]);
    return [
      ...[...names].map((name): Dependency => ({ kind: 'name', name })),
      ...relays.reports.map(({ address }): Dependency => ({ kind: 'relay', name: address })),
      ...this.#pods().map((name): Dependency => ({ kind: 'pod', name })),
    ];
  }

  /**
   * The pods of the site that this pod has to reach: the living ones, and silent ones that still own shards. A pod that is
   * really gone loses its shards. If the others still hear it, it keeps calls to which this pod can forward nothing.
   */
  #pods(): string[] {
    const { mesh, siteReach } = this.#parts;
    const silent = mesh.silentPods().filter((pod) => mesh.wasAlive(pod));
    const owners = silent.length === 0 ? [] : mesh.report().shards.map(({ owner }) => owner?.pod);
    const pods = [...mesh.alivePods(), ...silent.filter((pod) => owners.includes(pod))];
    return pods.filter((pod) => siteReach.isNear(pod));
  }

  #isDoubted({ dependency: { kind, name }, entry }: ReachRow): boolean {
    const { mesh, runtime } = this.#parts;
    if (kind !== 'pod') return true;
    return !mesh.isAlive(name) && (mesh.pod < name || runtime.monotonicMs() - entry.sinceMs >= HEAD_START_MS);
  }
}
