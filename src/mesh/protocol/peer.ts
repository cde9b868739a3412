import { FrameDecoder } from './frame.ts';
import type { Inventory, OwnedShard, Records } from './message.ts';
import type { Role } from './options.ts';

const FIRST_RTT_MS = 5;

/** An open stream with a peer. */
export interface PeerLink {
  decoder: FrameDecoder;
  /** Sequence of the last frame sent. */
  sequence: number;
  /** Whether the peer's `hello` has arrived. */
  greeted: boolean;
  /** Whether the peer considers this process a guest (protocol §7). */
  isGuestThere: boolean;
  /** Parts of comparisons that wait until the peer has read earlier ones. */
  waitingBulk: (Inventory | Records)[];
  /** Sizes of the parts that were sent but not read yet, oldest first, and their sum. */
  unreadBulk: number[];
  unreadBulkBytes: number;
}

/** A stream that has just been opened. */
export function newLink(): PeerLink {
  return {
    decoder: new FrameDecoder(),
    sequence: 0,
    greeted: false,
    isGuestThere: false,
    waitingBulk: [],
    unreadBulk: [],
    unreadBulkBytes: 0,
  };
}

/** A probe that waits for its answer. */
export interface SentProbe {
  atMs: number;
  owned: readonly OwnedShard[];
}

/** What this process knows about a peer. */
export interface Peer {
  pod: string;
  role: Role;
  /** '' if unknown, and in a cluster without sites. */
  site: string;
  /** Boot id of its current process; '' before the first contact. */
  boot: string;
  /** When that boot id was first seen. */
  bootSinceMs: number;
  oldBoots: Set<string>;
  /** Send time of the latest probe that this boot answered. */
  confirmedAtMs: number;
  voterId: string;
  roster: number;
  rosterDigest: number;
  /** Awake time at which its last datagram arrived. */
  heardAtAwakeMs: number;
  /** Awake time of the first probe since its last answer; Infinity if there is none. */
  askedAtAwakeMs: number;
  /** When the peer closed its stream; -Infinity if it did not, or if there is a new stream. */
  closedAtMs: number;
  /** When a refused connection proved that its process had ended; -Infinity without such proof. */
  exitedAtMs: number;
  /** When it last refused a connection after closing its stream, which proves nothing in another site; -Infinity once it answers. */
  refusedAtMs: number;
  /** The last state that was reported to the program, and when. */
  reportedAlive: boolean;
  reportedAtMs: number;
  rttMs: number;
  /** The longest lease that it allows as a voter. */
  maxLeaseMs: number;
  /** The probes that are not answered yet, by nonce. */
  probes: Map<number, SentProbe>;
  /** The shards for which the latest probes are not answered yet. */
  unansweredShards: Set<string>;
  probedAtMs: number;
  /** When it was last sent several probes at once. */
  batchAtMs: number;
  /** When to probe again if there is no response; Infinity if there is one, or if the peer is dead. */
  repeatAtMs: number;
  tableSentAtMs: number;
  link: PeerLink | undefined;
  /** Shards of which it has copies. */
  heldShards: Set<string>;
}

/** A peer that has not been heard from yet. */
export function newPeer(pod: string, role: Role, awakeMs: number): Peer {
  return {
    pod,
    role,
    site: '',
    boot: '',
    bootSinceMs: -Infinity,
    oldBoots: new Set(),
    confirmedAtMs: -Infinity,
    voterId: '',
    roster: 0,
    rosterDigest: 0,
    heardAtAwakeMs: awakeMs,
    askedAtAwakeMs: Infinity,
    closedAtMs: -Infinity,
    exitedAtMs: -Infinity,
    refusedAtMs: -Infinity,
    reportedAlive: false,
    reportedAtMs: -Infinity,
    rttMs: FIRST_RTT_MS,
    maxLeaseMs: Infinity,
    probes: new Map(),
    unansweredShards: new Set(),
    probedAtMs: -Infinity,
    batchAtMs: -Infinity,
    repeatAtMs: Infinity,
    tableSentAtMs: -Infinity,
    link: undefined,
    heldShards: new Set(),
  };
}

/** Whether the latest probes to a peer still wait for an answer. */
export function isUnanswered(peer: Peer): boolean {
  return peer.probedAtMs > peer.confirmedAtMs || peer.unansweredShards.size > 0;
}
