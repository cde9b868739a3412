// The wire format of the mesh: each message and each field has a number. Pods of different releases share a mesh, so
// these numbers never change.

import { NO_BYTES } from '../../common/codec-reader.ts';
import {
  bytes,
  flag,
  list,
  oneOf,
  optional,
  shape,
  struct,
  text,
  uint,
  union,
  type FieldType,
} from '../../common/codec.ts';
import type { Owner } from './owner.ts';
import { siteList } from './site-list.ts';

const owner: FieldType<Owner | undefined> = optional(
  struct<Owner>({ epoch: [1, uint], pod: [2, text], boot: [3, text] }),
);

/** How far a copy of a shard is. */
export const position = shape({
  shard: [1, text],
  epoch: [2, uint],
  sequence: [3, uint],
  /** Whether the copy is complete up to `sequence`. */
  synced: [4, flag],
});

/** An epoch of a shard. */
export const shardEpoch = shape({ shard: [1, text], epoch: [2, uint] });

/** Fields of a roster's member, in messages and in the voter file, which has field 6 of its own. */
export const rosterMember = {
  pod: [1, text],
  role: [2, oneOf('proxy', 'witness')],
  /** host:port of its mesh listener; '' if unknown. */
  mesh: [3, text],
  /** The voter id that the sender has bound to this name; '' if none. */
  voterId: [4, text],
  /** Whether the voter id differs from the one in an older roster. */
  replaced: [5, flag],
} as const;

/** A former member that a reset of the roster has left out. Its process may still run, partitioned from the others. */
export const lostMember = shape({
  pod: [1, text],
  /** host:port of its mesh listener. */
  mesh: [2, text],
});

/** A record, or the end of one, which has no bytes. */
export const recordItem = shape(
  {
    key: [1, text],
    epoch: [2, uint],
    version: [3, uint],
    ended: [4, flag],
    /** How much longer an end is remembered, in ms; 0 for a live record. */
    keepMs: [7, uint],
    isStale: [5, flag],
    bytes: [6, bytes],
  },
  () => ({ key: '', epoch: 0, version: 0, ended: false, keepMs: 0, isStale: false, bytes: NO_BYTES }),
);

/** The heartbeat of one shard. */
export const heartbeat = shape({
  shard: [1, text],
  epoch: [2, uint],
  sequence: [3, uint],
  /** In the order of succession. */
  standbys: [4, list(text)],
});

/** Whether a voter renews the lease of a shard. */
export const leaseAnswer = shape({
  shard: [1, text],
  epoch: [2, uint],
  renewed: [3, flag],
  /** Highest epoch that the voter has granted. */
  granted: [4, uint],
  /** If not renewed: the newest owner that the voter knows. */
  owner: [5, owner],
  /** Only with sites: the voter counts that owner as dead (protocol §11). */
  isOwnerDead: [6, optional(flag)],
});

/** A pod's request to own a shard in an epoch (protocol §3). */
export const claim = shape({
  shard: [1, text],
  epoch: [2, uint],
  reason: [3, oneOf('dead', 'handover', 'renew', 'vacant')],
  /** Whether the voter only says how it would vote. */
  preVote: [4, flag],
  /** The candidate with the lowest rank wins. */
  rank: [5, uint],
  /** Number of the attempt, so that late votes for an older one are ignored. */
  attempt: [6, uint],
  /** Newest owner that the claimant knows. */
  owner: [7, owner],
  /** In a claim from another site: how long the voter must have missed the owner (protocol §11). */
  waitMs: [8, optional(uint)],
  /** Whether the owner, in the claimant's site, has closed its stream and refused a connection. */
  hasExited: [9, optional(flag)],
});

/** A voter's answer to a claim. */
export const vote = shape({
  shard: [1, text],
  epoch: [2, uint],
  preVote: [3, flag],
  attempt: [4, uint],
  answer: [
    5,
    oneOf(
      'reason',
      'yes',
      'roster',
      'not-a-voter',
      'just-started',
      'floor',
      'granted',
      'owner-known',
      'yield',
    ),
  ],
  /** Highest grant of the voter for this shard. */
  granted: [6, owner],
  /** Newest owner that the voter knows. */
  owner: [7, owner],
});

/** A shard and its owner. */
export const shardOwner = shape({ shard: [1, text], owner: [2, owner] });

/** The version of a record that a copy has. */
export const inventoryItem = shape({ key: [1, text], epoch: [2, uint], version: [3, uint] });

/** A shard for which a prober asks its voters to renew the lease. */
export const ownedShard = shape({
  shard: [1, text],
  epoch: [2, uint],
  /** Whether the prober has no lease for it, and hears no majority of the voters. */
  deaf: [3, flag],
});

/** The frames of a stream whose sequences are higher than `after`, and not higher than `upTo`. */
export const frameRange = shape({ after: [1, uint], upTo: [2, uint] });

/** The sender's end of its stream with the receiver (protocol §2). */
export const streamProgress = shape({
  /** The sequences of the last frames; 0 without a stream. */
  sent: [1, uint],
  received: [2, uint],
  /** How many of the sender's streams with the living proxies of its site are stuck. */
  stuckStreams: [3, uint],
  /** The frames of the receiver that the sender has declared expired; absent if there are none. */
  expired: [4, optional(frameRange)],
});

/** What probes and their responses say about the sender. */
const introduction = {
  boot: [1, text],
  voterId: [2, text],
  nonce: [3, uint],
  roster: [4, uint],
  rosterDigest: [5, uint],
  /** The most resets of a roster that the sender has heard of. */
  resets: [8, uint],
  tableDigest: [6, uint],
  /** Absent for strangers. */
  stream: [10, optional(streamProgress)],
} as const;

