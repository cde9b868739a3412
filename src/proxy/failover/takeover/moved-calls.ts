// Tracks calls that have moved from one shard to another, and keeps the owners of both shards informed, also when
// either shard changes its owner.

import type { DialogRecord, EditableRecord } from '../../../dialog/record/record.ts';
import { encodeRecord } from '../../../dialog/record/snapshot.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { FormerCalls } from '../../calls/former-calls.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';

/** How often the owners of two shards compare what they know of a call that has moved between them, in ms: an end may have got lost. */
const REMIND_MS = 60_000;
const ROUND_MS = 1_000;
/** Maximum number of calls that are compared in a round. */
const REMINDERS = 200;
/**
 * A new owner is told of this many calls at a time, at this interval in ms. All records at once might overflow the
 * stream.
 */
const ANNOUNCEMENTS = { count: 500, everyMs: 100 };

/** A call that has left a shard of this pod. */
export interface Departure {
  /** The newest record that this pod knows. It names the shard that has the call. */
  record: DialogRecord;
  /** Whether the call has left, not only been offered. */
  hasLeft: boolean;
  toldMs: number;
}

export interface MovedCallsParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly formerCalls: FormerCalls;
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly writer: CallWriter;
}

/**
 * Calls that have changed their shard (protocol §5). The former shard keeps a copy that names the new shard. It serves
 * requests with the call's token, and restores the call if the new shard has lost it.
 */
export class MovedCalls {
  readonly #runtime: Runtime;
  readonly #parts: MovedCallsParts;
  /** By former shard and id. */
  readonly #departures = new Map<string, Map<string, Departure>>();
  /** Calls of this pod that were in other shards before, by id. */
  readonly #arrivals = new Map<string, Call>();
  /** Each of these tells a new owner of one call, unless that is no longer needed. */
  readonly #announcements: (() => void)[] = [];
  readonly #announcing: RepeatedTask;
  readonly #rounds: RepeatedTask;

  constructor(runtime: Runtime, parts: MovedCallsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => this.#remind());
    this.#announcing = new RepeatedTask(runtime.wheel, ANNOUNCEMENTS.everyMs, () => this.#announce());
    parts.closer.onClosed((record) => {
      if (record.formerShards.length === 0) return;
      this.#arrivals.delete(record.id);
      for (const shard of record.formerShards) this.tell(shard, shard, record);
    });
  }

  /** The bytes of the copy that a former shard keeps of a call; undefined if the call has not left that shard. */
  read(shard: string, id: string): Uint8Array | undefined {
    const departure = this.#departures.get(shard)?.get(id);
    return departure && encodeRecord(departure.record);
  }

  /** Undefined if a call has neither left this shard, nor been offered to another one. */
  departureOf(shard: string, id: string): Readonly<Departure> | undefined {
    return this.#departures.get(shard)?.get(id);
  }

