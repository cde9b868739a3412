import type { AddedCredentials } from '../../../dialog/record/record.ts';
import { H, type HeaderId, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import type { Credentials, SentRequest } from './credentials.ts';

/** Challenges answered for one request: one of a proxy, one of the endpoint, and one for an expired nonce. */
const MAX_CHALLENGES = 3;

/** What to do with a response that may be a challenge. */
export type LogInStep =
  /** The request is sent again, with the credentials. */
  | 'repeat'
  /** The target does not accept the credentials. */
  | 'refused'
  /** The response is for the sender of the request. */
  | 'relay';

/** Answers the challenges to one relayed request, so that its sender does not see them (RFC 3261 §22). */
export class LogIn {
  readonly #credentials: Credentials;
  #answered = 0;
  #sent: readonly HeaderLine[] | undefined;

  constructor(credentials: Credentials) {
    this.#credentials = credentials;
  }

  /** The credentials to add to the request; undefined before the first challenge. */
  get credentials(): AddedCredentials | undefined {
    const sent = this.#sent;
    return (
      sent && {
        authorization: valuesOf(H.Authorization, sent),
        proxyAuthorization: valuesOf(H.ProxyAuthorization, sent),
      }
    );
  }

  /** The credentials as header fields. */
  get headers(): readonly HeaderLine[] {
    return this.#sent ?? [];
  }

  /** Decides what follows a final response, and computes the credentials if the request is to be sent again. */
  next(response: SipMessage, request: SentRequest): LogInStep {
    const answer = this.#credentials.answer(response, request, this.#sent ?? []);
    if (answer === undefined) return 'relay';
    if (answer === 'refused' || this.#answered === MAX_CHALLENGES) return 'refused';
    this.#answered++;
    this.#sent = answer;
    return 'repeat';
  }
}

function valuesOf(header: HeaderId, lines: readonly HeaderLine[]): string[] {
  return lines.filter(([each]) => each === header).map(([, value]) => value);
}
