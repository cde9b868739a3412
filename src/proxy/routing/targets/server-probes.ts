import { groupBy } from '../../../common/group-by.ts';
import { DEFAULT_PROBE, formatTarget, type TargetProbe } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ReachRow } from '../../cluster/reach/reach-table.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';
import { AddressProber, NO_ANSWER, type AddressProberParts, type ProbeResult } from './address-prober.ts';
import type { Server, ServerPath } from './server.ts';

export type ServerProbesParts = AddressProberParts;

/** The first checks of servers are so far apart, in ms. */
const SPACING_MS = 20;
/**
 * Only calls can show whether a server works that may ignore OPTIONS. After it has left a call without a response, its
 * target is tried last for `avoided`, and it counts as down for `down`, in ms.
 */
const MISSED_CALL_MS = { avoided: 60_000, down: 300_000 };

/** Has a prober for each server and transport, and writes the results of the regular probes into the server. */
export class ServerProbes {
  /** The servers whose last probe has had no answer, or whose first one has had none yet. */
  readonly unanswering: Set<Server> = new Set();
  readonly #runtime: Runtime;
  readonly #parts: ServerProbesParts;
  readonly #changed: (server: Server) => void;
  readonly #probers = new Map<Server, readonly AddressProber[]>();
  readonly #byRow = new Map<ReachRow | undefined, { prober: AddressProber; server: Server }>();
  #lastTurnMs = -Infinity;

