import { ExpiredFrames } from './expired-frames.ts';
import { FrameDecoder } from './frame.ts';
import type { Inventory, OwnedShard, Records } from './message.ts';
import type { Role } from './options.ts';
import { StreamWatch } from './stream-watch.ts';

const FIRST_RTT_MS = 5;

/** An open stream with a peer. */
export class PeerLink {
  decoder = new FrameDecoder();
  /** Sequence of the last frame sent. */
  sequence = 0;
  readonly expired: ExpiredFrames = new ExpiredFrames();
  /** Whether the peer's `hello` has arrived. */
  greeted = false;
  /** Whether the peer considers this process a guest (protocol §7). */
  isGuestThere = false;
  /** Parts of comparisons that wait until the peer has read earlier ones. */
  waitingBulk: (Inventory | Records)[] = [];
  /** Sizes of the parts that were sent but not read yet, oldest first, and their sum. */
  unreadBulk: number[] = [];
  unreadBulkBytes = 0;
}

/** A probe that waits for its answer. */
export interface SentProbe {
  atMs: number;
  owned: readonly OwnedShard[];
}

/** What this process knows about a peer. */
export class Peer {
  pod: string;
  role: Role;
  /** '' if unknown, and in a cluster without sites. */
  site = '';
  /** Boot id of its current process; '' before the first contact. */
  boot = '';
  /** When that boot id was first seen. */
  bootSinceMs = -Infinity;
  oldBoots = new Set<string>();
  /** Send time of the latest probe that this boot answered. */
  confirmedAtMs = -Infinity;
  voterId = '';
  roster = 0;
  rosterDigest = 0;
  /** Awake time at which its last datagram arrived. */
  heardAtAwakeMs: number;
  /** Awake time of the first probe since its last answer; Infinity if there is none. */
  askedAtAwakeMs = Infinity;
  /** Awake time at which the peer answered again, after it had been heard without answering. */
  deafUntilAwakeMs = -Infinity;
  /** When the peer closed its stream; -Infinity if it did not, or if there is a new stream. */
  closedAtMs = -Infinity;
  /** When a refused connection proved that its process had ended; -Infinity without such proof. */
  exitedAtMs = -Infinity;
  /** When it last refused a connection after closing its stream, which proves nothing in another site; -Infinity once it answers. */
  refusedAtMs = -Infinity;
  /** The last state that was reported to the program, and when. */
  reportedAlive = false;
  reportedAtMs = -Infinity;
  rttMs = FIRST_RTT_MS;
  /** The longest lease that it allows as a voter. */
  maxLeaseMs = Infinity;
  /** The probes that are not answered yet, by nonce. */
  probes = new Map<number, SentProbe>();
  /** The shards for which the latest probes are not answered yet. */
  unansweredShards = new Set<string>();
  probedAtMs = -Infinity;
  /** When the peer was last sent several probes at once. */
  batchAtMs = -Infinity;
  /** When to probe again if there is no response; Infinity if there is one, or if the peer is dead. */
  repeatAtMs = Infinity;
  tableSentAtMs = -Infinity;
  link: PeerLink | undefined;
  streamsOpened = 0;
  readonly streamWatch: StreamWatch = new StreamWatch();
  /** Shards of which it has copies. */
  heldShards = new Set<string>();

  constructor(pod: string, role: Role, awakeMs: number) {
    this.pod = pod;
    this.role = role;
    this.heardAtAwakeMs = awakeMs;
  }

  /** The sequences of the last frames on the stream; 0 without a stream. */
  get frames(): { sent: number; received: number } {
    return { sent: this.link?.sequence ?? 0, received: this.link?.decoder.sequence ?? 0 };
  }
}

/** Whether the latest probes to a peer still wait for an answer. */
export function isUnanswered(peer: Peer): boolean {
  return peer.probedAtMs > peer.confirmedAtMs || peer.unansweredShards.size > 0;
}
