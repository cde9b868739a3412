import { isDeepStrictEqual } from 'node:util';
import { sumOf } from '../../../common/sum.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TargetAddress, TargetConfig } from '../../../schema/config/proxy-config.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MediaRelays } from '../../media/relays.ts';
import type { Server } from '../../routing/targets/server.ts';
import type { Servers } from '../../routing/targets/servers.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Listeners } from '../../transport/listeners.ts';

const ROUND_MS = 1_000;
/** An operator that has not asked for a report for this long is taken to be away, in ms. */
const AWAY_MS = 5_000;
/** For so long, an unanswered request counts against a server even if no check confirms it, in ms. */
const SILENCE_MS = 60_000;

/** A request that a server has left unanswered. */
interface Silence {
  readonly atMs: number;
  /** How many responses the server had sent until then. */
  readonly responses: number;
}

export interface ServiceFallbackParts {
  readonly listeners: Listeners;
  readonly live: LiveConfig;
  readonly relays: MediaRelays;
  readonly runtime: Runtime;
  readonly servers: Servers;
  readonly transactions: Transactions;
}

/** Adds the DNS name of its Service to a target whose known servers fall silent while no operator follows its endpoints (promise 5). */
export class ServiceFallback {
  readonly #parts: ServiceFallbackParts;
  readonly #isWatched: () => boolean;
  readonly #silences = new WeakMap<Server, Silence>();
  /** The targets as the operator has sent them, and as they are in force. */
  #sent: readonly TargetConfig[] = [];
  #inForce: readonly TargetConfig[] = [];
  #watchedMs: number;

  /** `isWatched`: whether an operator waits for the next report. */
  constructor(parts: ServiceFallbackParts, isWatched: () => boolean) {
    const { live, runtime, servers, transactions } = parts;
    this.#parts = parts;
    this.#isWatched = isWatched;
    this.#watchedMs = runtime.monotonicMs();
    const rounds = new RepeatedTask(runtime.wheel, ROUND_MS, this.#round.bind(this));
    live.follow(['servers'], (config) => {
      if (config.servers?.names) rounds.wake();
    });
    transactions.silent.onSilence(({ address, port }) => {
      if (!live.current.servers?.names || !this.#isAway) return;
      for (const server of servers.at(address)) if (server.port === port) this.#noteSilence(server);
    });
  }

  get #isAway(): boolean {
    return this.#parts.runtime.monotonicMs() - this.#watchedMs >= AWAY_MS;
  }

  #noteSilence(server: Server): void {
    const { runtime, servers } = this.#parts;
    const rows = servers.probes.rowsOf(server);
    this.#silences.set(server, {
      atMs: runtime.monotonicMs(),
      responses: sumOf(rows, ({ responses }) => responses),
    });
    for (const row of rows) servers.probes.at(row)?.checkAgain();
  }

  #round(): boolean {
    const { live, runtime } = this.#parts;
    if (this.#isWatched()) this.#watchedMs = runtime.monotonicMs();
    if (live.current.targets !== this.#inForce) this.#sent = live.current.targets;
    const targets = this.#sent.map((target) => (this.#isAway ? this.#withFallback(target) : target));
    if (!isDeepStrictEqual(targets, live.current.targets)) this.#apply(targets);
    this.#inForce = live.current.targets;
    return live.current.servers?.names !== undefined;
  }

  #apply(targets: TargetConfig[]): void {
    const { live, runtime } = this.#parts;
    const changed = targets.filter((target, index) => target !== this.#sent[index]).map(({ name }) => name);
    if (changed.length > 0)
      runtime.log.warn('servers are gone, and no operator runs; using the name of their Service', {
        code: 'SERVICE_FALLBACK',
        targets: changed,
      });
    live.replace({ ...live.current, targets });
  }

  /**
   * The target with its Service's name added, if servers are gone. The name comes after the servers that still answer.
   * The silent servers stay listed, so that their own calls are still recognised.
   */
  #withFallback(target: TargetConfig): TargetConfig {
    const service = this.#parts.live.current.servers?.names?.find((each) => each.target === target.name);
    const gone = service ? target.addresses.filter((address) => this.#isGone(target, address)) : [];
    const [first] = gone;
    if (!service || !first) return target;
    const { address, port, transport } = service;
    const name = { address, port, transport, ...(first.site !== undefined && { site: first.site }) };
    if (target.mediaRelays)
      return this.#needsExternal(first) ? target : { ...target, addresses: [...target.addresses, name] };
    const alive = target.addresses.filter((each) => !gone.includes(each));
    const reserves = gone.map((each) => ({ ...each, weight: 0 }));
    return { ...target, addresses: [...alive, { ...name, weight: alive.length === 0 ? 1 : 0 }, ...reserves] };
  }

  /**
   * Whether calls need this relay's external address. The Service's name is of no use then: DNS does not tell the
   * external address of a relay's node.
   */
  #needsExternal({ external }: TargetAddress): boolean {
    const { listeners, live } = this.#parts;
    return external !== undefined && live.current.listeners.some(({ name }) => listeners.isExternal(name));
  }

  #isGone({ mediaRelays, name }: TargetConfig, address: TargetAddress): boolean {
    const { relays, runtime, servers } = this.#parts;
    if (mediaRelays) return !relays.isUsable(name, address);
    if (servers.isDown(name, address)) return true;
    const server = servers.get(name, address);
    const silence = server && this.#silences.get(server);
    if (!silence) return false;
    const rows = servers.probes.rowsOf(server);
    if (sumOf(rows, ({ responses }) => responses) > silence.responses) return false;
    return (
      runtime.monotonicMs() - silence.atMs < SILENCE_MS || rows.every(({ last }) => last.state === 'silent')
    );
  }
}