  /** Whether a shard of this pod needs the record of a call, because the call has left it. */
  has(id: string): boolean {
    for (const calls of this.#departures.values()) if (calls.has(id)) return true;
    return false;
  }

  /** Offers a call to the shard that `record` names: the copies in its current shard get this record. */
  offer(shard: string, record: DialogRecord): void {
    this.#add(shard, { record, hasLeft: false, toldMs: 0 });
  }

  /** Takes an offer back; false if there is none any more, because another pod owns the shard. */
  withdraw(shard: string, id: string): boolean {
    return this.#remove(shard, id);
  }

  /**
   * Records that a call has left a shard of this pod, and tells its new owner. `version` is that of the shard's copy.
   */
  leave(shard: string, record: EditableRecord, version: number): Call {
    const { calls, formerCalls, writer } = this.#parts;
    const known = calls.get(record.id);
    const versions = [version, record.version, known?.record.version ?? 0];
    if (known && isBehind(known.record, record)) {
      writer.adopt(known, record);
      formerCalls.addMoved(known);
      this.#arrivals.delete(record.id);
    }
    const call = known ?? calls.add(record, { name: 'relayed' });
    this.#add(shard, { record, hasLeft: true, toldMs: this.#runtime.monotonicMs() });
    // A late version of the call itself must not replace this copy.
    writer.saveDeparture(shard, { id: record.id, version: Math.max(...versions) + 1 }, false);
    this.tell(record.shard, shard, record);
    this.#rounds.wake();
    return call;
  }

  /**
   * If the newest record shows that the call of a copy has left `shard`, records that and returns the call. Returns
   * undefined if the call is still in `shard`.
   */
  follow(shard: string, { record, version }: { record: EditableRecord; version: number }): Call | undefined {
    const known = this.#parts.calls.get(record.id);
    const leave = (newest: EditableRecord): Call | undefined =>
      newest.shard === shard ? undefined : this.leave(shard, newest, version);
    return known && isBehind(record, known.record) ? this.#parts.writer.edit(known, leave) : leave(record);
  }

  /**
   * Notes that this pod now acts for a moved call. It tells the owners of the former shards, which may have lost their
   * copies.
   */
  arrived(call: Call): void {
    const { record } = call;
    if (record.formerShards.length === 0) return;
    this.#arrivals.set(record.id, call);
    // Saved so that no copy which other pods send back can seem newer.
    this.#parts.writer.saveArrival(call);
    for (const shard of record.formerShards) this.tell(shard, shard, record);
  }

  /** Tells the new owner of a shard about the calls that have moved into or out of that shard. */
  ownerChanged(shard: string): void {
    if (!this.#parts.mesh.owns(shard)) this.#lose(shard);
    const isAnnouncing = this.#announcements.length > 0;
    for (const [former, calls] of this.#departures)
      for (const [id, { hasLeft, record }] of calls)
        if (hasLeft && record.shard === shard)
          this.#announcements.push(this.#announceDeparture.bind(this, former, id));
    for (const [id, call] of this.#arrivals)
      if (!this.isActing(call.record)) this.#arrivals.delete(id);
      else if (call.record.formerShards.includes(shard))
        this.#announcements.push(this.#announceArrival.bind(this, shard, call));
    if (this.#announcements.length > 0) this.#announcing.wake();
    if (!isAnnouncing) this.#announce();
  }

  /** Sends the next batch of announcements. Returns whether any are left. */
  #announce(): boolean {
    for (const announce of this.#announcements.splice(0, ANNOUNCEMENTS.count)) announce();
    return this.#announcements.length > 0;
  }

  #announceDeparture(former: string, id: string): void {
    const departure = this.#departures.get(former)?.get(id);
    if (departure?.hasLeft) this.tell(departure.record.shard, former, departure.record);
  }

  #announceArrival(former: string, { record }: Call): void {
    if (this.isActing(record)) this.tell(former, former, record);
  }

  /** Forgets a departure, because its copy in the former shard has ended. */
  ended(shard: string, id: string): void {
    if (!this.#remove(shard, id)) return;
    const { calls, closer } = this.#parts;
    const call = calls.get(id);
    if (call?.phase.name === 'relayed' && !this.has(id)) closer.forget(call);
  }

  /** Whether this pod acts for the call. */
  isActing({ id, shard }: DialogRecord): boolean {
    const call = this.#parts.calls.get(id);
    return call?.record.shard === shard && call.phase.name !== 'relayed' && this.#parts.mesh.owns(shard);
  }

  /** Tells the owner of the shard `to` that a call has left the shard `former`. */
  tell(to: string, former: string, record: DialogRecord): void {
    const { inbox, mesh, messenger } = this.#parts;
    const owner = mesh.ownerOf(to)?.pod;
    const message: PodMessage = { kind: 'moved', shard: former, record: encodeRecord(record) };
    if (owner === mesh.pod) inbox.deliver(owner, message);
    else if (owner !== undefined) messenger.send(owner, message);
  }

  /**
   * Forgets the departures of a shard that another pod now owns, and which that pod knows too. This pod still relays
   * late messages.
   */
  #lose(shard: string): void {
    const { calls, formerCalls } = this.#parts;
    const departures = this.#departures.get(shard);
    this.#departures.delete(shard);
    for (const { record } of departures?.values() ?? []) {
      const call = calls.get(record.id);
      if (call?.phase.name === 'relayed')
        formerCalls.add(call.record.shard, [call], this.#runtime.monotonicMs());
    }
  }

  /** Repeats the notices that are due to the owners of departed calls. Returns whether there are departures. */
  #remind(): boolean {
    const nowMs = this.#runtime.monotonicMs();
    let left = REMINDERS;
    for (const [shard, calls] of this.#departures)
      for (const departure of calls.values()) {
        if (!departure.hasLeft || nowMs - departure.toldMs < REMIND_MS || left === 0) continue;
        left--;
        departure.toldMs = nowMs;
        this.tell(departure.record.shard, shard, departure.record);
      }
    return this.#departures.size > 0;
  }

  #add(shard: string, departure: Departure): void {
    const calls = this.#departures.get(shard) ?? new Map<string, Departure>();
    this.#departures.set(shard, calls.set(departure.record.id, departure));
  }

  #remove(shard: string, id: string): boolean {
    const calls = this.#departures.get(shard);
    const isRemoved = calls?.delete(id) === true;
    if (calls?.size === 0) this.#departures.delete(shard);
    return isRemoved;
  }
}

/** Whether `one` is from before a move that `other` knows of. No call returns to a former shard. */
export function isBehind(one: DialogRecord, other: DialogRecord): boolean {
  return one.formerShards.length < other.formerShards.length;
}
