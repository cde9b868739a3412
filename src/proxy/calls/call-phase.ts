import type { EarlyDialogs } from '../../dialog/record/early-dialogs.ts';
import type { CallEnd } from '../cdr/cdr.ts';
import type { RingingCall } from './ringing/ringing-call.ts';

/** The initial INVITE of a call, until it is answered. */
export interface Setup {
  readonly early: EarlyDialogs;
  /** Version of what `copy` returns; 0 while no copy is needed. */
  readonly version: number;
  /** What another pod needs to continue the call; undefined if it needs no copy of its own. */
  copy(): RingingCall | undefined;
  /**
   * Tries the next address, because the server was lost after it had responded and before it rang.
   * `end`: how the call ends if there is no other address; undefined to keep waiting.
   */
  leaveServer(end: CallEnd | undefined): void;
  /** Ends the call: the caller gets the status, the callee a CANCEL. */
  giveUp(end: CallEnd): void;
  /** Leaves the caller to another pod. */
  withdraw(): void;
}

/** The phase of a call on this pod, with the data that only this phase has. */
export type CallPhase =
  /** The callee has not answered. The pod that got the INVITE finishes this, whoever owns the shard. */
  | { readonly name: 'ringing'; readonly setup: Setup }
  /** Answered; the owner of its shard acts for it. */
  | { readonly name: 'up' }
  /** A BYE has been sent and is not answered yet. */
  | { readonly name: 'ending' }
  /**
   * The call was taken over, but its former owner is still finishing an exchange (protocol §5). The phase ends when
   * that pod has finished or dies, or at `untilMs`.
   */
  | { readonly name: 'awaited'; readonly pod: string; readonly untilMs: number }
  /** Another pod owns the shard; this one still finishes an exchange. */
  | { readonly name: 'finishing' }
  /** Another pod owns the shard; this one sends it what endpoints still send here. */
  | { readonly name: 'relayed' }
  | { readonly name: 'ended' };

export type PhaseName = CallPhase['name'];

/** The phases that may follow each phase. Any phase may also be entered again. */
export const NEXT_PHASES: Readonly<Record<PhaseName, readonly PhaseName[]>> = {
  ringing: ['up', 'ended'],
  up: ['ending', 'awaited', 'finishing', 'relayed', 'ended'],
  // Back to `up` when the BYE is challenged.
  ending: ['up', 'awaited', 'finishing', 'relayed', 'ended'],
  // To `ending` when this pod shuts down and no other one stays.
  awaited: ['up', 'ending', 'relayed', 'ended'],
  // Back to `up` when this pod owns the shard again.
  finishing: ['up', 'relayed', 'ended'],
  relayed: ['up', 'finishing', 'ended'],
  ended: [],
};

export function mayFollow(from: PhaseName, to: PhaseName): boolean {
  return from === to || NEXT_PHASES[from].includes(to);
}
