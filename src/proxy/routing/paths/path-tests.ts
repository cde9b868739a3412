import { REACHED, SILENT, type Finding } from '../../../policy/reach/entry.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Dependency } from '../../cluster/pod-message.ts';
import { reachKey, type ReachTable } from '../../cluster/reach/reach-table.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import type { MediaRelays } from '../../media/relays.ts';
import { sendCheck, type CheckParts, type Outcome } from '../targets/probe-request.ts';
import type { Servers } from '../targets/servers.ts';
import type { SourceHosts } from '../../transport/dns/source-hosts.ts';
import type { TargetHosts } from '../../transport/dns/target-hosts.ts';
import type { Flow } from '../../transport/flow.ts';

export interface PathTestsParts extends CheckParts {
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly relays: MediaRelays;
  readonly servers: Servers;
  readonly serviceStates: ServiceStates;
  readonly sourceHosts: SourceHosts;
  readonly targetHosts: TargetHosts;
}

/** Tests now whether this pod reaches a dependency, by asking the service that monitors that kind of dependency. */
export class PathTests {
  /** Tries the hook with this name. The feature that asks hooks sets it. */
  tryHook: (name: string) => Outcome = () => () => SILENT;
  readonly #parts: PathTestsParts;

  constructor(parts: PathTestsParts) {
    this.#parts = parts;
  }

  /** Tests a path, and calls `done` with the result after `forMs`. Stalls of this pod do not count towards that time. */
  try(dependency: Dependency, forMs: number, done: (finding: Finding) => void): void {
    const outcome = this.start(dependency);
    new SilenceTimer(this.#parts.runtime, forMs, () => {
      done(outcome());
    });
  }

  /** Begins to test a path. The function that it returns ends the test. */
  start(dependency: Dependency): Outcome {
    const { reach } = this.#parts;
    const outcome = this.#begin(dependency);
    return () => {
      const finding = outcome();
      const row = dependency.flow ? undefined : reach.get(reachKey(dependency));
      if (row) reach.note(row, finding);
      return finding;
    };
  }

  /** Sends an OPTIONS along a flow. For a listed server, its prober sends it, and writes the result into the table. */
  check(flow: Flow): Outcome {
    const { reach, servers } = this.#parts;
    const prober = servers.probes.at(reach.listedAt(flow));
    if (prober) return prober.check();
    const listed = servers.get(flow.target ?? '', flow)?.paths[0];
    return sendCheck(this.#parts, { flow, address: listed?.address ?? flow, calls: listed?.calls });
  }

  /**
   * The current state of a name, relay or pod, which are monitored all the time and need no test. A pod that has
   * stepped back counts as silent for all, so that missing it is no reason for another pod to step back.
   */
  findingOf({ kind, name }: Dependency): Finding {
    const { mesh, relays, serviceStates, sourceHosts, targetHosts } = this.#parts;
    if (kind === 'pod') return mesh.isAlive(name) && serviceStates.of(name) === 'serving' ? REACHED : SILENT;
    if (kind === 'name')
      return targetHosts.hasResolved(name) || sourceHosts.hasResolved(name) ? REACHED : SILENT;
    return relays.isAvailable(name) ? REACHED : SILENT;
  }

  #begin(dependency: Dependency): Outcome {
    if (dependency.flow) return this.check(dependency.flow);
    return dependency.kind === 'hook' ? this.tryHook(dependency.name) : this.findingOf.bind(this, dependency);
  }
}
