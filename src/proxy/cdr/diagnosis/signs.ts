import type { LegIndex } from '../../../dialog/record/record.ts';
import type { Diagnosis, Suspect } from '../../../schema/reports/diagnoses.ts';

/** The fields of a CDR that say how its call went. */
export interface Diagnosed {
  readonly diagnosis: Diagnosis;
  readonly suspect: Suspect;
}

/** What only the pod that has sent an INVITE knows of it. */
export interface InviteSigns {
  /** The callee has sent at least a 100. */
  readonly hasResponse: boolean;
  /** The INVITE went over UDP, and was so large that it may have been fragmented. */
  readonly isLarge: boolean;
}

/** The last final response of an endpoint to requests of one method; 408 for none. */
export interface RequestResult {
  readonly to: LegIndex;
  readonly method: string;
  readonly status: number;
}

/** What the pod has seen in an answered call, and its record does not tell. It is not replicated, and a plain call has none. */
export interface CallSigns {
  /** The call has ended without the caller's first ACK. */
  lacksAck?: boolean;
  /** How often the callee has repeated its answer long after the ACK had left. */
  lateRepeats?: number;
  wasHeld?: boolean;
  /** The endpoint of whose packets many did not reach the media relay. */
  lossy?: LegIndex | undefined;
  /** Both endpoints have sent a BYE. */
  haveByesCrossed?: boolean;
  /** The endpoint that no longer knew the call. */
  unknownTo?: LegIndex;
  /** The endpoint that has not answered the keep-alive. */
  silent?: LegIndex;
  /** One result for each endpoint and method. A BYE is only listed if it was refused. */
  requests?: readonly RequestResult[];
}

/** The first request that an endpoint has refused or ignored, and not accepted since. */
export function failedRequest({ requests }: CallSigns): RequestResult | undefined {
  return requests?.find(({ status }) => status >= 400);
}
