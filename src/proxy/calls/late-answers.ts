import type { DialogRecord } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { ClientUser } from '../transactions/handles.ts';
import type { Forks } from './forks.ts';
import type { OwnRequests } from './own-requests.ts';

/**
 * Takes the 2xx that still come to the INVITE of a call that has ended: a repeated one gets its ACK, and the dialog of another
 * branch is ended (RFC 3261 §13.2.2.4).
 */
export function lateAnswers(
  record: DialogRecord,
  requests: Pick<OwnRequests, 'acknowledge'>,
  forks: Forks,
): ClientUser {
  const response = (success: SipMessage): void => {
    const { cseq, toTag } = success;
    if (toTag === record.legs[1].remoteTag) requests.acknowledge(record, 1, { cseq });
    else forks.end(record, success);
  };
  return { response, unusable: response, failed: () => undefined };
}
