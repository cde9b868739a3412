import type { Leg } from '../../../dialog/record/record.ts';
import { isWorthLeaving, type PodFault, type Stakes } from '../../../policy/reach/stepping-back.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { Core } from '../../calls/core.ts';
import type { Dependency } from '../../cluster/pod-message.ts';
import type { ReachRow } from '../../cluster/reach/reach-table.ts';
import type { ComparedPath } from '../../routing/paths/path-comparisons.ts';
import type { Successors } from '../takeover/successors.ts';
import type { MoveBrake } from '../brake/move-brake.ts';
import { flowTo } from '../../transport/flow.ts';
import { hasOperator } from '../handover/has-operator.ts';
import type { QuietListeners } from './quiet-listeners.ts';

/**
 * For how long after a path has begun to fail the pod weighs whether to step back, in ms. Later, it does not step back
 * just because its calls have changed.
 */
const WEIGHED_MS = 60_000;

/** A fault that no gateway can make up for, and the broken paths that show it. */
export interface ShownFault {
  readonly kind: PodFault;
  readonly paths: readonly ComparedPath[];
  /** The listeners whose network is lost. */
  readonly listeners: readonly string[];
}

export interface PodFaultsParts extends Pick<
  Core,
  'calls' | 'comparisons' | 'config' | 'listeners' | 'monotonicMs' | 'reach' | 'servers' | 'silentEndpoints'
> {
  readonly brake: MoveBrake;
  readonly successors: Successors;
  readonly quiet: QuietListeners;
}

/** Finds out from the broken paths whether the whole pod is at fault. `PodFault` lists the cases. */
export class PodFaults {
  readonly #parts: PodFaultsParts;
  #fault: ShownFault | undefined;
  /**
   * Round trips after this time show that the network is back. Earlier ones may have been checks of the fault's own
   * paths.
   */
  #deafSinceMs = 0;

  constructor(parts: PodFaultsParts) {
    this.#parts = parts;
  }