/** All messages between members of the mesh. */
export const meshMessage = union({
  /** Introduces a process: the first frame of a stream, repeated when the sender has lost a shard to the receiver. */
  hello: [
    1,
    {
      boot: [1, text],
      voterId: [2, text],
      positions: [3, list(position)],
      /** Whether the sender considers the receiver a guest: neither a member nor a peer (protocol §7). */
      guest: [4, flag],
    },
  ],
  /** The roster that the sender has on disk, with the voter ids it has bound and its highest grants (protocol §7). */
  roster: [
    2,
    {
      number: [1, uint],
      resets: [5, uint],
      members: [2, list(shape(rosterMember))],
      floor: [3, list(shardEpoch)],
      granted: [4, list(shardEpoch)],
      lost: [6, list(lostMember)],
    },
  ],
  /** The newest owners that the sender knows. */
  table: [3, { owners: [1, list(shardOwner)] }],
  /** The owner of a shard asks for the difference between two copies. */
  compare: [
    4,
    {
      shard: [1, text],
      epoch: [2, uint],
      sequence: [3, uint],
      mode: [4, oneOf('gather', 'attach', 'check')],
      /** Number of the comparison, so that late messages of an older one are ignored. */
      round: [5, uint],
      /** `CopyStore.digest`. */
      digest: [6, bytes],
    },
  ],
  /** Response to `compare`, in one or more parts: what the sender has in the buckets that differ. */
  inventory: [
    5,
    {
      shard: [1, text],
      epoch: [2, uint],
      round: [3, uint],
      items: [4, list(inventoryItem)],
      /** Ended records in these buckets, encoded by `EndedKeys`. */
      ended: [5, bytes],
      /** The buckets that differ, one bit each. */
      buckets: [6, bytes],
      last: [7, flag],
    },
  ],
  /** Asks for records. */
  fetch: [6, { shard: [1, text], epoch: [2, uint], round: [3, uint], keys: [4, list(text)] }],
  /** Records that are transferred outside of the ordered stream. */
  records: [
    7,
    {
      shard: [1, text],
      epoch: [2, uint],
      /** Number of the comparison that they belong to; 0 if none. */
      round: [3, uint],
      items: [4, list(recordItem)],
      /** Ended records, encoded by `EndedKeys`. */
      ended: [5, bytes],
      /** Whether they complete the response to a `fetch`. */
      done: [6, flag],
    },
  ],
  /** Flow control: the sender has read one more `inventory` or `records` from this stream. */
  bulkRead: [8, {}],
  /** The standby has been sent everything that it lacked, so its copy is in sync. */
  synced: [9, { shard: [1, text], epoch: [2, uint], sequence: [3, uint] }],
  /** The next part of a shard's ordered stream: takes a copy from sequence `from` to `to`. */
  changes: [
    10,
    {
      shard: [1, text],
      epoch: [2, uint],
      from: [3, uint],
      to: [4, uint],
      /** Whether to acknowledge it at once. */
      prompt: [5, flag],
      items: [6, list(recordItem)],
    },
  ],
  /** A standby acknowledges how far its copies are. */
  ack: [11, { positions: [1, list(position)] }],
  /** Rejects a message because there is a higher epoch. */
  reject: [
    12,
    {
      shard: [1, text],
      epoch: [2, uint],
      /** Highest epoch that the sender has granted. */
      granted: [3, uint],
      owner: [4, owner],
    },
  ],
  /** A standby has missed changes and asks to be compared. */
  resync: [13, { shard: [1, text], epoch: [2, uint] }],
  /** An owner announces its positions and standbys. */
  heartbeat: [14, { shards: [1, list(heartbeat)] }],
  /** The owner permits `to` to claim the shard once its copy has reached `sequence` (protocol §5). */
  release: [15, { shard: [1, text], epoch: [2, uint], to: [3, text], sequence: [4, uint] }],
  /** The owner no longer needs the receiver's copy. */
  dropCopy: [16, { shard: [1, text], epoch: [2, uint] }],
  /** Bytes from the program of one pod to that of another. */
  payload: [17, { bytes: [1, bytes] }],
  /** For each shard, the position up to which the sender may have forgotten ends; `synced` is not used (protocol §6). */
  forgotten: [18, { positions: [1, list(position)] }],
  /** A list that the sender has in force. `isHeard`: the sender itself hears a pod that follows the list's origin. */
  siteList: [19, { list: [1, siteList], isHeard: [2, flag] }],
  /** Asks a peer whether it is alive, and to renew the sender's leases. */
  probe: [32, { ...introduction, owned: [7, list(ownedShard)] }],
  /** Response to a probe. */
  probeResponse: [
    33,
    {
      ...introduction,
      leases: [7, list(leaseAnswer)],
      /** From a fixed voter: the longest lease that its `suspectAfter` allows (protocol §11). */
      maxLeaseMs: [9, optional(uint)],
    },
  ],
  /** Asks a voter to grant claims. */
  voteRequest: [
    34,
    {
      boot: [1, text],
      voterId: [2, text],
      roster: [3, uint],
      rosterDigest: [4, uint],
      claims: [5, list(claim)],
    },
  ],
  /** Response to a vote request. */
  voteResponse: [
    35,
    {
      boot: [1, text],
      voterId: [2, text],
      claimantBoot: [3, text],
      roster: [4, uint],
      votes: [5, list(vote)],
    },
  ],
});
