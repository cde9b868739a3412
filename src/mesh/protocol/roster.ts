// The roster is the numbered list of voters (protocol §7). Each member binds the voter id that it meets under a name to
// that name, and an id has a vote once a majority has bound it. So a process that has lost its voter file, and with it
// its grants, cannot vote again under the same roster number.

import { flat } from '../../common/flat.ts';
import { MAX_RESETS } from '../../common/epoch.ts';
import type { MeshCore } from './core.ts';
import type { Directory } from './directory.ts';
import type { LostMember, RosterFrame, ShardEpoch } from './message.ts';
import type { RosterConfig } from './options.ts';
import type { Peer } from './peer.ts';
import { digestOf, epochs, floorOf, MAX_LOST, successor } from './stored-roster.ts';
import type { StoredMember, StoredRoster, VoterState } from './voter-file.ts';
import type { VoterMemory } from './voter-memory.ts';

export interface RosterParts {
  core: MeshCore;
  memory: VoterMemory;
  directory: Directory;
}

/** The list of voters in force, and the voter id behind each name (protocol §7). */
export class Roster {
  readonly #core: MeshCore;
  readonly #memory: VoterMemory;
  readonly #directory: Directory;
  /** The roster in force. */
  #stored: StoredRoster;
  /** A newer roster that is being written to disk. */
  #next: StoredRoster | undefined;
  /** Members whose binding to a voter id is on disk. */
  #savedBindings = new Set<string>();
  /** Bindings that are being written. They are announced together, since each announcement lists all members for all peers. */
  #unsavedBindings = 0;
  /** The latest roster frame of each peer. */
  readonly #frames = new Map<string, RosterFrame>();
  #digest = 0;
  /** The voter id of each member that has a vote; computed when needed. */
  #voterIds: ReadonlyMap<string, string> | undefined;
  /** When this process started to use the roster in force. */
  adoptedAtMs: number;
  #conflictReported = false;
  /** The most resets that a peer has reported for its roster. */
  #resetsSeen = 0;
  /** Whether a roster in force has named this process since its start. */
  #wasMember = false;
  #isRemoved = false;

