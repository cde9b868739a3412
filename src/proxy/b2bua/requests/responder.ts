import { ALLOW } from '../../../dialog/messages/allow.ts';
import { buildResponse, H, reasonPhrase, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import type { TransactionLimits } from '../admission/transaction-limits.ts';
import { REFUSAL_RULES, type RefusalRule } from '../../base/refusal-rules.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { RefusedCalls } from '../../cdr/refused-calls.ts';
import type { RequestClaims } from '../../calls/ringing/request-claims.ts';
import type { RingingCopies } from '../../calls/ringing/ringing-copies.ts';
import { readingSteps } from '../../routing/routes/number-steps.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { requestHash, HASH_DIGITS } from '../../transactions/request-hash.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow, Send } from '../../transport/flow.ts';
import type { RequestMarks } from './request-marks.ts';

/** Tells a caller after how many seconds it may try again, if there is no room for its call now. */
export const RETRY_AFTER: HeaderLine = [H.RetryAfter, '5'];

/** How many routes are searched for the nearest match when a request has no route, for the trace. */
const MAX_NEAR_ROUTES = 32;

/** A response of the pod's own: its status, and headers besides those that every response copies. */
export interface Answer {
  readonly status: number;
  /** The reason phrase, if it is not the usual one. */
  readonly phrase?: string | undefined;
  readonly headers?: readonly HeaderLine[];
  /** The rule that refuses the request; left out if the response is no refusal. */
  readonly rule?: RefusalRule;
  /** What exactly is wrong with the request. */
  readonly reason?: string;
  /** The route that has decided, with its row or answer. */
  readonly chosenBy?: string;
}

export interface ResponderParts {
  readonly claims: RequestClaims;
  readonly marks: RequestMarks;
  readonly refusedCalls: RefusedCalls;
  readonly ringing: RingingCopies;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
  readonly send: Send;
  readonly transactionLimits: TransactionLimits;
  readonly transactions: Transactions;
}

/** Answers requests with responses of the pod's own. */
export class Responder {
  readonly #parts: ResponderParts;

  constructor(parts: ResponderParts) {
    this.#parts = parts;
  }

  /** Sends a response in a transaction. It does nothing if a final response was sent before. */
  respond(server: ServerHandle, status: number, headers: readonly HeaderLine[] = [], phrase?: string): void {
    this.#parts.transactions.respond(server, status, this.write(server, { status, phrase, headers }));
  }

