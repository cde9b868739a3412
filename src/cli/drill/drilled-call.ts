import { podNameOf } from '../../schema/base/member-id.ts';
import type { DialogReport, DialogsReport } from '../../schema/reports/pod-report.ts';
import {
  OUTCOMES_PAGE,
  REACH_PAGE,
  type OutcomesReport,
  type ReachReport,
  type RehomeOutcome,
} from '../../schema/reports/rehome-outcome.ts';
import { askPods, askStatus, type PodSource } from '../pods/ask-pods.ts';
import type { LastCallMove } from '../moves/call-move-access.ts';
import type { ConsoleContext } from '../console-context.ts';
import { OrderError } from '../pods/give-order.ts';
import { shutOut } from './checks.ts';

export const POLL_MS = 500;
/** How long to wait for a move, in ms. It may have to wait for one re-INVITE to time out, and then for its own. */
const MOVED_WITHIN_MS = 90_000;
/**
 * How long to wait for a registration, in ms. The re-home has already waited for the REGISTER, so only a slow registrar
 * needs this time.
 */
const REGISTERED_WITHIN_MS = 5_000;
/** The time between two readings of the packet counts, in ms. It is longer than a pod caches them. */
const LISTEN_MS = 2_500;

/** What a drill can do with its call, and learn about it. Methods reject with OrderError. */
export class DrilledCall {
  /** The member id of the pod that had the call last. */
  pod: string;
  readonly #id: string;
  readonly #pods: ReadonlyMap<string, PodSource>;
  readonly #readMove: () => Promise<LastCallMove>;
  readonly #context: ConsoleContext;

  /** `pods` are by member id. */
  constructor(
    { id, owner }: DialogReport,
    pods: ReadonlyMap<string, PodSource>,
    readMove: () => Promise<LastCallMove>,
    context: ConsoleContext,
  ) {
    this.pod = owner;
    this.#id = id;
    this.#pods = pods;
    this.#readMove = readMove;
    this.#context = context;
  }

  /** The call as its owner lists it; undefined once it has ended. */
  async find(): Promise<DialogReport | undefined> {
    const { failures, reports } = await askPods<DialogsReport>(
      [...this.#pods.values()],
      `/debug/dialogs?id=${this.#id}`,
    );
    const [found] = reports.flatMap(({ dialogs, pod }) => dialogs.filter(({ owner }) => owner === pod));
    if (!found && failures.length > 0) throw new OrderError(failures.join('\n'));
    this.pod = found?.owner ?? this.pod;
    return found;
  }

  /**
   * Has all pods try the endpoints of the call. If a pod gets no response, the survey is repeated once, since a packet
   * may have been lost.
   */
  async survey(): Promise<ReachReport> {
    const first = await this.#ask<ReachReport>(this.pod, REACH_PAGE);
    if (first.legs.flatMap(shutOut).length === 0) return first;
    const second = await this.#ask<ReachReport>(this.pod, REACH_PAGE);
    for (const [leg, { pods }] of first.legs.entries())
      for (const each of pods)
        each.reaches ||=
          second.legs[leg]?.pods.some(({ pod, reaches }) => pod === each.pod && reaches) === true;
    return first;
  }

  /** The outcomes of all re-homes of the call by this pod, the oldest first. */
  async outcomesAt(pod: string): Promise<RehomeOutcome[]> {
    const { outcomes } = await this.#ask<OutcomesReport>(pod, OUTCOMES_PAGE);
    return outcomes.filter((outcome) => outcome.pod === pod);
  }

  /** Whether the relay gets packets from the caller, and from the callee; empty if no relay tells. */
  async listen(): Promise<boolean[]> {
    const before = (await this.find())?.packets;
    if (!before) return [];
    await this.#context.pause(LISTEN_MS);
    const after = (await this.find())?.packets;
    if (!after || this.#context.interrupted.aborted) return [];
    return [after.callerPackets !== before.callerPackets, after.calleePackets !== before.calleePackets];
  }

  /** Resolves to why a pod has not registered at a target that an order has given it; '' if it has. */
  async whyUnregistered(pod: string, target: string): Promise<string> {
    const { interrupted, pause } = this.#context;
    const source = this.#pods.get(pod);
    let why = '';
    for (let waitedMs = 0; waitedMs < REGISTERED_WITHIN_MS && !interrupted.aborted; waitedMs += POLL_MS) {
      const { reports } = await askStatus(source ? [source] : []);
      const own = reports[0]?.targetRegistrations?.find((each) => each.target === target);
      if (own?.registered === true) return '';
      why = own?.why ?? why;
      await pause(POLL_MS);
    }
    return why || 'no answer yet';
  }

  /** Moves the call with the registrations at these targets, and waits for its endpoints. Resolves to what went wrong; '' for nothing. */
  async moveTo(pod: string, registrations: readonly string[] = []): Promise<string> {
    const { interrupted, pause } = this.#context;
    const id = `drill ${new Date().toISOString()}`;
    let last = await this.#readMove();
    if (last.underWay)
      throw new OrderError('a move of calls is under way; "rehome move-calls --cancel" ends it');
    await last.request({
      id,
      to: podNameOf(pod),
      calls: `id=${this.#id}`,
      ...(registrations.length > 0 && { registrations: [...registrations] }),
    });
    for (let waitedMs = 0; waitedMs < MOVED_WITHIN_MS && !interrupted.aborted; waitedMs += POLL_MS) {
      await pause(POLL_MS);
      last = await this.#readMove();
      const result = resultOf(id, last);
      if (result !== undefined) return result;
    }
    if (last.underWay?.id === id) await last.request(undefined);
    return interrupted.aborted ? 'the drill was interrupted' : 'the move has not ended in time';
  }

  async #ask<Report>(pod: string, page: string): Promise<Report> {
    const source = this.#pods.get(pod);
    const { failures, reports } = await askPods<Report>(source ? [source] : [], `${page}?id=${this.#id}`);
    if (reports[0] === undefined) throw new OrderError(failures.join('\n'));
    return reports[0];
  }
}

/** What went wrong in the move with this id, or '' if the call has moved; undefined until the move has ended. */
function resultOf(id: string, { progress, underWay }: LastCallMove): string | undefined {
  if (progress?.id !== id || underWay) return undefined;
  if (progress.moved > 0) return '';
  return progress.failures[0]?.reason ?? (progress.reason || 'the call has ended, or the move was cancelled');
}
