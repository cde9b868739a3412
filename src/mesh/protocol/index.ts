export { STALL_LIMIT_MS } from './evidence.ts';
export { isNewer } from './copy-store.ts';
export { Bits } from './digest.ts';
export { LONGEST_OUTAGE_MS } from './ended-keys.ts';
export { Mesh, type ForwardedRecord, type RecordChange } from './mesh.ts';
export type {
  Member,
  MeshOptions,
  MeshTuning,
  PeerConfig,
  RecordSource,
  Role,
  RosterConfig,
  ShardConfig,
} from './options.ts';
export type { Merged, MeshEffect, NoteCode, RemoteCopies, ReplicatedRecord, TakenOver } from './effects.ts';
export { TAKEOVER_AFTER_MS } from './options.ts';
export type { BrokenCode } from './frame.ts';
export type { ClaimReason, Owner } from './owner.ts';
export type { MemberReport, MeshReport, ShardReport } from './report.ts';
export type { Journal } from './journal.ts';
export { savedPart, type SavedPart } from './saved-part.ts';
export type { VoterAddress } from './lists-file.ts';
export type { SiteList } from './site-list.ts';
export type { ListsReport } from './site-lists.ts';
export { decodeVoterFile, encodeVoterFile, padVoterFile, type VoterState } from './voter-file.ts';
export type { FrameRange } from './message.ts';
