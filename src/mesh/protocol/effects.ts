import type { FrameRange } from './message.ts';
import type { BrokenCode } from './frame.ts';
import type { ClaimReason, Owner } from './owner.ts';

/** A replicated record, as the program receives it. */
export interface ReplicatedRecord {
  key: string;
  epoch: number;
  version: number;
  /** A view that is valid until the next input to the mesh. */
  bytes: Uint8Array;
  /** The copy comes from disk, or missed updates for more than 5 min: ask the endpoints whether the call still exists. */
  isStale: boolean;
}

/** This pod has become the owner: it holds the lease, and has fetched all copies within reach. */
export interface TakenOver {
  kind: 'takenOver';
  shard: string;
  epoch: number;
  /** The epoch in which this process was elected; lower than `epoch` if it had to claim another one before it could act. */
  firstEpoch: number;
  reason: ClaimReason;
  /** The former owner, which is this process itself for `renew`; undefined at first placement. */
  previous: Owner | undefined;
  /**
   * Whether this pod's copy was in sync when it claimed the shard; if not, CSeqs skip another 1,000,000 (protocol §8).
   * It is always false after the death of an owner in another site.
   */
  inSync: boolean;
  /** For how long no owner is known to have acted for the shard, in ms; Infinity if this pod had no copy. */
  unattendedMs: number;
  /** Whether the records were on disk while no pod had them in memory, even if there are none. */
  restored?: boolean;
  /** The records that the program does not hold yet; for `renew`, those that other pods had in a newer version. */
  records: ReplicatedRecord[];
  /** Whether the pod of `previous` runs a later process by now. */
  restarted?: boolean;
  /** The reason in words, for log, status and Event. */
  why: string;
}

/** Another pod had a newer version of a record of an owned shard, or knew that it had ended. */
export interface Merged {
  kind: 'merged';
  shard: string;
  key: string;
  ended: boolean;
  /** Undefined if the record has ended. */
  record: ReplicatedRecord | undefined;
}

/** The standbys in sync of an owned shard that are in other sites. It precedes the effects that count all standbys (protocol §11). */
export interface RemoteCopies {
  kind: 'remoteCopies';
  shard: string;
  inSync: number;
  /** Highest sequence that one of them has acknowledged. */
  acknowledged: number;
  /** The round trip to the nearest one. */
  rttMs: number;
}

/** What the caller of the mesh must do, or learns from it, in this order. */
export type MeshEffect =
  /** Send this datagram to the pod's mesh address; `mesh` has it if the pod is not a peer. */
  | { kind: 'probe'; to: string; mesh?: string; bytes: Uint8Array }
  /** Write these bytes to the stream with that pod. */
  | { kind: 'frame'; to: string; bytes: Uint8Array }
  /** Replace the peers, and close the streams with all others. `mesh` is '' where only the pod's name is known. */
  | { kind: 'peers'; peers: readonly { pod: string; mesh: string }[] }
  /** Close the stream and reconnect, since its data is corrupt. The mesh already considers it closed. */
  | { kind: 'closeStream'; to: string; code: BrokenCode }
  /** Write the voter file durably, then call `saved(token)`. A file contains everything that earlier ones did. */
  | { kind: 'save'; token: number; bytes: Uint8Array }
  /** Write the lists of the sites, and pass them to the next process in its options. Nothing waits for that. */
  | { kind: 'saveLists'; bytes: Uint8Array }
  /** The lists of the sites have changed. */
  | { kind: 'lists' }
  /** A shard has a new owner. */
  | { kind: 'owner'; shard: string; owner: Owner }
  | TakenOver
  /** This pod is no longer the owner and relays to the new one. */
  | { kind: 'lost'; shard: string; epoch: number; owner: Owner }
  /** A shard that is no longer configured had no records left and is gone. */
  | { kind: 'dropped'; shard: string }
  /** A handover has begun: hold the endpoints' messages for this shard until `lost` or `takenOver`. */
  | { kind: 'paused'; shard: string; epoch: number; to: string }
  /** The lease of an owned shard was gained or lost. For readiness and logs; before acting, ask `mayAct`. */
  | { kind: 'lease'; shard: string; epoch: number; held: boolean }
  | Merged
  /** A standby in sync has acknowledged all changes up to `sequence`. */
  | { kind: 'acknowledged'; shard: string; sequence: number; pod: string }
  /** The number of standbys in sync of an owned shard; with 0, nothing should wait for an acknowledgement. */
  | { kind: 'standbys'; shard: string; inSync: number }
  | RemoteCopies
  /**
   * Another pod's program sent these bytes. `isExpired`: they were stuck, and the sender is told that they have
   * expired.
   */
  | { kind: 'payload'; from: string; bytes: Uint8Array; isExpired?: true }
  /** A peer has declared these frames of the present stream expired, because they are stuck. */
  | { kind: 'expired'; pod: string; frames: FrameRange }
  /** This process was given up: for `by`, which has the newest roster or list, it is neither a member nor a peer. */
  | { kind: 'removed'; by: string; roster: number }
  /** A peer is alive or dead in this pod's view. */
  | { kind: 'member'; pod: string; alive: boolean; reason: string; isIsolated?: boolean }
  /** A new stream with a peer takes payloads. Those on an earlier one may be lost. */
  | { kind: 'linked'; pod: string }
  /** The stream with a peer carries nothing although its probes arrive, or works again. */
  | { kind: 'stream'; pod: string; isStuck: boolean }
  /** Something to log and count. */
  | { kind: 'note'; code: NoteCode; shard: string; pod: string; text: string };

/** Stable codes of notes; append-only. */
export type NoteCode =
  | 'probe-broken'
  | 'probe-stranger'
  | 'frame-broken'
  | 'voter-file-damaged'
  | 'not-a-voter'
  | 'roster-adopted'
  | 'roster-conflict'
  | 'claim-elected'
  | 'claim-refused'
  | 'handover-expired'
  | 'copies-timeout'
  | 'standby-overrun'
  | 'standby-resync'
  | 'drift-repaired'
  | 'copies-discarded'
  | 'record-missing'
  | 'lists-file-damaged'
  | 'list-refused'
  | 'site-problem';
