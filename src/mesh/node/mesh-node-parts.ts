import type { HostNames } from '../../runtime/address-lookup.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { MeshEffect, RecordSource } from '../protocol/index.ts';
import type { MeshInstruments } from './instruments.ts';
import type { KeyRing } from './key-ring.ts';
import type { MeshConfig } from './mesh-config.ts';
import type { SavedCallsOptions } from './saved-calls.ts';
import type { VoterStore } from './voter-store.ts';

/** Effects that concern the program; the node performs the others itself. */
export type ProgramEffect = Exclude<
  MeshEffect,
  { kind: 'probe' | 'frame' | 'peers' | 'closeStream' | 'save' | 'saveLists' }
>;

export interface MeshNodeParts {
  readonly config: MeshConfig;
  /** Defaults to the keys of the config. Changes of the ring apply to new streams and datagrams. */
  readonly keys?: KeyRing;
  /** Stores this member's state as a voter. */
  readonly store: VoterStore;
  /** Stores the lists of the sites, for a member that follows them (protocol §11). */
  readonly listsStore?: VoterStore | undefined;
  /** Left out by a member that has no copies. */
  readonly savedCalls?: SavedCallsOptions;
  /** Resolves the host names of the peers. Left out by a member whose peers have IP addresses. */
  readonly names?: HostNames;
  readonly source: RecordSource;
  readonly onEffect: (effect: ProgramEffect) => void;
  readonly log: Logger;
  readonly metrics: MeshInstruments;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** Returns unpredictable numbers in [0, 1). */
  readonly random: () => number;
  /** If it returns false, datagrams are ignored. */
  readonly mayAnswer?: () => boolean;
}
