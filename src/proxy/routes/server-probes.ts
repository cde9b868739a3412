import { DEFAULT_PROBE, formatTarget, type TargetProbe } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';
import { AddressProber, type AddressProberParts, type ProbeResult } from './address-prober.ts';
import type { Server, ServerPath } from './server.ts';

export type ServerProbesParts = AddressProberParts;

/** Probes each server over each of its transports, and writes the results into it. */
export class ServerProbes {
  /** The servers whose last probe has had no answer, or whose first one has had none yet. */
  readonly unanswering: Set<Server> = new Set();
  readonly #runtime: Runtime;
  readonly #parts: ServerProbesParts;
  readonly #changed: (server: Server) => void;
  readonly #probers = new Map<Server, readonly AddressProber[]>();

  constructor(runtime: Runtime, parts: ServerProbesParts, changed: (server: Server) => void) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#changed = changed;
  }

  has(server: Server): boolean {
    return this.#probers.has(server);
  }

  /** Whether the probes that the user has asked for fail over the transport of `address`. */
  isDown(server: Server, { transport }: TargetServer): boolean {
    if (server.whyDown === '') return false;
    return this.#probers.get(server)?.find((each) => each.server.transport === transport)?.isUp === false;
  }

  /** Whether a server that once answered has let as many probes pass in silence as its settings allow. */
  isSilent(server: Server): boolean {
    const { hasAnswered, mayHaveEnded, silences } = server;
    const probers = this.#probers.get(server)?.length ?? 1;
    const { failureThreshold } = probeOf(server) ?? DEFAULT_PROBE;
    return mayHaveEnded ? silences >= probers : hasAnswered && silences >= failureThreshold * probers;
  }

  /** Starts, adjusts or stops the probes of a server, as its paths and settings are now. */
  follow(server: Server): void {
    const probe = probeOf(server);
    if (probe === undefined || server.paths.length === 0 || !server.isReached) {
      this.stop(server);
      return;
    }
    const former = this.#probers.get(server) ?? [];
    const paths = server.paths.filter(
      ({ address }, at, all) => all.findIndex((each) => each.address.transport === address.transport) === at,
    );
    const probers = paths.map((path) => {
      const known = former.find((each) => each.server.transport === path.address.transport);
      known?.adjust({ ...path, target: server.target, probe });
      return known ?? this.#start(server, path, probe);
    });
    for (const prober of former) if (!probers.includes(prober)) this.#stopProber(server, prober);
    if (former.length === 0) this.unanswering.add(server);
    this.#probers.set(server, probers);
    this.#noteAvailability(server);
  }

  /** Probes a server now, because its Service says something new of it. */
  probeSoon(server: Server): void {
    for (const prober of this.#probers.get(server) ?? []) prober.probeSoon();
  }

  stop(server: Server): void {
    if (!server.isReached && !this.#probers.has(server)) return;
    for (const prober of this.#probers.get(server) ?? []) this.#stopProber(server, prober);
    this.#probers.delete(server);
    this.unanswering.delete(server);
    Object.assign(server, { isLost: false, silences: 0, whyDown: '' } satisfies Partial<Server>);
  }

  noteAlive(server: Server): void {
    if (!this.unanswering.delete(server)) return;
    Object.assign(server, { isLost: false, silences: 0 } satisfies Partial<Server>);
    this.#changed(server);
  }

  #start(server: Server, path: ServerPath, probe: TargetProbe): AddressProber {
    const { log, metrics } = this.#runtime;
    const labels = { target: server.target, address: formatTarget(path.address) };
    metrics.targetUp.set(labels, 1);
    const probed = { ...path, target: server.target, probe };
    return new AddressProber(this.#runtime, this.#parts, probed, {
      settled: this.#settled.bind(this, server),
      changed: (isUp, why) => {
        metrics.targetUp.set(labels, isUp ? 1 : 0);
        if (server.settings?.probe === undefined) return;
        if (isUp) log.info('target address available', { code: 'TARGET_UP', ...labels, why });
        else log.warn('target address unavailable; trying it last', { code: 'TARGET_DOWN', ...labels, why });
        this.#noteAvailability(server);
        this.#changed(server);
      },
    });
  }

  #stopProber({ target }: Server, prober: AddressProber): void {
    prober.stop();
    this.#runtime.metrics.targetUp.remove({ target, address: formatTarget(prober.server) });
  }

  /** Probes that only look for a lost server do not make one unready: it may ignore OPTIONS, or refuse them. */
  #noteAvailability(server: Server): void {
    const down = server.settings?.probe && this.#probers.get(server)?.find(({ isUp }) => !isUp);
    server.whyDown = down?.whyDown ?? '';
  }

  #settled(server: Server, result: ProbeResult): void {
    if (result === 'answered') {
      server.hasAnswered = true;
      server.answeredMs = this.#runtime.wallMs();
      server.mayHaveEnded = false;
      this.noteAlive(server);
      return;
    }
    server.silences = result === 'silent' ? server.silences + 1 : 0;
    server.isLost &&= result === 'silent';
    this.unanswering.add(server);
    this.#changed(server);
  }
}

function probeOf({ isWatched, mayHaveEnded, settings }: Server): TargetProbe | undefined {
  return settings?.probe ?? (isWatched || mayHaveEnded ? DEFAULT_PROBE : undefined);
}
