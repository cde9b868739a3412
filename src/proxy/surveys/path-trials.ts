import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Path } from '../cluster/pod-message.ts';
import type { Standings } from '../cluster/standings.ts';
import type { MediaRelays } from '../media/relays.ts';
import { writeProbe, type CallTraits } from '../routes/probe-request.ts';
import type { Servers } from '../routes/servers.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';
import type { Flow } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';

const NO_TRAITS: CallTraits = { rewrites: [], stableContact: undefined };

export interface PathTrialsParts {
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly relays: MediaRelays;
  readonly runtime: Runtime;
  readonly servers: Servers;
  readonly standings: Standings;
  readonly targetHosts: TargetHosts;
  readonly transactions: Transactions;
}

/** Finds out whether this pod reaches something. */
export class PathTrials {
  readonly #parts: PathTrialsParts;

  constructor(parts: PathTrialsParts) {
    this.#parts = parts;
  }

  /** Calls `done` after `forMs`, without the stalls of this pod. */
  try(path: Path, forMs: number, done: (reaches: boolean) => void): void {
    const outcome = path.flow ? this.#probe(path.flow) : this.#works.bind(this, path);
    new SilenceTimer(this.#parts.runtime, forMs, () => {
      done(outcome());
    });
  }

  /** Names, relays and pods are asked all the time. A pod that has stepped back is no reason for another one to do so. */
  #works({ kind, name }: Path): boolean {
    const { mesh, relays, standings, targetHosts } = this.#parts;
    if (kind === 'pod') return mesh.isAlive(name) && standings.of(name) === 'serving';
    return kind === 'name' ? targetHosts.hasResolved(name) : relays.isAvailable(name);
  }

  /** Sends an OPTIONS. Returns what ends it, and says whether there was any response. */
  #probe(flow: Flow): () => boolean {
    const { listeners, runtime, servers, transactions } = this.#parts;
    const hop = listeners.newHop(flow.listener, flow.transport);
    if (!hop) return () => false;
    const listed = servers.get(flow.target ?? '', flow)?.paths[0];
    const text = writeProbe(listed?.address ?? flow, listed?.calls ?? NO_TRAITS, hop, runtime.random);
    let hasResponded = false;
    const request = transactions.openClient(
      { text, method: 'OPTIONS', branch: hop.branch, flow, isTrial: true },
      { response: () => (hasResponded = true), failed: () => undefined },
    );
    return () => {
      transactions.giveUp(request);
      return hasResponded;
    };
  }
}