  write({ request }: ServerHandle, answer: Answer): string {
    return writeAnswer(request, answer, () => this.#parts.runtime.random.hex(HASH_DIGITS));
  }

  respondInTransaction(request: SipMessage, flow: Flow, status: number): void {
    const server = this.#parts.transactions.openServer(request, flow);
    if (server) this.respond(server, status);
  }

  /**
   * Answers a request that the pod does not pass on. It keeps a transaction only if the request `hasWaited`, or another pod has forwarded
   * an INVITE: after its 100, the caller does not ask again for a response that is lost.
   */
  answer(request: SipMessage, flow: Flow, answer: Answer, hasWaited = false): void {
    const { marks, transactions } = this.#parts;
    const mayKeep = beginsCall(request) && this.#hasRoomFor(answer);
    const isKept = hasWaited || (mayKeep && flow.via !== undefined && flow.transport === 'UDP');
    const isClaimed = mayKeep && answer.status === 503 && marks.checkLate(request);
    const server = isKept || isClaimed ? transactions.openServer(request, flow) : undefined;
    const once = (): void => {
      if (server) transactions.abandon(server);
      this.answerOnce(request, flow, answer);
    };
    if (!server) once();
    else if (isKept) this.refuse(server, answer);
    else this.#unlessTaken(server, once);
  }

  /** Answers without a transaction, and without asking other pods. A retransmission of a refused INVITE gets the same response. */
  answerOnce(request: SipMessage, flow: Flow, answer: Answer): void {
    this.#remember(request, answer);
    this.respondStateless(request, flow, answer);
  }

  /** Answers a request that has a transaction, and goes to no target. */
  refuse(server: ServerHandle, answer: Answer): void {
    this.#unlessTaken(server, () => {
      this.#remember(server.request, answer);
      this.#noteRefusal(server.request, server.flow, answer);
      this.#parts.ringing.refuse(server, { status: answer.status, text: this.write(server, answer) });
    });
  }

  /**
   * Whether a refusal may get a transaction. A source that is beyond its limit gets none, so that it cannot fill the
   * pod with transactions.
   */
  #hasRoomFor({ rule }: Answer): boolean {
    return rule !== 'source_call_limit' && this.#parts.transactionLimits.hasRoom();
  }

  #unlessTaken(server: ServerHandle, refuse: () => void): void {
    const { claims, marks } = this.#parts;
    const { flow, isCancelled, request } = server;
    const isUnconfirmed =
      beginsCall(request) && marks.mayHaveRival(request, flow) && marks.checkLate(request);
    if (isUnconfirmed && !isCancelled) claims.beforeRefusing(server, refuse);
    else refuse();
  }

  /**
   * Remembers the refusal of an INVITE for its retransmissions. Of a service's refusal, which may be long, only the
   * status is kept; the caller gets the whole response from the transaction.
   */
  #remember(request: SipMessage, { headers = [], phrase, rule, status }: Answer): void {
    if (!beginsCall(request) || status < 400) return;
    this.#parts.claims.refused(request, rule === 'service_reject' ? { status } : { status, phrase, headers });
  }

  /** Gives a copy of a refused INVITE the same response; false if it has not been refused. */
  repeatRefusal(request: SipMessage, flow: Flow): boolean {
    const refusal = beginsCall(request) && this.#parts.claims.refusalOf(request);
    if (refusal) this.#parts.send(flow, writeAnswer(request, refusal, requestHash));
    return Boolean(refusal);
  }

  /** Responds without a transaction (RFC 3261 §8.2.7); an ACK is never answered. */
  respondStateless(request: SipMessage, flow: Flow, answer: Answer): void {
    if (request.method === 'ACK') return;
    this.#noteRefusal(request, flow, answer);
    this.#parts.send(flow, writeAnswer(request, answer, requestHash));
  }

  /** Asks for credentials. The request is no call yet, so it leaves no transaction and no CDR. */
  challenge(request: SipMessage, flow: Flow, answer: Answer): void {
    this.#parts.send(flow, writeAnswer(request, answer, requestHash));
  }

  /** Tells the trace and the CDRs why a request gets this answer. */
  #noteRefusal(request: SipMessage, flow: Flow, answer: Answer): void {
    const { refusedCalls, routes, runtime } = this.#parts;
    const { rule, chosenBy, reason = chosenBy } = answer;
    refusedCalls.add(request, flow, answer);
    if (rule === undefined) return;
    const steps =
      rule === 'no_route' || rule === 'route_reject' ? readingSteps(routes.dialings.read(request, flow)) : [];
    if (rule === 'no_route') steps.push(routes.whyNoRoute(request, flow, MAX_NEAR_ROUTES));
    const refused = `${request.method} ${request.requestUri} from ${flow.address} on listener ${flow.listener}`;
    const why = `${REFUSAL_RULES[rule]} (${reason === undefined ? rule : `${rule}: ${reason}`})`;
    runtime.decisions.aboutRequest(request, 'refused', [`refuses ${refused}: ${why}`, ...steps].join('; '));
  }
}

/** Whether a request is the ACK of a response that this pod or another one sent without a transaction. */
export function acknowledgesStateless(request: SipMessage): boolean {
  if (request.method !== 'ACK' || request.toTag.length !== HASH_DIGITS) return false;
  return request.toTag === requestHash(request);
}

/** Whether a request is the INVITE of a new call. */
export function beginsCall({ method, toTag }: SipMessage): boolean {
  return method === 'INVITE' && toTag === '';
}

function writeAnswer(
  request: SipMessage,
  { status, phrase = reasonPhrase(status), headers = [] }: Answer,
  tagFor: (request: SipMessage) => string,
): string {
  const lacksAllow = status === 405 && !headers.some(([name]) => name === H.Allow);
  const all = lacksAllow ? [[H.Allow, ALLOW] as const, ...headers] : headers;
  // A response gets a To tag of its own, unless the request has one (RFC 3261 §8.2.6.2).
  const isUntagged = request.toTag === '' && status !== 100;
  return buildResponse(request, status, {
    reason: phrase,
    headers: all,
    toTag: isUntagged ? tagFor(request) : '',
  });
}
