import { BoundedMap } from '../../common/bounded-map.ts';
import { flat } from '../../common/flat.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import { publicPartOf } from '../../dialog/token.ts';
import { LONGEST_OUTAGE_MS, type Owner } from '../../mesh/protocol/index.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import { Questions, type Question } from '../cluster/questions.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import type { Ways } from '../cluster/ways.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import type { CdrQueue } from './cdr-queue.ts';
import { endText } from './end-text.ts';
import { cdrLine, cdrOfCall, mediaOf, type CallEnd } from './cdr.ts';
import type { RecentCdrs } from './recent-cdrs.ts';
import { revisionIn, REVISIONS } from './revision.ts';

/** How long a CDR waits until its pod knows who owns the shard, in ms. */
const MAX_WAIT_MS = 60_000;
const RETRY_MS = 500;
/** An owner that has got a CDR has at least so long to confirm it, or both pods would write it, in ms. */
const CONFIRMATION_MS = 10_000;
/** Beyond this number, CDRs are written without waiting. */
const MAX_WAITING = 10_000;
/** Number of calls taken over from other pods of which this one remembers that it has written the CDR. */
const MAX_REMEMBERED = 10_000;

/** The CDR of an answered call, on its way to the owner of the shard. */
export interface AnsweredCdr {
  readonly shard: string;
  /** Id of the dialog. */
  readonly id: string;
  /** The CDR as a line. */
  readonly line: string;
}

interface WaitingCdr extends Question {
  readonly cdr: AnsweredCdr;
  ageMs: number;
  limitMs: number;
  /** The process that has got the CDR, and may have written it before it stalled. */
  sentTo: Owner | undefined;
}

export interface CdrWriterParts {
  readonly cdrQueue: CdrQueue;
  readonly config: ProxyConfig;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly recentCdrs: RecentCdrs;
  readonly stalled: StalledPods;
  readonly ways: Ways;
}

/**
 * Writes the CDRs of calls. The pod that sees the end of an answered call makes the CDR, and the owner of the shard writes
 * it. So a former owner writes none, even if it does not know yet that it was superseded.
 */
export class CdrWriter {
  readonly #runtime: Runtime;
  readonly #parts: CdrWriterParts;
  /** CDRs that wait for the lease, or until the owner has written them, by id. */
  readonly #waiting: Questions<string, WaitingCdr>;
  /** The revisions of the CDRs of calls that other pods had to do with, and may report again. */
  readonly #written = new BoundedMap<string, number>({ count: MAX_REMEMBERED });

