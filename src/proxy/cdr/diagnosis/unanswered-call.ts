import type { FailedAttempt } from '../../../dialog/record/billing-record.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { Cdr } from '../../../schema/reports/cdr.ts';
import type { Diagnosis } from '../../../schema/reports/diagnoses.ts';
import { subscriberCauseIn } from './reason-causes.ts';
import type { Diagnosed, InviteSigns } from './signs.ts';

/**
 * If the caller cancels after this long without any response, or without ringing, the call counts as timed out, in ms.
 */
const PATIENCE_MS = { response: 4_000, ringing: 15_000 };

const BY_STATUS: Readonly<Record<number, Diagnosis>> = {
  401: 'challenged',
  404: 'wrong_number',
  407: 'challenged',
  410: 'wrong_number',
  415: 'codec_rejected',
  422: 'timer_rejected',
  480: 'declined',
  484: 'wrong_number',
  485: 'wrong_number',
  486: 'busy',
  487: 'declined',
  488: 'codec_rejected',
  600: 'busy',
  603: 'declined',
  604: 'wrong_number',
  606: 'codec_rejected',
  607: 'declined',
};

/** The signs that are assumed if another pod has sent the INVITE, as after a takeover. */
const UNKNOWN: InviteSigns = { hasResponse: true, isLarge: false };

/** The diagnosis of a call that has ended without an answer. */
export function diagnoseUnanswered(record: DialogRecord, cdr: Cdr, invite = UNKNOWN): Diagnosed {
  const diagnosis = diagnosisOf(record, cdr, invite);
  const isOfCallee = diagnosis !== 'cancelled' && diagnosis !== 'refused' && diagnosis !== 'interrupted';
  return { diagnosis, suspect: isOfCallee ? 'callee' : '' };
}

function diagnosisOf({ ringMs }: DialogRecord, cdr: Cdr, invite: InviteSigns): Diagnosis {
  const hasRung = ringMs > 0;
  switch (cdr.cause) {
    case 'unauthorized':
      return 'credentials_rejected';
    case 'refused':
      return cdr.rule === 'unregistered' ? 'declined' : 'refused';
    case 'rejected':
      return ofResponse(cdr.status, cdr.reason, hasRung);
    case 'unanswered':
      return cdr.status === 408 ? ofTimeout(invite, hasRung) : 'unreachable';
    case 'cancelled': {
      const waitedMs = cdr.attempts.at(-1)?.durationMs ?? 0;
      const isInVain = !hasRung && waitedMs >= PATIENCE_MS[invite.hasResponse ? 'ringing' : 'response'];
      return isInVain ? ofTimeout(invite, false) : 'cancelled';
    }
    default:
      return 'interrupted';
  }
}

/** The diagnosis of an attempt after which the call has gone on to another address. */
export function diagnoseAttempt(
  { outcome, status }: FailedAttempt,
  invite: InviteSigns,
  hasRung: boolean,
): Diagnosis {
  if (outcome === 'timeout') return ofTimeout(invite, hasRung);
  if (outcome !== 'rejected') return outcome === 'failover' ? 'interrupted' : 'unreachable';
  // This challenge was for the pod's own credentials, since a challenge for the caller would have ended the search.
  return status === 401 || status === 407 ? 'credentials_rejected' : ofResponse(status, '', hasRung);
}

function ofResponse(status: number, reason: string, hasRung: boolean): Diagnosis {
  if (status < 400) return 'redirected';
  const diagnosis = BY_STATUS[status] ?? subscriberCauseIn(reason, hasRung) ?? ofError(status);
  return hasRung && (diagnosis === 'declined' || status === 408) ? 'no_answer' : diagnosis;
}

function ofError(status: number): Diagnosis {
  if (status === 402 || status === 403) return 'forbidden';
  return status >= 500 && status < 600 ? 'server_error' : 'rejected';
}

function ofTimeout({ hasResponse, isLarge }: InviteSigns, hasRung: boolean): Diagnosis {
  if (hasResponse) return hasRung ? 'no_answer' : 'no_ringing';
  return isLarge ? 'large_no_response' : 'no_response';
}
