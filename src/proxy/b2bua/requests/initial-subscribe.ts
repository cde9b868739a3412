import { applyRequest, applyResponse } from '../../../dialog/record/apply.ts';
import { retargetCall, type CalleeStart } from '../../../dialog/record/call-start.ts';
import { skipCalleeCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { forwardInvite } from '../../../dialog/messages/forward-request.ts';
import { forwardResponse } from '../../../dialog/messages/forward-response.ts';
import { confirmSubscription, newSubscription } from '../../../dialog/record/subscription.ts';
import { asRelayed } from '../../../dialog/messages/unavailable.ts';
import { H, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { Credentials, SentRequest } from '../../routing/targets/credentials.ts';
import { LogIn } from '../../routing/targets/log-in.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { NewCall, NewRecord } from './new-call.ts';
import type { Responder } from './responder.ts';

export interface InitialSubscribeParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly credentials: Credentials;
  readonly gateways: GatewayPods;
  readonly legService: LegService;
  readonly listeners: Listeners;
  readonly newRecord: NewRecord;
  readonly responder: Responder;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/**
 * A SUBSCRIBE or REFER outside dialogs (RFC 6665, RFC 3515): relayed to the first target that takes it. Its dialog is one of
 * the pod's calls from the start, since the first NOTIFY may come before the 2xx.
 */
export class InitialSubscribe {
  readonly #runtime: Runtime;
  readonly #parts: InitialSubscribeParts;
  readonly #server: ServerHandle;
  readonly #start: NewCall;
  readonly #call: Call;

  constructor(runtime: Runtime, parts: InitialSubscribeParts, server: ServerHandle, start: NewCall) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#server = server;
    this.#start = start;
    const record = parts.newRecord(server, start);
    record.subscription = newSubscription(server.request, runtime.wallMs());
    this.#call = parts.calls.add(record, { name: 'up' });
    this.#call.left = start.left;
  }

  start(): void {
    this.#start.targets.begin();
    this.#tryNext(this.#start.targets.current.refusal);
  }

  /** Sends the SUBSCRIBE to the next address; without one, the subscriber gets `status`. */
  #tryNext(status = 503): void {
    const { targets } = this.#start;
    const address = this.#mayGoOn ? targets.nextAddress() : undefined;
    if (address) {
      this.#send(address, new LogIn(this.#parts.credentials));
    } else if (this.#mayGoOn && targets.turn()) {
      this.#tryNext(status);
    } else {
      this.#end();
      this.#parts.responder.respond(this.#server, status);
    }
  }

  /**
   * Whether another target may still be tried. It may not after a NOTIFY, which creates the dialog with the target that
   * sends it.
   */
  get #mayGoOn(): boolean {
    return this.#call.record.state === 'early';
  }

  #send(target: CalleeStart, logIn: LogIn): void {
    const hop = this.#parts.listeners.newHop(target.listener, target.transport);
    if (!hop) {
      this.#tryNext();
      return;
    }
    const { request } = this.#server;
    const { targets } = this.#start;
    const { branch, flow, text } = this.#parts.writer.edit(this.#call, (record) => {
      retargetCall(record, targets.current, target);
      const forwarded = forwardInvite(record, request, {
        ...hop,
        credentials: logIn.credentials,
        mayRepeat: targets.current.mayRepeat,
      });
      applyRequest(record, 0, request, { ...forwarded, vias: [], peer: record.legs[0].peer });
      return { ...forwarded, flow: this.#parts.gateways.toCallee(record.legs[1]) };
    });
    this.#parts.transactions.openClient(
      { text, method: request.method, branch, flow, hasNext: targets.hasNext },
      {
        response: (response) => {
          const sent = { text, flow };
          if (response.status >= 200) this.#receive(response, sent, { logIn, target });
        },
        failed: () => {
          this.#tryNext();
        },
      },
    );
  }

  #receive(
    response: SipMessage,
    sent: SentRequest,
    { logIn, target }: { logIn: LogIn; target: CalleeStart },
  ): void {
    const step = logIn.next(response, sent);
    if (step === 'repeat') {
      this.#parts.writer.edit(this.#call, skipCalleeCSeq);
      this.#send(target, logIn);
    } else if (step === 'refused') {
      this.#tryNext(403);
    } else {
      this.#goOnAfter(response);
    }
  }

  #goOnAfter(response: SipMessage): void {
    const status = this.#mayGoOn ? this.#start.targets.after(response) : undefined;
    if (status !== undefined && response.status < 400) this.#parts.writer.edit(this.#call, skipCalleeCSeq);
    if (status === undefined) this.#answer(asRelayed(response));
    else this.#tryNext(status);
  }

  /**
   * Ends the subscription. While it is early, it is only forgotten here, since no standby has a copy before a NOTIFY
   * has come.
   */
  #end(): void {
    const { closer } = this.#parts;
    if (this.#call.record.state === 'early') closer.forget(this.#call);
    else closer.close(this.#call, 'lost');
  }

  #answer(response: SipMessage): void {
    const { legService, writer } = this.#parts;
    const call = this.#call;
    const { request } = this.#server;
    const isAccepted = response.status < 300;
    const exchange = { request, response, vias: request.vias };
    const text = writer.edit(call, (record) => {
      if (isAccepted && record.state === 'early') confirmSubscription(record, response);
      return forwardResponse(record, 1, exchange, this.#start.callerHop);
    });
    // After `Refer-Sub: false`, no NOTIFY follows (RFC 4488 §4).
    const isWithoutNotify = /^false\b/i.test(response.get(H.ReferSub) ?? '');
    if (!isAccepted || isWithoutNotify) {
      this.#end();
    } else if (call.phase.name !== 'ended') {
      const nowMs = this.#runtime.wallMs();
      writer.change(call, (record) => applyResponse(record, 1, exchange, { text, nowMs }));
    }
    legService.respond({ call, from: 0, server: this.#server }, { status: response.status, text });
  }
}
