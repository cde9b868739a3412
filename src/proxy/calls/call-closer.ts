import type { DialogRecord } from '../../dialog/record.ts';
import type { Runtime } from '../base/runtime.ts';
import type { RecordEnds } from '../cluster/record-ends.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import type { Call } from './call.ts';
import type { CallTable } from './call-table.ts';
import type { CdrWriter } from './cdr/cdr-writer.ts';
import type { LateByes } from './late-byes.ts';
import type { Transfers } from './transfers.ts';

/** Why an answered call ended, in CDR and metrics. */
export type EndCause =
  | 'bye'
  | 'left'
  | 'lost'
  | 'unreachable'
  | 'shutdown'
  | 'session_expired'
  | 'max_duration'
  | 'keep_alive'
  | 'server_lost'
  | 'site_lost';

/** Dependencies of `CallCloser`. */
export interface CallCloserParts {
  readonly calls: CallTable;
  readonly cdrs: CdrWriter;
  readonly ends: RecordEnds;
  readonly lateByes: LateByes;
  readonly media: MediaSessions;
  readonly transfers: Transfers;
}

/** Ends calls for all pods, and subscriptions, which have no CDR. */
export class CallCloser {
  readonly #runtime: Runtime;
  readonly #parts: CallCloserParts;
  readonly #listeners: ((record: DialogRecord) => void)[] = [];

  constructor(runtime: Runtime, parts: CallCloserParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Calls `listener` for each answered call that ends here. */
  onClosed(listener: (record: DialogRecord) => void): void {
    this.#listeners.push(listener);
  }

  /** `reason`: a value of Reason (RFC 3326) for a call that no endpoint ended. */
  close(call: Call, cause: EndCause, reason = ''): void {
    const { calls, cdrs, ends, lateByes, media, transfers } = this.#parts;
    const { record } = call;
    if (!calls.end(call)) return;
    if (record.subscription) {
      ends.end(record.shard, record);
      return;
    }
    if (record.answeredMs === 0) {
      // A BYE ends a ringing call like a CANCEL (RFC 3261 §15.1.2).
      media.end(record);
      cdrs.unanswered(record, { cause: 'cancelled', status: 487 });
      return;
    }
    ends.end(record.shard, record);
    for (const listener of this.#listeners) listener(record);
    if (cause === 'bye') transfers.add(call);
    if (cause === 'left') lateByes.missed(record.id);
    const known = knownCause(record, cause);
    if (known === 'left' && call.unknownSince) record.hangUp = { ...call.unknownSince, reason };
    this.#runtime.metrics.countCallEnded(known);
    const atMs = this.#runtime.wallMs();
    media.end(record, (measured) => {
      cdrs.answered(record, { cause: known, status: 200, reason, atMs, media: measured });
    });
  }
}

/** A BYE that the former owner relayed before it died explains why the endpoints no longer know the call. */
function knownCause({ hangUp }: DialogRecord, cause: EndCause): EndCause {
  return (cause === 'left' || cause === 'lost') && hangUp ? 'bye' : cause;
}