  constructor(runtime: Runtime, parts: ServerProbesParts, changed: (server: Server) => void) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#changed = changed;
  }

  /** Whether a server gets regular probes. */
  has(server: Server): boolean {
    return this.#probers.get(server)?.[0]?.isRegular === true;
  }

  at(row: ReachRow | undefined): AddressProber | undefined {
    return this.#byRow.get(row)?.prober;
  }

  serverAt(row: ReachRow): Server | undefined {
    return this.#byRow.get(row)?.server;
  }

  /** The rows of a server in the table of which pod reaches it. */
  rowsOf(server: Server): ReachRow[] {
    return this.#probers.get(server)?.map(({ row }) => row) ?? [];
  }

  /** Re-evaluates the availability of a server after its row in the `ReachTable` has changed. */
  review(row: ReachRow | undefined): void {
    const { server } = this.#byRow.get(row) ?? {};
    if (!server) return;
    const { whyDown } = server;
    this.#noteAvailability(server);
    if (server.whyDown !== whyDown) this.#changed(server);
  }

  /** Begins the checks that were left out for want of another pod, or because they were turned off. */
  resumeChecks(): void {
    for (const { prober } of this.#byRow.values()) prober.resume();
  }

  /** Whether the probes that the user has asked for fail over the transport of `address`. */
  isDown(server: Server, { transport }: TargetServer): boolean {
    if (server.whyDown === '') return false;
    const probers = this.#probers.get(server) ?? [];
    return probers.some((each) => each.server.transport === transport && each.whyDown !== '');
  }

  /** Whether the probes of a server fail, but nothing shows that it is down: it may ignore OPTIONS. */
  isUnproven(server: Server): boolean {
    return this.#isUnproven(server, MISSED_CALL_MS.down);
  }

  /** Whether a server that counts as down should get a call, because nothing else can show that it works. */
  needsCall(server: Server): boolean {
    return this.#isUnproven(server, MISSED_CALL_MS.avoided);
  }

  #isUnproven(server: Server, withinMs: number): boolean {
    return server.whyDown === NO_ANSWER && server.mayIgnoreProbes && !this.#hasMissedCall(server, withinMs);
  }

  /** Whether the target of a server is known to work without answering OPTIONS. */
  ignoresProbes(server: Server): boolean {
    return (
      server.mayIgnoreProbes &&
      !this.#hasMissedCall(server, MISSED_CALL_MS.down) &&
      server.siblings.some(({ isHeard }) => isHeard)
    );
  }

  #hasMissedCall({ missedCallMs }: Server, withinMs: number): boolean {
    return this.#runtime.monotonicMs() - missedCallMs < withinMs;
  }

  /** The server of a row has responded to a request other than a probe. */
  noteResponse(row: ReachRow): void {
    const server = this.serverAt(row);
    if (!server) return;
    server.isHeard = true;
    server.missedCallMs = -Infinity;
  }

  /** The server of a row has left a new call without a response. */
  noteMissedCall(row: ReachRow): void {
    const server = this.serverAt(row);
    if (server) server.missedCallMs = this.#runtime.monotonicMs();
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
    if (server.paths.length === 0 || !server.isReached) {
      this.stop(server);
      return;
    }
    if (this.has(server) !== (probe !== undefined)) this.#restart(server, probe);
    const former = this.#probers.get(server) ?? [];
    const byTransport = groupBy(server.paths, ({ address }) => address.transport);
    const paths = [...byTransport.values()].flatMap((alike) => alike.slice(0, 1));
    const probers = paths.map((path) => {
      const known = former.find((each) => each.server.transport === path.address.transport);
      known?.adjust({ ...path, target: server.target, probe });
      return known ?? this.#start(server, path, probe);
    });
    for (const prober of former) if (!probers.includes(prober)) this.#stopProber(prober);
    this.#probers.set(server, probers);
    this.#noteAvailability(server);
  }

  /** Probes a server now, because its Service says something new of it. */
  probeSoon(server: Server): void {
    for (const prober of this.#probers.get(server) ?? []) prober.probeSoon();
  }

  stop(server: Server): void {
    if (!server.isReached && !this.#probers.has(server)) return;
    for (const prober of this.#probers.get(server) ?? []) this.#stopProber(prober);
    this.#probers.delete(server);
    this.#restart(server, undefined);
  }

  /** Resets a server's probe state when its regular probes begin, or end (`probe` is undefined). */
  #restart(server: Server, probe: TargetProbe | undefined): void {
    if (probe) {
      this.unanswering.add(server);
      return;
    }
    this.unanswering.delete(server);
    Object.assign(server, { isLost: false, silences: 0, whyDown: '' } satisfies Partial<Server>);
  }

  noteAlive(server: Server): void {
    if (!this.unanswering.delete(server)) return;
    Object.assign(server, { isLost: false, silences: 0 } satisfies Partial<Server>);
    this.#changed(server);
  }

  #start(server: Server, path: ServerPath, probe: TargetProbe | undefined): AddressProber {
    const { log } = this.#runtime;
    const labels = { target: server.target, address: formatTarget(path.address) };
    const probed = { ...path, target: server.target, probe };
    const prober = new AddressProber(this.#parts, probed, {
      isChecked: () => server.listing === 'ready',
      ignoresProbes: () => this.ignoresProbes(server),
      takeTurn: this.#takeTurn.bind(this),
      settled: this.#settled.bind(this, server),
      changed: (isUp, why) => {
        if (server.settings?.probe === undefined) return;
        if (isUp) log.info('target address available', { code: 'TARGET_UP', ...labels, why });
        else log.warn('target address unavailable; trying it last', { code: 'TARGET_DOWN', ...labels, why });
        this.#noteAvailability(server);
        this.#changed(server);
      },
    });
    this.#byRow.set(prober.row, { prober, server });
    return prober;
  }

  #takeTurn(): number {
    const nowMs = this.#runtime.monotonicMs();
    this.#lastTurnMs = Math.max(nowMs, this.#lastTurnMs) + SPACING_MS;
    return this.#lastTurnMs - nowMs;
  }

  #stopProber(prober: AddressProber): void {
    prober.stop();
    this.#byRow.delete(prober.row);
  }

  /**
   * Sets `whyDown` from the probes, but only if the target has `probe`. Probes that only look for a lost server do not
   * make it unready, since it may ignore or refuse OPTIONS.
   */
  #noteAvailability(server: Server): void {
    const down = server.settings?.probe && this.#probers.get(server)?.find(({ whyDown }) => whyDown !== '');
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
