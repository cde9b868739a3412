import { REACHED, SILENT, type Finding } from '../../../policy/reach/entry.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Dependency } from '../../cluster/pod-message.ts';
import { reachKey, type ReachTable } from '../../cluster/reach/reach-table.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import type { MediaRelays } from '../../media/relays.ts';
import { sendCheck, type CheckParts, type Outcome } from '../targets/probe-request.ts';
import type { Servers } from '../targets/servers.ts';
import type { TargetHosts } from '../../transport/dns/target-hosts.ts';
import type { Flow } from '../../transport/flow.ts';

export interface PathTestsParts extends CheckParts {
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly relays: MediaRelays;
  readonly servers: Servers;
  readonly serviceStates: ServiceStates;
  readonly targetHosts: TargetHosts;
}

/** Finds out now whether this pod reaches something, from the part that watches it. */
export class PathTests {
  /** Tries the hook with this name. The feature that asks hooks sets it. */
  tryHook: (name: string) => Outcome = () => () => SILENT;
  readonly #parts: PathTestsParts;

  constructor(parts: PathTestsParts) {
    this.#parts = parts;
  }

  /** Calls `done` after `forMs`, without the stalls of this pod. */
  try(dependency: Dependency, forMs: number, done: (finding: Finding) => void): void {
    const { reach, runtime } = this.#parts;
    const outcome = this.#begin(dependency);
    new SilenceTimer(runtime, forMs, () => {
      const finding = outcome();
      const row = dependency.flow ? undefined : reach.get(reachKey(dependency));
      if (row) reach.note(row, finding);
      done(finding);
    });
  }

  /** Sends an OPTIONS. That to a server is sent by its prober, which writes the result into the table. */
  check(flow: Flow): Outcome {
    const { reach, servers } = this.#parts;
    const prober = servers.probes.at(reach.listedAt(flow));
    if (prober) return prober.check();
    const listed = servers.get(flow.target ?? '', flow)?.paths[0];
    return sendCheck(this.#parts, { flow, address: listed?.address ?? flow, calls: listed?.calls });
  }

  /** Names, relays and pods are asked all the time. A pod that has stepped back is no reason for another one to do so. */
  findingOf({ kind, name }: Dependency): Finding {
    const { mesh, relays, serviceStates, targetHosts } = this.#parts;
    if (kind === 'pod') return mesh.isAlive(name) && serviceStates.of(name) === 'serving' ? REACHED : SILENT;
    return (kind === 'name' ? targetHosts.hasResolved(name) : relays.isAvailable(name)) ? REACHED : SILENT;
  }

  #begin(dependency: Dependency): Outcome {
    if (dependency.flow) return this.check(dependency.flow);
    return dependency.kind === 'hook' ? this.tryHook(dependency.name) : this.findingOf.bind(this, dependency);
  }
}