  constructor({ core, memory, directory }: RosterParts, stored: VoterState | undefined) {
    this.#core = core;
    this.#memory = memory;
    this.#directory = directory;
    this.adoptedAtMs = core.nowMs;
    const config = core.settings.roster;
    this.#stored = stored?.roster ?? { number: 0, resets: 0, members: [], lost: [] };
    if (config.number > this.#stored.number) {
      this.#stored = successor(this.#stored, config);
      memory.raiseFloor(floorOf(config));
      memory.touch();
    }
    this.#savedBindings = new Set(
      this.#stored.members.filter((member) => member.voterId !== '').map((member) => member.pod),
    );
    this.#apply();
    // A voter that is alone in the roster can bind its id at once, without any peer's confirmation.
    this.#bindSelf();
  }

  get number(): number {
    return this.#stored.number;
  }

  get resets(): number {
    return this.#stored.resets;
  }

  /**
   * Whether this process must not act, claim or grant: its roster was reset meanwhile, so the majority that it may belong to was given
   * up.
   */
  get isFenced(): boolean {
    return this.#resetsSeen > this.#stored.resets;
  }

  /** The most resets that this process has heard of. */
  get resetsSeen(): number {
    return this.#resetsSeen;
  }

  /** Former members that have to learn that they were given up. */
  get lost(): readonly LostMember[] {
    return this.#stored.lost;
  }

  /** Hash over the number and the members. */
  get digest(): number {
    return this.#digest;
  }

  get members(): readonly StoredMember[] {
    return this.#stored.members;
  }

  get majority(): number {
    return Math.floor(this.#stored.members.length / 2) + 1;
  }

  /** The newest roster, which may not be on disk yet. */
  get latest(): StoredRoster {
    return this.#next ?? this.#stored;
  }

  /** Whether a peer has other members under the same number. Nothing is granted until there is a higher number. */
  get conflict(): boolean {
    return this.#conflictingPeer() !== undefined;
  }

  /** Whether the peer has other members under the same number. */
  conflictsWith(peer: Peer): boolean {
    return peer.roster === this.number && peer.rosterDigest !== 0 && peer.rosterDigest !== this.#digest;
  }

  /** Reports a conflict once, when it begins. */
  reportConflict(): void {
    const peer = this.#conflictingPeer();
    if (peer !== undefined && !this.#conflictReported) {
      const text = `roster ${String(this.number)} has other members on ${peer.pod}; nothing is granted`;
      this.#core.note('roster-conflict', { pod: peer.pod }, text);
    }
    this.#conflictReported = peer !== undefined;
  }

  /** Whether this voter id has the pod's vote, because a majority of the members has bound it to the name. */
  isVoter(pod: string, voterId: string): boolean {
    this.#voterIds ??= this.#countBindings();
    return voterId !== '' && this.#voterIds.get(pod) === voterId;
  }

  /** Whether this process has a vote. */
  get selfVotes(): boolean {
    return this.isVoter(this.#core.pod, this.#memory.voterId);
  }

  isMember(pod: string): boolean {
    return this.#member(pod) !== undefined;
  }

  /** The other pods whose current process has a vote. */
  voters(): string[] {
    const voters: string[] = [];
    for (const { pod } of this.#stored.members)
      if (pod !== this.#core.pod && this.isVoter(pod, this.#core.peers.get(pod)?.voterId ?? ''))
        voters.push(pod);
    return voters;
  }

  /** Binds a peer's voter id to its name, unless another one is bound. */
  bindPeer(peer: Peer): void {
    this.#bind(peer.pod, peer.voterId);
    this.#bindSelf();
  }

  /** Takes note of the resets of a peer's roster. */
  noteResets(resets: number): void {
    if (resets <= MAX_RESETS) this.#resetsSeen = Math.max(this.#resetsSeen, resets);
  }

  /** Takes over a newer roster, or the bindings that a peer has for this one. */
  receive(peer: Peer, frame: RosterFrame): void {
    this.#frames.set(peer.pod, frame);
    this.#voterIds = undefined;
    peer.roster = frame.number;
    peer.rosterDigest = digestOf(frame);
    if (frame.number > this.latest.number) this.adopt(frame);
    this.#noticeRemoval(peer, frame);
    if (frame.number !== this.number || this.conflictsWith(peer)) return;
    this.#addLost(frame.lost);
    if (frame.resets > this.resets) {
      this.#stored.resets = frame.resets;
      this.#memory.touch();
    }
    for (const member of frame.members)
      if (member.pod !== this.#core.pod) this.#bind(member.pod, member.voterId);
    this.#bindSelf();
  }

  /** Writes a newer roster to disk, then puts it in force. Ignores older ones. */
  adopt(roster: RosterConfig | RosterFrame): void {
    if (roster.number <= this.latest.number) return;
    this.#next = successor(this.#stored, roster);
    this.#memory.raiseFloor(floorOf(roster));
    this.#memory.touch();
    const next = this.#next;
    this.#memory.whenSaved(() => {
      if (this.#next === next) this.#activate(next);
    });
  }

  /** The roster and bindings that are on disk, for a peer. */
  frame(): RosterFrame {
    const list = (epochs: Iterable<readonly [string, number]>): ShardEpoch[] =>
      [...epochs].map(([shard, epoch]) => ({ shard, epoch }));
    const highest = this.#memory.highest();
    return {
      kind: 'roster',
      number: this.number,
      resets: this.resets,
      members: this.#stored.members.map(({ pod, role, mesh, voterId, replaced }) => ({
        pod,
        role,
        mesh,
        voterId: this.#savedBindings.has(pod) ? voterId : '',
        replaced,
      })),
      floor: list([...highest.keys()].map((shard) => [shard, this.#memory.floor(shard)] as const)),
      granted: list(highest),
      lost: this.#stored.lost,
    };
  }

  /**
   * Reports that this process was given up: a peer treats it as a guest, and has the newest roster, which does not name
   * it. That does not apply to a new pod that its peers do not know yet, since it has never been a member.
   */
  #noticeRemoval({ pod, link }: Peer, { number, members }: RosterFrame): void {
    if (this.#isRemoved || !this.#wasMember || link?.isGuestThere !== true) return;
    if (number < this.latest.number || members.some((member) => member.pod === this.#core.pod)) return;
    this.#isRemoved = true;
    this.#core.emit({ kind: 'removed', by: pod, roster: number });
  }

  /** A new pod learns from its peers which members a reset has left out. */
  #addLost(lost: readonly LostMember[]): void {
    const added = lost.filter(
      ({ pod }) => !this.isMember(pod) && !this.lost.some((each) => each.pod === pod),
    );
    if (added.length === 0) return;
    this.#stored.lost = [...added, ...this.lost].slice(0, MAX_LOST);
    this.#memory.touch();
  }

  #activate(next: StoredRoster): void {
    this.#stored = next;
    this.#next = undefined;
    this.adoptedAtMs = this.#core.nowMs;
    this.#savedBindings = new Set();
    this.#voterIds = undefined;
    this.#apply();
    this.#core.note(
      'roster-adopted',
      {},
      `adopted roster ${String(next.number)} with ${String(next.members.length)} voters`,
    );
    for (const peer of this.#core.peers.values()) this.#bind(peer.pod, peer.voterId);
    this.#bindSelf();
    this.announce();
    this.#core.wakeAt(this.#core.nowMs);
  }

  /** Forgets a pod that is no longer a peer. */
  removePeer(pod: string): void {
    this.#frames.delete(pod);
    this.#voterIds = undefined;
  }

  /** Sends the roster to all connected peers. */
  announce(): void {
    this.#core.broadcast(this.#core.connectedPeers(), this.frame());
  }

  #conflictingPeer(): Peer | undefined {
    return [...this.#core.peers.values()].find((peer) => this.conflictsWith(peer));
  }

  #apply(): void {
    this.#directory.setMembers(this.#stored.members);
    this.#digest = digestOf(this.#stored);
    this.#wasMember ||= this.isMember(this.#core.pod);
    this.noteResets(this.resets);
  }

  /** Finds the voter id of each member that a majority of the members has bound to its name. */
  #countBindings(): Map<string, string> {
    const lists = this.#memberFrames().map((frame) => frame.members);
    if (this.isMember(this.#core.pod)) lists.push(this.frame().members);
    const bindings = lists.map((list) => new Map(list.map(({ pod, voterId }) => [pod, voterId])));
    const voterIds = new Map<string, string>();
    for (const { pod } of this.#stored.members) {
      const counts = new Map<string, number>();
      for (const binding of bindings) {
        const id = binding.get(pod) ?? '';
        counts.set(id, (counts.get(id) ?? 0) + 1);
      }
      for (const [id, count] of counts) if (count >= this.majority) voterIds.set(pod, flat(id));
    }
    return voterIds;
  }

  /** The latest frames of the other members about the roster in force. */
  #memberFrames(): RosterFrame[] {
    return [...this.#frames]
      .filter(([pod, frame]) => frame.number === this.number && this.isMember(pod))
      .map(([, frame]) => frame);
  }

  #member(pod: string): StoredMember | undefined {
    return this.#stored.members.find((member) => member.pod === pod);
  }

  #bind(pod: string, voterId: string): void {
    const member = this.#member(pod);
    if (member?.voterId !== '' || voterId === '') return;
    member.voterId = voterId;
    member.replaced = member.formerId !== '' && member.formerId !== voterId;
    this.#memory.touch();
    this.#unsavedBindings++;
    this.#memory.whenSaved(() => {
      if (this.#member(pod) === member) this.#savedBindings.add(pod);
      this.#voterIds = undefined;
      if (--this.#unsavedBindings === 0) this.announce();
    });
  }

  /**
   * Binds this process's own voter id, once a majority has confirmed that it knows no other id under this name. A voter that lost its
   * file has also lost its grants, so it must not vote under its old name. If the id replaces another one, this voter does not count
   * towards that majority.
   */
  #bindSelf(): void {
    const own = this.#member(this.#core.pod);
    if (own?.voterId !== '') return;
    const frames = this.#memberFrames();
    const entries = frames.map((frame) => frame.members.find((member) => member.pod === own.pod));
    const other = entries.find(
      (member) => member?.voterId !== '' && member?.voterId !== this.#memory.voterId,
    );
    if (other !== undefined) {
      const advice = this.#core.settings.followsLists
        ? 'raise spec.sites.rosterNumber, or roster.number in the config file'
        : 'without an operator, raise roster.number in all config files';
      this.#core.note(
        'not-a-voter',
        {},
        `the roster has another voter id for ${own.pod}, so this pod has no vote until the next roster; ${advice}`,
      );
      return;
    }
    const replaced = entries.some((member) => member?.replaced === true);
    if (this.#memory.fresh && frames.length + (replaced ? 0 : 1) < this.majority) return;
    if (this.#memory.fresh)
      for (const frame of frames) this.#memory.raiseFloor(epochs([...frame.floor, ...frame.granted]));
    this.#bind(own.pod, this.#memory.voterId);
  }
}