  constructor(runtime: Runtime, parts: CdrWriterParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    const ask = (waiting: WaitingCdr): void => {
      if (this.#settle(waiting)) this.#waiting.close(waiting.cdr.id);
    };
    this.#waiting = new Questions(runtime.wheel, {
      repeat: { everyMs: RETRY_MS, ask },
      expired: ({ cdr }) => {
        this.#write(cdr);
      },
    });
  }

  /** A call ended without an answer. No other pod knows of it. */
  unanswered(record: DialogRecord, end: CallEnd): void {
    const cdr = this.#cdrOf(record, end);
    const line = cdrLine(cdr);
    this.#noteEnd(record, end);
    this.#parts.cdrQueue.add(record.shard, cdr.cdr, line);
    this.#parts.recentCdrs.write(line);
  }

  /** An answered call ended on this pod. Ends its media session, whose statistics complete the CDR. */
  answered(record: DialogRecord, end: CallEnd): void {
    const cdr = this.#cdrOf(record, end);
    if (!record.media) {
      this.#complete(record, end, cdr);
      return;
    }
    this.draft(record, cdr);
    this.#parts.media.end(record, (media) => {
      this.#complete(record, { ...end, media }, { ...cdr, ...mediaOf(media) });
    });
  }

  /** The standbys are about to forget a call whose CDR is not complete. By default, its BYE awaits a response. */
  draft(record: DialogRecord, known?: Cdr): void {
    const { cdrQueue } = this.#parts;
    if (!cdrQueue.delivery.hasReceiver || record.subscription) return;
    const cdr = known ?? this.#cdrOf(record, { cause: 'bye', status: 200 });
    cdrQueue.addDraft(
      record.shard,
      cdr.cdr,
      cdrLine({ ...cdr, revision: Math.min(cdr.revision, REVISIONS.draft) }),
    );
  }

  /** An answered call of this pod's shard ended on the pod `from`, which repeats that until it is told that the CDR is written. */
  received(from: string, cdr: AnsweredCdr): void {
    const { cdrQueue, mesh, peers } = this.#parts;
    if (mesh.owns(cdr.shard)) cdrQueue.add(flat(cdr.shard), publicPartOf(cdr.id), cdr.line);
    if (mesh.mayAct(cdr.shard)) this.#write(cdr);
    const isWritten = this.#isWritten(cdr);
    if (peers.isOutdated(from) && !isWritten) this.#wait(cdr);
    else if (!peers.isOutdated(from) && (isWritten || !mesh.owns(cdr.shard)))
      peers.send(from, { kind: 'written', id: cdr.id, isRefused: !isWritten });
  }

  /** Another pod has written the CDR of a call, or refuses it because it does not own the shard. */
  answeredBy(pod: string, id: string, isRefused: boolean): void {
    const waiting = this.#waiting.get(id);
    if (isRefused && waiting?.sentTo?.pod === pod) waiting.sentTo = undefined;
    if (isRefused || !waiting) return;
    this.#waiting.close(id);
    this.#written.set(flat(id), revisionIn(waiting.cdr.line));
  }

  /** Writes all CDRs that wait, because the process ends. */
  flush(): void {
    for (const { cdr } of this.#waiting.closeAll()) this.#write(cdr);
  }

  #noteEnd(record: DialogRecord, end: CallEnd): void {
    const { decisions, wallMs } = this.#runtime;
    decisions.aboutCall(record, 'ended', endText(record, end, wallMs()));
  }

  #cdrOf(record: DialogRecord, end: CallEnd): Cdr {
    const { config, mesh } = this.#parts;
    const { clock, wallMs } = this.#runtime;
    return cdrOfCall(record, end, {
      cluster: config.cluster,
      pod: mesh.pod,
      nowMs: wallMs(),
      offsetMs: clock.offsetMs(),
      maxDurationMs: config.calls.maxDurationMs,
    });
  }

  #complete(record: DialogRecord, end: CallEnd, fields: Cdr): void {
    const { formerPods, id, shard } = record;
    const cdr = { shard, id, line: cdrLine(fields) };
    const isOnlyOne = formerPods.length === 0 && !fields.endGuessed;
    this.#noteEnd(record, end);
    this.#parts.cdrQueue.add(shard, fields.cdr, cdr.line);
    if (isOnlyOne && this.#parts.mesh.mayAct(shard)) this.#parts.recentCdrs.write(cdr.line);
    else this.#wait(cdr, this.#parts.ways.mayBeTakenOver(record));
  }

  /** Writes the CDR or gives it to the owner of the shard; returns whether nothing is left to do. */
  #settle(waiting: WaitingCdr): boolean {
    const { mesh, peers, stalled } = this.#parts;
    const { cdr, sentTo } = waiting;
    const owner = sentTo && stalled.isThere(sentTo) ? sentTo : mesh.ownerOf(cdr.shard);
    if (owner !== undefined && owner.pod !== mesh.pod) {
      if (!peers.send(owner.pod, { kind: 'ended', ...cdr })) return false;
      if (!sentTo) waiting.limitMs = Math.max(waiting.limitMs, waiting.ageMs + CONFIRMATION_MS);
      waiting.sentTo = owner;
      return peers.isOutdated(owner.pod);
    }
    if (!mesh.mayAct(cdr.shard)) return false;
    this.#write(cdr);
    return true;
  }

  #write(cdr: AnsweredCdr): void {
    if (this.#isWritten(cdr)) return;
    this.#written.set(flat(cdr.id), revisionIn(cdr.line));
    this.#parts.recentCdrs.write(cdr.line);
  }

  #isWritten({ id, line }: AnsweredCdr): boolean {
    return (this.#written.get(id) ?? -1) >= revisionIn(line);
  }

  /** `isCutOff`: a pod beyond a network partition may write a CDR, too, and must learn of the end however long the cut lasts. Only calls from before it wait like that. */
  #wait(cdr: AnsweredCdr, isCutOff = false): void {
    const waiting = { ageMs: 0, cdr, limitMs: isCutOff ? LONGEST_OUTAGE_MS : MAX_WAIT_MS, sentTo: undefined };
    if (this.#waiting.get(cdr.id) || this.#settle(waiting)) return;
    if (this.#waiting.size >= MAX_WAITING && !isCutOff) this.#write(cdr);
    else this.#waiting.open(cdr.id, waiting);
  }
}
