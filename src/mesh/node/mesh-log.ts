import { BoundedMap } from '../../common/bounded-map.ts';
import type { MeshEffect, NoteCode } from '../protocol/index.ts';
import { CLOSED_BY_PEER } from '../../runtime/closed-by-peer.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { MeshInstruments } from './instruments.ts';
import type { LinkEnd } from './link.ts';
import type { SealFailure } from './probe-seal.ts';

/** Notes that are logged as warnings. */
const WARNINGS: ReadonlySet<NoteCode> = new Set<NoteCode>([
  'frame-broken',
  'voter-file-damaged',
  'not-a-voter',
  'roster-conflict',
  'standby-overrun',
  'record-missing',
  'lists-file-damaged',
  'list-refused',
  'site-problem',
]);
/** Notes that count as drops. */
const DROPS: ReadonlySet<NoteCode> = new Set<NoteCode>(['probe-broken', 'probe-stranger', 'frame-broken']);

/** An equal warning is logged only once in this time, so that a stranger's traffic cannot fill the disk. */
const REPEAT_AFTER_MS = 10_000;
const MAX_REMEMBERED = 1000;
/** For this long after a new roster, a lease may lapse because other voters have not adopted it yet (protocol §4). */
const ADOPTION_MS = 2000;
/**
 * Limit of log lines about leases in `REPEAT_AFTER_MS`. Leases are often lost for lack of CPU time, which logging would
 * worsen.
 */
const MAX_LEASE_LINES = 100;

/** Logs what happens in the mesh, and counts drops. */
export class MeshLog {
  readonly #log: Logger;
  readonly #metrics: MeshInstruments;
  readonly #nowMs: () => number;
  /** The warnings that were logged a moment ago. */
  readonly #warned: BoundedMap<string, true>;
  /** Peers whose death has been logged. */
  readonly #dead = new BoundedMap<string, true>({ count: MAX_REMEMBERED });
  #adoptedAtMs = -Infinity;
  #leaseLines = { count: 0, sinceMs: -Infinity };

  constructor(log: Logger, metrics: MeshInstruments, nowMs: () => number) {
    this.#log = log;
    this.#metrics = metrics;
    this.#nowMs = nowMs;
    this.#warned = new BoundedMap({ count: MAX_REMEMBERED, age: { ms: REPEAT_AFTER_MS, nowMs } });
  }

  /** Logs an effect of the mesh. */
  effect(effect: MeshEffect): void {
    switch (effect.kind) {
      case 'member':
        this.#member(effect);
        return;
      case 'owner':
        this.#log.info('shard has a new owner', {
          shard: effect.shard,
          epoch: effect.owner.epoch,
          owner: effect.owner.pod,
        });
        return;
      case 'lost':
        this.#log.info('lost ownership of shard', {
          shard: effect.shard,
          epoch: effect.epoch,
          owner: effect.owner.pod,
        });
        return;
      case 'paused':
        this.#log.info('shard paused for handover', {
          shard: effect.shard,
          epoch: effect.epoch,
          to: effect.to,
        });
        return;
      case 'lease':
        this.#lease(effect);
        return;
      case 'stream':
        if (effect.isStuck) this.#warn(`stuck ${effect.pod}`, 'mesh stream is stuck', { peer: effect.pod });
        else this.#log.info('mesh stream works again', { peer: effect.pod });
        return;
      case 'note':
        this.#note(effect);
        return;
      default:
    }
  }

  /** A connection failed before it became a stream. */
  rejected(from: string, how: LinkEnd, detail: string): void {
    if (how === 'remote') return;
    this.#metrics.drops.inc({ reason: `mesh_${how}` });
    const fields = { peer: from, how, detail };
    if (this.#isExpected(from, how, detail)) this.#log.debug('mesh connection failed', fields);
    else this.#warn(`rejected ${from} ${how}`, 'mesh connection failed', fields);
  }

  /** A datagram was not a valid probe. */
  dropped(reason: SealFailure, address: string): void {
    this.#metrics.drops.inc({ reason: `probe_${reason}` });
    this.#warn(`dropped ${reason}`, 'dropped invalid mesh datagram', { peer: address, reason });
  }

  /** A probe could not be sent. */
  unsent(pod: string, code: string): void {
    this.#metrics.drops.inc({ reason: 'probe_unsent' });
    this.#warn(`unsent ${pod} ${code}`, 'sending a probe failed', { peer: pod, detail: code });
  }

  /** A stream was opened. */
  opened(pod: string, bootId: string): void {
    this.#log.info('mesh stream opened', { peer: pod, peerBoot: bootId });
  }

  /** A stream has ended. */
  closed(pod: string, why: string): void {
    this.#log.info('mesh stream closed', { peer: pod, why });
  }

  /** The voter file could not be written. */
  saveFailed(error: Error): void {
    this.#warn('save', 'writing the voter file failed; granting nothing until it succeeds', {
      code: 'VOTER_FILE',
      error: error.message,
    });
  }

  /** The lists of the sites could not be written. */
  listsNotSaved(error: Error): void {
    this.#warn('lists', 'lists of the sites not saved; a restarted process will wait for its peers', {
      code: 'LISTS_FILE',
      error: error.message,
    });
  }

  /** Whether one end gave the attempt up, as when two pods dial each other, or it went to a pod that is known to be gone. */
  #isExpected(from: string, how: LinkEnd, detail: string): boolean {
    if (how === 'given-up' || CLOSED_BY_PEER.has(detail)) return true;
    return (how === 'timeout' || how === 'path') && this.#dead.has(from);
  }

  #member({ pod, alive, reason }: Extract<MeshEffect, { kind: 'member' }>): void {
    if (alive) this.#dead.delete(pod);
    else this.#dead.set(pod, true);
    this.#log.info(alive ? 'peer is alive' : 'peer is dead', { peer: pod, why: reason });
  }

  #lease({ shard, epoch, held }: Extract<MeshEffect, { kind: 'lease' }>): void {
    const level = held || this.#nowMs() - this.#adoptedAtMs < ADOPTION_MS ? 'info' : 'warn';
    if (this.#nowMs() - this.#leaseLines.sinceMs >= REPEAT_AFTER_MS)
      this.#leaseLines = { count: 0, sinceMs: this.#nowMs() };
    const count = ++this.#leaseLines.count;
    if (count <= MAX_LEASE_LINES)
      this.#log[level](held ? 'gained lease of shard' : 'lost lease of shard', { shard, epoch });
    else if (count === MAX_LEASE_LINES + 1)
      this.#log[level]('leases of more shards are changing; not logging each');
  }

  #note({ code, shard, pod, text }: Extract<MeshEffect, { kind: 'note' }>): void {
    if (code === 'roster-adopted') this.#adoptedAtMs = this.#nowMs();
    if (DROPS.has(code)) this.#metrics.drops.inc({ reason: code.replace('-', '_') });
    const fields = { note: code, ...(shard !== '' && { shard }), ...(pod !== '' && { peer: pod }) };
    if (WARNINGS.has(code)) this.#warn(`${code} ${shard} ${pod}`, text, fields);
    else this.#log[code === 'copies-discarded' ? 'info' : 'debug'](text, fields);
  }

  #warn(subject: string, text: string, fields: object): void {
    if (this.#warned.has(subject)) return;
    this.#warned.set(subject, true);
    this.#log.warn(text, fields);
  }
}
