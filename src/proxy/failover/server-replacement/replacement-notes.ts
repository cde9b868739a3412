import { formatHostPort } from '../../../common/host-port.ts';
import { replacementAt } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord, Leg, LegIndex, ReplacementCause } from '../../../dialog/record/record.ts';
import { FAILURES, type Failure } from '../../../policy/replacement/policy.ts';
import type { AttemptFailure } from '../../../policy/replacement/search.ts';
import type { Runtime } from '../../base/runtime.ts';

const CAUSES: Readonly<Record<ReplacementCause, string>> = {
  lost: 'the server of the call is lost',
  drain: 'the server of the call drains',
  move: 'a move was requested',
};

const ATTEMPTS: Readonly<Record<Exclude<AttemptFailure, number>, string>> = {
  silent: 'does not respond',
  unreachable: 'cannot be reached',
  unsent: 'is not called while this pod has no lease',
  unusable: 'gives no answer that the caller can use',
};

/** Tells the trace and the metrics how replacements go. A trace follows the new Call-ID because the draft of an attempt has it. */
export class ReplacementNotes {
  readonly #runtime: Runtime;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  consent(record: DialogRecord, leg: LegIndex): void {
    const isGiven = replacementAt(record, leg)?.consent?.key !== '';
    this.#note(record, `the server ${isGiven ? 'consents' : 'withdraws its consent'} to its replacement`);
  }

  calling(draft: DialogRecord, cause: ReplacementCause): void {
    const attempt = String(draft.replacement?.attempts);
    this.#note(draft, `calls server ${serverOf(draft.legs[1])} (attempt ${attempt}): ${CAUSES[cause]}`);
    this.#runtime.metrics.replacementAttempts.inc({ target: draft.target });
  }

  notTaken(draft: DialogRecord, failure: AttemptFailure): void {
    const how = typeof failure === 'number' ? `refuses the call with ${String(failure)}` : ATTEMPTS[failure];
    this.#note(draft, `server ${serverOf(draft.legs[1])} ${how}`);
  }

  replaced(record: DialogRecord, leg: LegIndex, cause: ReplacementCause): void {
    this.#note(record, `the call goes on at server ${serverOf(record.legs[leg])}`);
    this.#runtime.metrics.replacements.inc({ target: record.legs[leg].target, cause, result: 'replaced' });
  }

  failed(record: DialogRecord, leg: LegIndex, cause: ReplacementCause, failure: Failure): void {
    this.#note(record, `${CAUSES[cause]}, but the call gets no other one: ${FAILURES[failure]}`);
    this.#runtime.metrics.replacements.inc({ target: record.legs[leg].target, cause, result: failure });
  }

  #note(record: DialogRecord, text: string): void {
    this.#runtime.decisions.aboutCall(record, 'replace', text);
  }
}

function serverOf({ peer, server = peer }: Leg): string {
  return formatHostPort(server.address, server.port);
}
