// The SIP client that registers at one carrier. It answers challenges and 423, renews the registration, backs off and
// tries the next server after a failure, and removes the Contacts of former pods. `TargetRegistrations` decides which
// pod runs it.

import { backOffMs } from '../../../common/back-off.ts';
import { formatHostPort } from '../../../common/host-port.ts';
import type { Transport } from '../../../common/transport.ts';
import type { Hop } from '../../../dialog/addresses/hop.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import {
  flat,
  H,
  parseDeltaSeconds,
  parseNameAddr,
  reasonPhrase,
  type SipMessage,
} from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RegisteredServers, TargetAccount } from '../../cluster/registered-trunks/registered-servers.ts';
import { expiresIn } from '../location/registered-contact.ts';
import type { ClientHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { TargetHosts, TargetServer } from '../../transport/dns/target-hosts.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { Credentials } from '../targets/credentials.ts';
import { LogIn } from '../targets/log-in.ts';
import { BindingRequests } from './binding-requests.ts';
import { contactOfPod, writeRegister, type RegisteringTarget } from './register-request.ts';
import { registeredContacts, type RegisteredContacts } from './registered-contacts.ts';
import { beginningWith, domainOf, isSameServer } from '../targets/server-order.ts';
import type { Targets } from '../targets/targets.ts';

/** The longest Service-Route that is used. Each call to the target carries it, and each pod gets it. */
const MAX_SERVICE_ROUTE_BYTES = 2_000;

export interface TargetRegistrationParts {
  readonly addresses: ClusterAddresses;
  readonly connections: SipConnections;
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly registered: RegisteredServers;
  readonly targetHosts: TargetHosts;
  readonly targets: Targets;
  readonly transactions: Transactions;
}

/** Callbacks of a registration. */
export interface RegistrationUser {
  /** Whether this pod may still speak for the cluster. */
  mayAct(): boolean;
  /** Marks this pod's Contact, to tell it from the Contacts of other sites that register at the same target. */
  readonly mark: (contact: string) => string;
  /** Whether another site keeps this Contact registered. `pod` is the pod to which the Contact leads. */
  readonly isInUse: (contact: string, pod: string) => boolean;
  /** Sends a packet along the flow of the registration. */
  keepOpen(flow: Flow): void;
  changed(): void;
}

/** First delay after a failure, in ms: of an address that may work again soon, and of a target that has refused. */
const FIRST_DELAY_MS = { unavailable: 1_000, refused: 15_000 };
const MAX_DELAY_MS = 300_000;
/** Interval at which a pod without a lease checks whether it has one again, in ms. */
const LEASE_RETRY_MS = 1_000;
const UNAVAILABLE: ReadonlySet<number> = new Set([408, 480, 500, 502, 503, 504]);
/** How often the choice of a registrar and the connection to it are checked, in ms. */
const CONNECTION_CHECK_MS = 5_000;
/** The time between two packets along the flow of a registration, in ms. Many NATs forget a flow over UDP after 30 s. */
const KEEP_ALIVE_MS = 25_000;
/** Bounds for what a registrar chooses, in seconds. */
const SHORTEST_S = 10;
const LONGEST_S = 86_400;
/**
 * After a refused question for the bindings, the next one waits until there have been so many failures. The attempts are
 * minutes apart by then, so a wrong password does not get the pod banned sooner.
 */
const FAILURES_BEFORE_NEXT_QUESTION = 6;

/** The first delay after a failure, and bounds for the present one. */
interface RetryDelay {
  firstMs?: number;
  atLeastMs?: number;
  atMostMs?: number;
}

/** A REGISTER and its repetitions for a challenge or a longer duration. */
interface Attempt {
  logIn: LogIn;
  /** It follows the removal of the cluster's old Contacts, so it removes no others if it fails. */
  followsRemoval: boolean;
  /** The registrar has asked for a longer duration. */
  isLonger: boolean;
}

/** One REGISTER of an attempt, as it was sent. */
interface Sent {
  attempt: Attempt;
  contact: string;
  flow: Flow;
  text: string;
}

/** Keeps this pod registered at one target (RFC 3261 §10.2). */
export class TargetRegistration {
  /** The flow of the last REGISTER that was accepted. */
  flow: Flow | undefined;
  readonly #runtime: Runtime;
  readonly #parts: TargetRegistrationParts;
  readonly #target: RegisteringTarget;
  readonly #user: RegistrationUser;
  readonly #account: TargetAccount;
  readonly #ids: { callId: string; fromTag: string };
  #expiresSeconds: number;
  /** The server that last had the registration of the cluster. It is tried first. */
  #server: PeerAddress | undefined;
  /** The first choice when the pod last registered. It differs from `#server` if it did not accept the REGISTER. */
  #firstChoice: PeerAddress | undefined;
  #cseq = 0;
  #failures = 0;
  #untilMs = -Infinity;
  #why = 'no answer yet';
  #timer: TimerEntry | undefined;
  #keepAlive: TimerEntry | undefined;
  #client: ClientHandle | undefined;
  #isStopped = false;
  /** This pod's Contact, if the registrar has listed it in its last acceptance. */
  #listedContact: string | undefined;
  /** False once the registrar has dropped this pod's Contact along with another one. */
  #removesOthers = true;
  #isQuestionRefused = false;

  constructor(
    runtime: Runtime,
    parts: TargetRegistrationParts,
    target: RegisteringTarget,
    user: RegistrationUser,
  ) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#target = target;
    this.#user = user;
    this.#account = { target: target.name, account: target.register.address };
    this.#server = parts.registered.of(this.#account);
    this.#ids = { callId: runtime.random.hex(32), fromTag: runtime.random.hex(16) };
    this.#expiresSeconds = target.register.expiresSeconds;
  }

  get isRegistered(): boolean {
    return this.#untilMs > this.#runtime.monotonicMs();
  }

  /** Why the last attempt failed; '' if it did not. */
  get why(): string {
    return this.#why;
  }

  readonly start = (): void => {
    if (this.#user.mayAct()) this.#begin(false);
    else this.#wait(LEASE_RETRY_MS, this.start);
  };

  startIn(delayMs: number): void {
    this.#wait(delayMs, this.start);
  }

  /** Registers at once if calls are to go to another server now. */
  followServers(): void {
    if (this.#client === undefined && this.#why === '' && this.#hasOtherChoice()) this.start();
  }

  /** Registers again at once if the response to another REGISTER shows that this pod's binding is gone. */
  renewUnlessListed(success: SipMessage): boolean {
    const contact = this.#listedContact;
    if (contact === undefined || this.#client || this.#why !== '') return false;
    const { own } = this.#contactsIn(success, contact);
    const isGone = own === undefined || expiresIn(own, success) === 0;
    if (isGone) this.start();
    return isGone;
  }

  /** Leaves the registration to another pod, which removes this pod's Contact. A REGISTER that is on its way may still be accepted. */
  stop(): void {
    const { metrics, wheel } = this.#runtime;
    this.#isStopped = true;
    this.#parts.registered.leave(this.#target.name);
    wheel.clear(this.#timer);
    wheel.clear(this.#keepAlive);
    metrics.targetRegistered.remove({ target: this.#target.name });
  }

  /**
   * Starts an attempt. It has no credentials at first, since a registrar would take those of an earlier request for a
   * replay.
   */
  #begin(followsRemoval: boolean, isLonger = false): void {
    const { credentials, registered } = this.#parts;
    credentials.resume(registered.of(this.#account)?.nonces ?? []);
    this.#send({ logIn: new LogIn(credentials), followsRemoval, isLonger });
  }

  #send(attempt: Attempt): void {
    const { register } = this.#target;
    const servers = this.#servers();
    const address = servers[this.#failures % Math.max(1, servers.length)];
    const hop = address && this.#parts.listeners.newHop(register.via, address.transport);
    if (!hop) {
      this.#fail(address ? `listener ${register.via} has no ${address.transport}` : 'it has no address');
      return;
    }
    // The REGISTER uses no gateway even if the path seems broken, since some carriers admit only the address that has
    // registered.
    const flow = { listener: register.via, ...address, target: this.#target.name, way: 'direct' } as const;
    const sent = { ...this.#write(hop, attempt), attempt, flow };
    const mayRetransmit = (): boolean => !this.#isStopped && this.#user.mayAct();
    this.#runtime.wheel.clear(this.#timer);
    this.#client = this.#parts.transactions.openClient(
      {
        text: sent.text,
        method: 'REGISTER',
        branch: hop.branch,
        flow,
        mayRetransmit,
        hasNext: servers.length > 1,
      },
      {
        response: (response) => {
          if (response.status < 200) return;
          if (!this.#isStopped) this.#receive(response, sent);
          else if (response.status < 300) this.#acceptedLate(response, sent);
        },
        failed: () => {
          if (!this.#isStopped) this.#fail(this.#whyUnanswered(flow));
        },
      },
    );
  }

  #whyUnanswered(flow: Flow): string {
    const where = formatHostPort(flow.address, flow.port);
    const failure = this.#parts.connections.tlsFailureOf(flow);
    return failure === undefined ? `it does not answer at ${where}` : `TLS to ${where} fails: ${failure}`;
  }

  #hasOtherChoice(): boolean {
    const [first] = this.#servers();
    return (
      first !== undefined && !isSameServer(first, this.#server) && !isSameServer(first, this.#firstChoice)
    );
  }

  /** The servers to register at, in order. As for calls, those that are down or drain come last. */
  #servers(): readonly TargetServer[] {
    const { listeners, targetHosts, targets } = this.#parts;
    const { addresses, name, register } = this.#target;
    const allows = (transport: Transport): boolean => listeners.has(register.via, transport);
    const choice = { callId: this.#ids.callId, allows, family: listeners.familyOf(register.via) };
    const all = beginningWith(
      this.#server,
      addresses.flatMap((each) => targetHosts.serversAt(each, choice)),
    );
    const avoided = all.filter((server) => targets.isDown(name, server) || targets.isClosed(name, server));
    return [...all.filter((server) => !avoided.includes(server)), ...avoided];
  }

  #write(hop: Hop, { logIn }: Attempt): Pick<Sent, 'contact' | 'text'> {
    const contact = this.#user.mark(contactOfPod(this.#target.register, hop));
    const change = { contact, expiresSeconds: this.#expiresSeconds };
    const request = { ...this.#ids, cseq: ++this.#cseq, change };
    return {
      contact,
      text: writeRegister(this.#target, { ...hop, credentials: logIn.credentials }, request),
    };
  }

  #receive(response: SipMessage, sent: Sent): void {
    const { status } = response;
    if (status < 300) {
      this.#accepted(response, sent);
      return;
    }
    const { attempt } = sent;
    const step = attempt.logIn.next(response, sent);
    if (step === 'repeat') this.#send(attempt);
    else if (!attempt.isLonger && this.#isTooBrief(response)) this.#begin(attempt.followsRemoval, true);
    else if (step === 'refused' || status === 423) this.#rejected(response, step === 'refused');
    else this.#askForBindings(sent, this.#rejected.bind(this, response, false));
  }

  /** A registrar that allows one binding refuses this pod while it has the Contact of the former one, with any status. */
  #askForBindings(sent: Sent, otherwise: () => void): void {
    const isDue = !this.#isQuestionRefused || this.#failures >= FAILURES_BEFORE_NEXT_QUESTION;
    if (this.isRegistered || sent.attempt.followsRemoval || !isDue) {
      otherwise();
      return;
    }
    this.#requestsAlong(sent.flow).list((response) => {
      const { status = 408 } = response ?? {};
      this.#isQuestionRefused = status >= 300 && !UNAVAILABLE.has(status);
      if (response && status < 300) this.#makeRoom(response, sent, otherwise);
      else otherwise();
    });
  }

  /** Removes the cluster's old Contacts that a 2xx lists, and registers again. Calls `otherwise` if none is removed. */
  #makeRoom(listing: SipMessage, { attempt, contact, flow }: Sent, otherwise: () => void): void {
    const stale = attempt.followsRemoval ? [] : this.#contactsIn(listing, contact).stale;
    this.#requestsAlong(flow).remove(this.#user.mayAct() ? stale : [], (success) => {
      if (success) this.#begin(true);
      else otherwise();
    });
  }

  #requestsAlong(flow: Flow): BindingRequests {
    const isWanted = (): boolean => !this.#isStopped;
    return new BindingRequests(this.#runtime, this.#parts, { target: this.#target, flow, isWanted });
  }

  #contactsIn(success: SipMessage, contact: string): RegisteredContacts {
    return registeredContacts(success, contact, this.#parts, this.#user.isInUse);
  }

  #rejected(response: SipMessage, isForCredentials: boolean): void {
    const { status } = response;
    const isUnavailable = UNAVAILABLE.has(status);
    // RFC 3608 §6.1: a refusal ends the Service-Route.
    if (!isUnavailable) this.#parts.registered.end(this.#account);
    const why = isForCredentials
      ? 'it refuses the credentials'
      : `it answers ${String(status)} ${reasonPhrase(status)}`;
    this.#fail(why, {
      firstMs: isUnavailable ? FIRST_DELAY_MS.unavailable : FIRST_DELAY_MS.refused,
      atLeastMs: 1_000 * (parseDeltaSeconds(response.get(H.RetryAfter) ?? '') ?? 0),
    });
  }

  /** Whether the registrar wants a longer registration, which it then gets (RFC 3261 §10.2.8). */
  #isTooBrief(response: SipMessage): boolean {
    const minimum = response.status === 423 ? parseDeltaSeconds(response.get(H.MinExpires) ?? '') : undefined;
    if (minimum === undefined || minimum <= this.#expiresSeconds || minimum > LONGEST_S) return false;
    this.#expiresSeconds = minimum;
    return true;
  }

  #accepted(response: SipMessage, sent: Sent): void {
    const { attempt, contact, flow } = sent;
    const { own, stale } = this.#contactsIn(response, contact);
    const seconds = expiresIn(own ?? '', response) ?? this.#expiresSeconds;
    const grantedMs = 1_000 * Math.min(LONGEST_S, Math.max(SHORTEST_S, seconds));
    // Some registrars never list Contacts.
    const isImplied = !response.has(H.Contact);
    if ((own === undefined && !isImplied) || seconds === 0) {
      this.#makeRoom(response, sent, this.#unlisted.bind(this, grantedMs));
      return;
    }
    const { log, monotonicMs, random } = this.#runtime;
    if (!this.isRegistered)
      log.info('registered at target', { code: 'REGISTERED', target: this.#target.name });
    this.#untilMs = monotonicMs() + grantedMs;
    this.#failures = 0;
    this.#isQuestionRefused = false;
    this.#listedContact = isImplied ? undefined : contact;
    this.flow = flow;
    this.#share(response, flow, attempt, grantedMs);
    // A listener that `#share` has just told of the registration may have stopped it.
    if (this.#isStopped) return;
    this.#settle('');
    this.#keepOpen(flow);
    this.#renew(flow, monotonicMs() + grantedMs * (0.5 + 0.4 * random.next()));
    if (this.#removesOthers && stale.length > 0) this.#removeStale(stale, flow);
  }

  /** Removes the cluster's old Contacts. Whatever the registrar answers, this pod's registration stays in use. */
  #removeStale(stale: readonly string[], flow: Flow): void {
    const { credentials, registered } = this.#parts;
    const requests = this.#requestsAlong(flow);
    requests.remove(stale, (success) => {
      registered.noteNonces(this.#account, credentials.noncesIn(requests.logIn.headers));
      if (success && this.renewUnlessListed(success)) this.#removesOthers = false;
    });
  }

  /**
   * Handles a 2xx that arrives after `stop`. It may have taken the binding back from another pod, so it is announced,
   * which makes that pod register again. Nothing renews this registration.
   */
  #acceptedLate(response: SipMessage, { attempt, flow }: Sent): void {
    const { mesh, registered } = this.#parts;
    const { pod = mesh.pod } = registered.of(this.#account) ?? {};
    if (pod !== mesh.pod) this.#share(response, flow, attempt, 1_000 * SHORTEST_S);
  }

  #keepOpen(flow: Flow): void {
    const { wheel } = this.#runtime;
    wheel.clear(this.#keepAlive);
    this.#keepAlive = wheel.set(KEEP_ALIVE_MS, () => {
      if (!this.isRegistered) return;
      this.#user.keepOpen(flow);
      this.#keepOpen(flow);
    });
  }

  /** Lets all pods send their requests to this server, along its Service-Route. */
  #share(response: SipMessage, flow: Flow, { logIn }: Attempt, grantedMs: number): void {
    const { credentials, registered } = this.#parts;
    const { target } = this.#account;
    const serviceRoute = serviceRouteIn(response);
    if (!serviceRoute)
      this.#runtime.log.warn('unusable Service-Route; sending no Route', {
        code: 'SERVICE_ROUTE_IGNORED',
        target,
      });
    this.#server = { address: flow.address, port: flow.port };
    [this.#firstChoice] = this.#servers();
    const nonces = credentials.noncesIn(logIn.headers);
    const server = { ...this.#server, serviceRoute: serviceRoute ?? [], domain: domainOf(flow), nonces };
    registered.set(this.#account, server, grantedMs);
  }

  /**
   * Handles a 2xx without this pod's Contact as a failure: a 2xx lists all bindings (RFC 3261 §10.3), so the pod has
   * none.
   */
  #unlisted(grantedMs: number): void {
    this.#untilMs = -Infinity;
    this.#parts.registered.end(this.#account);
    // If the registrar only fails to list the binding, that must not expire between the attempts.
    this.#fail('it lists no Contact of this pod', {
      firstMs: FIRST_DELAY_MS.refused,
      atMostMs: grantedMs / 2,
    });
  }

  /** Renews the registration in time, or when its connection has ended: some carriers send their calls only there. */
  #renew(flow: Flow, atMs: number): void {
    const { connections } = this.#parts;
    const connection = connections.connectionTo(flow);
    // A connection that has ended by the first check causes no renewal: some carriers close it after each request.
    this.#wait(CONNECTION_CHECK_MS, () => {
      this.#check(flow, atMs, connections.connectionTo(flow) && connection);
    });
  }

  #check(flow: Flow, atMs: number, connection: object | undefined): void {
    const leftMs = atMs - this.#runtime.monotonicMs();
    const current = this.#parts.connections.connectionTo(flow);
    if (leftMs <= 0 || (connection && current !== connection) || this.#hasOtherChoice()) {
      this.start();
      return;
    }
    this.#wait(Math.min(leftMs, CONNECTION_CHECK_MS), () => {
      this.#check(flow, atMs, current);
    });
  }

  /** Tries again, with the next address, after a delay that doubles with each failure. */
  #fail(why: string, delay: RetryDelay = {}): void {
    const { atLeastMs = 0, atMostMs = Infinity, firstMs = FIRST_DELAY_MS.unavailable } = delay;
    const { log, random } = this.#runtime;
    const wantedMs = backOffMs(firstMs, this.#failures++) * (0.5 + random.next() / 2);
    const delayMs = Math.min(MAX_DELAY_MS, atMostMs, Math.max(atLeastMs, wantedMs));
    const retrySeconds = Math.round(delayMs / 1_000);
    const { name: target } = this.#target;
    log.warn('registration failed', { code: 'REGISTRATION_FAILED', target, why, retrySeconds });
    this.#settle(why);
    this.#wait(delayMs, this.start);
  }

  #settle(why: string): void {
    this.#client = undefined;
    this.#why = why;
    this.#runtime.metrics.targetRegistered.set({ target: this.#target.name }, this.isRegistered ? 1 : 0);
    this.#user.changed();
  }

  #wait(delayMs: number, then: () => void): void {
    const { wheel } = this.#runtime;
    wheel.clear(this.#timer);
    this.#timer = wheel.set(delayMs, then);
  }
}

/**
 * The Service-Route in the 2xx to a REGISTER, in the order in which requests pass it (RFC 3608 §6.1); undefined if it is too
 * long, or has anything but SIP URIs. A part of a route is of no use.
 */
function serviceRouteIn(response: SipMessage): string[] | undefined {
  const values = response.list(H.ServiceRoute);
  return values.join('').length <= MAX_SERVICE_ROUTE_BYTES && values.every(isRoute)
    ? values.map(flat)
    : undefined;
}

function isRoute(value: string): boolean {
  const scheme = parseNameAddr(value)?.sipUri?.scheme;
  return scheme === 'sip' || scheme === 'sips';
}
