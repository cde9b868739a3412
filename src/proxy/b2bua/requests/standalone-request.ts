import { anonymousFrom, anonymousMessage } from '../../../dialog/privacy/anonymous-message.ts';
import type { CalleeStart } from '../../../dialog/record/call-start.ts';
import { initialCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { addCredentials, nextMaxForwards } from '../../../dialog/messages/forward-request.ts';
import { viaOf, type Hop } from '../../../dialog/addresses/hop.ts';
import { withoutOwnHeaders } from '../../../dialog/messages/own-headers.ts';
import { rewriteAddress, rewriteHeaders, withoutRemoved } from '../../../dialog/rewriting/rewrite.ts';
import { routedTarget } from '../../../dialog/messages/route-set.ts';
import { asRelayed } from '../../../dialog/messages/unavailable.ts';
import { hideIdentities, withheldIn } from '../../../dialog/privacy/withheld-identity.ts';
import { H, MessageEdit, withParam, withTag, type SipMessage } from '../../../sip/index.ts';
import type { Credentials, SentRequest } from '../../routing/targets/credentials.ts';
import { LogIn } from '../../routing/targets/log-in.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { RequestTargets } from './request-targets.ts';
import type { Responder } from './responder.ts';

export interface StandaloneRequestParts {
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly responder: Responder;
  readonly transactions: Transactions;
}

/** What a method changes in its request and final response, besides what every relayed message needs. */
export interface Translation {
  request(edit: MessageEdit, hop: Hop, destination: Destination): void;
  response(edit: MessageEdit, response: SipMessage): void;
  /** Set by `response` if the pod has no room for what was accepted, so that the sender gets 503. */
  readonly isRefused?: boolean;
}

/** Where a request goes, and how it is changed. */
export interface StandaloneStart {
  targets: RequestTargets;
  translation: Translation;
  /** Call-ID and From tag towards the target, if those of the sender must be hidden. */
  mask?: { callId: string; tag: string } | undefined;
}

/** An address that gets the request, and the credentials for it. */
interface Attempt {
  address: CalleeStart;
  logIn: LogIn;
}

/** A request that neither belongs to a dialog nor creates one, such as MESSAGE (RFC 3428): relayed to the first target that takes it. */
export class StandaloneRequest {
  readonly #parts: StandaloneRequestParts;
  readonly #server: ServerHandle;
  readonly #targets: RequestTargets;
  readonly #translation: Translation;
  readonly #mask: StandaloneStart['mask'];
  /** How often the request was sent again, with credentials or after a redirect. */
  #repeats = 0;

  constructor(parts: StandaloneRequestParts, server: ServerHandle, start: StandaloneStart) {
    this.#parts = parts;
    this.#server = server;
    this.#targets = start.targets;
    this.#translation = start.translation;
    this.#mask = start.mask;
  }

  start(): void {
    this.#targets.begin();
    this.#tryNext(this.#targets.current.refusal ?? 503);
  }

  /** Answers with `status` if there is no other address. */
  #tryNext(status: number): void {
    const address = this.#targets.nextAddress();
    if (address) this.#send({ address, logIn: new LogIn(this.#parts.credentials) }, status);
    else if (this.#targets.turn()) this.#tryNext(status);
    else this.#parts.responder.respond(this.#server, status);
  }

  #send(attempt: Attempt, status: number): void {
    const { address, logIn } = attempt;
    const hop = this.#parts.listeners.newHop(address.listener, address.transport);
    if (!hop) {
      this.#tryNext(status);
      return;
    }
    const text = this.#forward(address, { ...hop, credentials: logIn.credentials });
    const sent = { text, flow: flowTo(address) };
    const { method } = this.#server.request;
    this.#parts.transactions.openClient(
      { ...sent, method, branch: hop.branch, hasNext: this.#targets.hasNext },
      {
        response: (message) => {
          if (message.status >= 200) this.#receive(message, attempt, sent);
        },
        failed: () => {
          this.#tryNext(status);
        },
      },
    );
  }

  #forward({ requestUri: remoteTarget, routeSet = [] }: CalleeStart, hop: Hop): string {
    const { requestUri, routes } = routedTarget({ remoteTarget, routeSet });
    const { rewrites } = this.#targets.current;
    const request = withoutRemoved(withoutOwnHeaders(this.#server.request), rewrites);
    const edit = new MessageEdit(request);
    rewriteHeaders(edit, request, rewrites);
    edit.requestLine(request.method, requestUri);
    const withheld = withheldIn(this.#server.request, hop, rewrites);
    const rewritten = rewriteAddress(request.from, rewrites, 'from');
    const from = withheld ? withTag(anonymousFrom(rewritten, withheld), request.fromTag) : rewritten;
    edit.set(H.From, this.#mask ? withParam(from, 'tag', this.#mask.tag) : from);
    if (this.#mask) edit.set(H.CallId, this.#mask.callId);
    edit.set(H.To, rewriteAddress(request.to, rewrites, 'to'));
    edit.setAll(H.Via, [viaOf(hop)]);
    edit.set(H.MaxForwards, String(nextMaxForwards(request)));
    edit.setAll(H.Route, routes);
    for (const header of [H.RecordRoute, H.ProxyRequire]) edit.remove(header);
    this.#translation.request(edit, hop, this.#targets.current);
    hideIdentities(edit, request, hop);
    const mayRepeat = this.#targets.current.mayRepeat === true && logsIn(request);
    const cseq = (mayRepeat ? initialCSeq(request.cseq, true) : request.cseq) + this.#repeats;
    if (cseq !== request.cseq) edit.set(H.CSeq, `${String(cseq)} ${request.method}`);
    if (hop.credentials) addCredentials(edit, hop.credentials);
    return anonymousMessage(edit.toString(), withheld);
  }

  #receive(response: SipMessage, attempt: Attempt, sent: SentRequest): void {
    const step = logsIn(response) ? attempt.logIn.next(response, sent) : 'relay';
    if (step === 'repeat') {
      // The retry with credentials gets the next CSeq number (RFC 3261 §22.2).
      this.#repeats++;
      this.#send(attempt, 503);
    } else if (step === 'refused') {
      this.#tryNext(403);
    } else {
      this.#goOnAfter(response);
    }
  }

  #goOnAfter(given: SipMessage): void {
    const response = this.#targets.screened(given, this.#server.flow);
    const status = this.#targets.after(response);
    if (status !== undefined && response.status < 400 && logsIn(response)) this.#repeats++;
    if (status === undefined) this.#answer(asRelayed(withoutOwnHeaders(response)));
    else this.#tryNext(status);
  }

  #answer(response: SipMessage): void {
    const { flow, request } = this.#server;
    const edit = new MessageEdit(response);
    edit.setAll(H.Via, request.vias);
    edit.set(H.From, request.from);
    edit.set(H.CSeq, request.get(H.CSeq) ?? '');
    edit.set(H.To, withTag(request.to, this.#mask ? `${this.#mask.tag}.0` : response.toTag));
    if (this.#mask) edit.set(H.CallId, request.callId);
    edit.remove(H.RecordRoute);
    const senderHop = this.#parts.listeners.hop(flow.listener, flow.transport);
    if (senderHop) hideIdentities(edit, response, senderHop);
    this.#translation.response(edit, response);
    const text = anonymousMessage(edit.toString(), withheldIn(response, senderHop, []));
    if (this.#translation.isRefused) this.#parts.responder.respond(this.#server, 503);
    else this.#parts.transactions.respond(this.#server, response.status, text);
  }
}

/** Whether the pod answers the challenges to a request. A phone logs in at its registrar itself. */
function logsIn({ method }: SipMessage): boolean {
  return method !== 'REGISTER';
}
