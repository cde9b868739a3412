import { startCall, type CalleeStart } from '../../../dialog/record/call-start.ts';
import { skipCalleeCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { forwardInvite } from '../../../dialog/messages/forward-request.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { MessageEdit, parseMessage, SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { Forks } from '../../calls/ringing/forks.ts';
import { InviteAttempt } from '../../calls/ringing/invite-attempt.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import { hasRule } from '../../routing/routes/bound-rewrites.ts';
import type { Credentials } from '../../routing/targets/credentials.ts';
import type { Destinations } from '../../routing/destinations.ts';
import { LogIn } from '../../routing/targets/log-in.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import type { Route, RouteTable } from '../../routing/routes/routes.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { readRedirectAnswer, verstatRules, type AskedCall } from './redirect-answer.ts';
import { failure, type ServiceReply } from './hook-gate.ts';

const MAX_PROVISIONAL_RESPONSES = 32;

/** Removes the headers that concern only the target of the call, and that the redirect server must not see. */
const PRIVATE: Rewrite = {
  removeHeaders: ['Authorization', 'Proxy-Authorization', 'Replaces'],
  setHeaders: [],
};

/** The call to ask about, the time limit for the answer, and the callback that gets the answer. */
export interface QuestionStart extends AskedCall {
  readonly timeoutMs: number;
  readonly settle: (reply: ServiceReply) => void;
}

/** What the INVITEs to one address have in common. */
interface Asking {
  readonly address: CalleeStart;
  readonly logIn: LogIn;
  readonly record: EditableRecord;
}

export interface RedirectQuestionParts {
  readonly config: ProxyConfig;
  readonly credentials: Credentials;
  readonly destinations: Destinations;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly legService: LegService;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
}

/** Asks the redirect server of a route about one call, at one address after the other. The caller sees none of its responses. */
export class RedirectQuestion {
  readonly #runtime: Runtime;
  readonly #parts: RedirectQuestionParts;
  readonly #start: QuestionStart;
  readonly #invite: SipMessage;
  readonly #destination: Destination | undefined;
  #nextAddress = 0;
  /** The open INVITE to the redirect server; undefined once the question is over. */
  #current: InviteAttempt | undefined;

  constructor(parts: RedirectQuestionParts, start: QuestionStart) {
    const { route } = start;
    const service = parts.routes.withTargets(route, [route.origin.config.ask?.target ?? '']);
    this.#runtime = parts.runtime;
    this.#parts = parts;
    this.#start = start;
    this.#invite = withoutBody(start.invite);
    // Blocks are turned off, since the service dials nothing. They apply to the call as the service's answer changes
    // it.
    const asked = service && {
      ...service,
      rewrites: rulesFor(route, service),
      origin: { ...service.origin, blocks: undefined },
    };
    this.#destination = asked && parts.destinations.atRoute(asked, this.#invite);
  }

  start(): void {
    this.#tryNext(failure('invalid', 'the INVITE cannot be sent to its target'));
  }

  /** Cancels the open INVITE. */
  stop(): void {
    this.#current?.abandon(false);
    this.#current = undefined;
  }

  /** Asks the next address of the redirect server. If no address is left, `otherwise` becomes the reply. */
  #tryNext(otherwise: ServiceReply): void {
    this.stop();
    const destination = this.#destination;
    const address = destination?.hops[this.#nextAddress++];
    if (!destination || !address) {
      this.#start.settle(otherwise);
      return;
    }
    const record = this.#newRecord(destination, address);
    this.#send({ address, logIn: new LogIn(this.#parts.credentials), record });
  }

  /**
   * Creates the record for an INVITE to one address. Its From tag is new, or a server that also gets the real call
   * would take that call for a loop (RFC 3261 §8.2.2.2).
   */
  #newRecord(destination: Destination, address: CalleeStart): EditableRecord {
    const { config, mesh } = this.#parts;
    const { decisions, random, wallMs } = this.#runtime;
    const invite = this.#invite;
    const callId = config.topologyHiding.callId === 'mask' ? random.hex(32) : invite.callId;
    const traced = {
      callId: invite.callId,
      method: 'INVITE',
      maskedId: callId === invite.callId ? undefined : callId,
    };
    const { address: host, port } = address.peer;
    decisions.aboutRequest(
      traced,
      'target',
      `asks target ${destination.target} at ${host} port ${String(port)}`,
    );
    return startCall({
      ...destination,
      invite,
      id: random.hex(16),
      // The record needs a shard, since a BYE is retransmitted only under the lease of a shard.
      shard: mesh.takenOverShards()[0] ?? '',
      epoch: 0,
      pod: mesh.pod,
      callerLeg: address,
      calleeLeg: address,
      requestUri: address.requestUri,
      nowMs: wallMs(),
      mask: { callId, tag: random.hex(16) },
    });
  }

  #send(asking: Asking): void {
    const { listeners, legService } = this.#parts;
    const { address, logIn, record } = asking;
    const unreachable = (): void => {
      this.#tryNext(
        failure('unreachable', `${address.peer.address} cannot be reached over ${address.transport}`),
      );
    };
    const hop = listeners.newHop(address.listener, address.transport);
    if (!hop) {
      unreachable();
      return;
    }
    record.legs[1].routeSet = address.routeSet ?? [];
    const { branch, text } = forwardInvite(record, this.#invite, {
      ...hop,
      credentials: logIn.credentials,
      mayRepeat: true,
    });
    const sent = { text, method: 'INVITE', branch, flow: flowTo(address) };
    const forks = new Forks(legService);
    const attempt = new InviteAttempt(this.#parts, { address, dialog: record, forks, logIn, sent });
    let provisional = 0;
    this.#current = attempt;
    // A silent address gets only half of the remaining time, so that the next address can still be tried.
    if (this.#nextAddress < (this.#destination?.hops.length ?? 0))
      attempt.watch(this.#start.timeoutMs / 2 ** this.#nextAddress, unreachable);
    attempt.send({
      provisional: () => {
        if (++provisional > MAX_PROVISIONAL_RESPONSES)
          this.#tryNext(
            failure('error', `more than ${String(MAX_PROVISIONAL_RESPONSES)} provisional responses`),
          );
      },
      // A service must not answer the call, so the dialog of a 2xx is ended at once.
      answered: (success) => {
        forks.end(record, success);
        this.#read(success);
      },
      refused: (response, challenge) => {
        if (challenge !== 'repeat') {
          this.#read(response);
          return;
        }
        // The retry with credentials gets the next CSeq number (RFC 3261 §22.2).
        skipCalleeCSeq(record);
        this.#send(asking);
      },
      failed: (cause) => {
        if (cause === 'unusable') this.#tryNext(failure('invalid', 'a malformed 2xx'));
        else unreachable();
      },
    });
  }

  #read(response: SipMessage): void {
    this.stop();
    const reply = readRedirectAnswer(response, this.#start, this.#parts);
    if (reply.kind === 'failure' && reply.result === 'error') this.#tryNext(reply);
    else this.#start.settle(reply);
  }
}

/** The INVITE without its SDP, since the service must not send media to the caller, or learn its keys. */
function withoutBody(invite: SipMessage): SipMessage {
  const changed = parseMessage(new MessageEdit(invite).body('', '').toString());
  return changed instanceof SipMessage ? changed : invite;
}

/**
 * The rewrite rules for the INVITE to the service. It gets the numbers that the call's target will get, since a
 * signature covers them. The headers and the domain for that target stay out.
 */
function rulesFor(route: Route, service: Route): Rewrite[] {
  const numbers = route.rewrites.map((rule): Rewrite => {
    if (hasRule(service.rewrites, rule)) return rule;
    const requestUri = rule.requestUri && { ...rule.requestUri, domain: undefined };
    return { ...rule, requestUri, removeHeaders: [], setHeaders: [] };
  });
  const own = service.rewrites.filter((rule) => !hasRule(route.rewrites, rule));
  return [...numbers, verstatRules(route), PRIVATE, ...own];
}
