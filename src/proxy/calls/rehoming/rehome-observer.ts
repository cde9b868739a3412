import type { RehomeEffect } from '../../../policy/rehoming/index.ts';
import type { Call } from '../call.ts';
import type { Ending } from '../ending/call-closer.ts';

/** Observes how the calls of one shard are re-homed. */
export interface RehomeObserver {
  /** Replaces the cause and the Reason with which a 481 ends the call. */
  readonly ending?: Ending | undefined;
  /** A request that re-homes a leg is being sent. */
  requestSent?(): void;
  /** A leg has a new home, or keeps the old one. */
  leg?(call: Call, effect: RehomeEffect & { type: 'home' | 'kept' }): void;
  /** Neither endpoint gets anything for now, because a pod that is partitioned may still carry the call. */
  leftAlone?(call: Call): void;
  /** The call turned out to be over. */
  ended?(call: Call, effect: RehomeEffect & { type: 'ended' }): void;
  /** The call needs nothing more. */
  settled?(call: Call, result: 'rehomed' | 'stopped'): void;
}
