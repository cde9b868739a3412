import type { AddedCredentials } from '../../dialog/record.ts';
import { parseDigestChallenge, type SipMessage } from '../../sip/index.ts';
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
  #added: AddedCredentials | undefined;

  constructor(credentials: Credentials) {
    this.#credentials = credentials;
  }

  /** What the request has to show when it is sent. */
  get credentials(): AddedCredentials | undefined {
    return this.#added;
  }

  /** Takes a final response. */
  next(response: SipMessage, request: SentRequest): LogInStep {
    const { authorization = [], proxyAuthorization = [] } = this.#added ?? {};
    const isProxy = response.status === 407;
    const sent = isProxy ? proxyAuthorization : authorization;
    const answer = this.#credentials.answer(response, request, sent);
    if (answer === undefined) return 'relay';
    if (answer === 'refused' || this.#answered === MAX_CHALLENGES) return 'refused';
    this.#answered++;
    const values = withAnswer(sent, answer[1]);
    this.#added = isProxy
      ? { authorization, proxyAuthorization: values }
      : { authorization: values, proxyAuthorization };
    return 'repeat';
  }
}

/** The credentials with a new answer, which replaces that for the same realm. */
function withAnswer(sent: readonly string[], answer: string): string[] {
  const realm = realmOf(answer);
  return [...sent.filter((value) => realmOf(value) !== realm), answer];
}

function realmOf(credentials: string): string | undefined {
  return parseDigestChallenge(credentials)?.realm;
}