  /**
   * The fault of this pod, if any. A fault is not weighed again while it lasts, since the calls that have shown it
   * leave.
   */
  review(): ShownFault | undefined {
    const { comparisons, monotonicMs, reach } = this.#parts;
    const { examined } = comparisons;
    const broken = examined.filter(
      ({ row }) => row.verdict?.by === 'surveys' && row.verdict.state === 'silent',
    );
    this.#fault &&= this.#restOf(this.#fault, broken);
    if (this.#fault) return this.#fault;
    // Other pods are asked to try phones already now, so that their results are there when a path is proven broken.
    const stranded = this.#stranded(examined.filter((path) => this.#isNew(path) && this.#isDeafOn(path)));
    const failing = broken.filter(({ row }) => row.last.state === 'silent' && reach.isBroken(row));
    this.#fault = this.#find(failing, stranded);
    this.#deafSinceMs = monotonicMs();
    return this.#fault;
  }

  /**
   * What is left of a fault; undefined if it is over. A lost network is back as soon as one of its paths is mended, or
   * anything else gets through.
   */
  #restOf(fault: ShownFault, broken: readonly ComparedPath[]): ShownFault | undefined {
    const { monotonicMs, quiet } = this.#parts;
    const paths = fault.paths.filter((path) => broken.includes(path));
    if (fault.kind !== 'network') return paths.length > 0 ? { ...fault, paths } : undefined;
    if (paths.some(({ row }) => row.last.state === 'reached')) this.#deafSinceMs = monotonicMs();
    const isHeard = fault.listeners.some((listener) => quiet.hasHeard(listener, this.#deafSinceMs));
    return isHeard || paths.length < fault.paths.length ? undefined : fault;
  }

  #find(broken: readonly ComparedPath[], stranded: ReadonlySet<string>): ShownFault | undefined {
    const links = broken.filter(({ row }) => row.dependency.kind === 'pod');
    if (links.length > 0) return { kind: 'link', paths: links, listeners: [] };
    if (!broken.some((path) => this.#isNew(path))) return undefined;
    const resolvesAny = this.#rowsOf('name').some(({ last }) => last.state === 'reached');
    const names = broken.filter(({ row }) => row.dependency.kind === 'name' && !resolvesAny);
    const candidates: ShownFault[] = [
      this.#lostNetwork(broken, stranded),
      { kind: 'dns', paths: names, listeners: [] },
      { kind: 'balancer', paths: broken.filter(({ row }) => this.#sendsThroughBalancer(row)), listeners: [] },
    ];
    return candidates.find(
      ({ kind, paths }) => paths.length > 0 && isWorthLeaving(kind, this.#stakes(paths, stranded)),
    );
  }

  /**
   * The listeners whose network is lost, with their broken paths. All listeners are lost if none has had a round trip
   * since the latest path began to fail.
   */
  #lostNetwork(broken: readonly ComparedPath[], stranded: ReadonlySet<string>): ShownFault {
    const { config, quiet } = this.#parts;
    const sinceMs = Math.max(...broken.map((path) => (path.row.dependency.flow ? path.sinceMs : -Infinity)));
    const all = config.listeners.map(({ name }) => name);
    const listeners = all.some((name) => quiet.hasHeard(name, sinceMs)) ? [...stranded] : all;
    const paths = broken.filter(({ row }) => listeners.includes(row.dependency.flow?.listener ?? ''));
    return { kind: 'network', paths, listeners };
  }

  /**
   * Whether this server sends its requests to an address that the pods share. Only a path that has worked before
   * counts, since an allow list at the server does not stop what the server sends to that address.
   */
  #sendsThroughBalancer(row: ReachRow): boolean {
    const { config, listeners, servers } = this.#parts;
    const { flow } = row.dependency;
    const server = servers.probes.serverAt(row);
    if (!flow || !server || server.calls === 0 || !row.hasWorked) return false;
    const contact = server.settings?.contact ?? listeners.contactOf(flow.listener, flow.transport);
    return (
      contact !== '' || (hasOperator(config) && config.routes.some(({ from }) => from === flow.listener))
    );
  }

  /** Has other pods try a phone on each listener that is silent. Returns the listeners on which only those pods get a response. */
  #stranded(paths: readonly ComparedPath[]): Set<string> {
    const { config, quiet } = this.#parts;
    const silent = config.listeners
      .map(({ name }) => name)
      .filter((name) => paths.some(({ sinceMs }) => !quiet.hasHeard(name, sinceMs)));
    return new Set(silent.filter((listener) => this.#missesPhone(listener)));
  }

  #missesPhone(listener: string): boolean {
    const { calls, reach, silentEndpoints } = this.#parts;
    const isPhone = (leg: Leg): boolean => leg.listener === listener && !reach.rowFor(flowTo(leg));
    for (const { phase, record } of calls.values()) {
      const index = BOTH_LEGS.find((each) => isPhone(record.legs[each]));
      if (phase.name === 'up' && index !== undefined) return silentEndpoints.of(record, index) === 'onlyHere';
    }
    return false;
  }

  #stakes(paths: readonly ComparedPath[], stranded: ReadonlySet<string>): Stakes {
    const { brake, calls, successors } = this.#parts;
    const rows = new Set(paths.map(({ row }) => row));
    const isAffected = (call: Call): boolean =>
      successors.rowsOf(call).some((row) => rows.has(row)) ||
      call.record.legs.some((leg) => stranded.has(leg.listener));
    const own = [...calls.values()].filter(({ phase }) => phase.name === 'up');
    return {
      calls: own.length,
      affectedCalls: own.filter(isAffected).length,
      hasHeldCalls: own.some(brake.keeps()),
      hasWorked: [...rows].some(({ hasWorked }) => hasWorked),
      servers: this.#rowsOf('peer').length,
      affectedServers: rows.size,
    };
  }

  /** Whether the listener of a path has had no round trip since the path began to fail. */
  #isDeafOn({ comparison, row: { dependency, last }, sinceMs }: ComparedPath): boolean {
    const isMissed = last.state === 'silent' && comparison.opinions.length > 0;
    return (
      isMissed &&
      dependency.flow !== undefined &&
      !this.#parts.quiet.hasHeard(dependency.flow.listener, sinceMs)
    );
  }

  #isNew({ sinceMs }: ComparedPath): boolean {
    return this.#parts.monotonicMs() - sinceMs < WEIGHED_MS;
  }

  #rowsOf(kind: Dependency['kind']): ReachRow[] {
    return [...this.#parts.reach.rows].filter(({ dependency }) => dependency.kind === kind);
  }
}
