import type { ControlReport } from '../../../schema/reports/control.ts';
import type { TargetConfig } from '../../../schema/config/proxy-config.ts';
import {
  flat,
  H,
  parseDigestChallenge,
  parseMessage,
  SipMessage,
  splitChallenges,
  type DigestChallenge,
  type HeaderId,
  type HeaderLine,
} from '../../../sip/index.ts';
import { LOG_INTERVAL_MS } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { NonceUse } from '../../cluster/registered-trunks/registered-servers.ts';
import type { TargetHosts } from '../../transport/dns/target-hosts.ts';
import type { Flow } from '../../transport/flow.ts';
import { CredentialFiles, problemsOf } from './credential-files.ts';
import { DigestClient } from './digest-client.ts';

/** The headers of a challenge and of its answer. A proxy that has forked a request collects both kinds in one response (RFC 3261 §16.7). */
const HEADERS: readonly (readonly [asks: HeaderId, answers: HeaderId])[] = [
  [H.WWWAuthenticate, H.Authorization],
  [H.ProxyAuthenticate, H.ProxyAuthorization],
];
/** Maximum number of realms that one request has credentials for. */
const MAX_REALMS = 4;

/** A challenge, and the header that answers it. */
interface Asked {
  readonly header: HeaderId;
  readonly challenge: DigestChallenge;
}

/** A target that may challenge requests. */
interface ChallengingTarget {
  name: string;
  hosts: ReadonlySet<string>;
  credentials: NonNullable<TargetConfig['credentials']>;
}

/** A request that the pod has sent. */
export interface SentRequest {
  text: string;
  flow: Flow;
}

/**
 * All credentials that the request is to be sent again with; `refused` if the target has rejected them; undefined if the
 * response is no challenge, or one for someone else.
 */
export type ChallengeAnswer = readonly HeaderLine[] | 'refused' | undefined;

/** Answers the challenges of targets with their credentials (RFC 3261 §22, RFC 8760). */
export class Credentials {
  readonly #runtime: Runtime;
  readonly #hosts: TargetHosts;
  readonly #files: CredentialFiles;
  readonly #digests: DigestClient;
  /** When the last refusal by each target was logged. */
  readonly #loggedMs = new Map<string, number>();
  #targets: readonly ChallengingTarget[] = [];

  constructor(runtime: Runtime, targets: readonly TargetConfig[], hosts: TargetHosts) {
    this.#runtime = runtime;
    this.#hosts = hosts;
    this.#files = new CredentialFiles(runtime);
    this.#digests = new DigestClient(runtime.random);
    this.replace(targets);
  }

  /** Replaces the targets and their credentials. */
  replace(targets: readonly TargetConfig[]): void {
    this.#targets = targets.flatMap(({ name, addresses, credentials }) =>
      credentials ? [{ name, hosts: new Set(addresses.map(({ address }) => address)), credentials }] : [],
    );
    this.#loggedMs.clear();
  }

  /** Credentials that cannot be read; undefined if there are none. */
  get missing(): ControlReport['missingCredentials'] {
    const found = this.#targets.map(({ name: target, credentials }) => {
      const files = this.#files.missing(credentials.directory);
      return { target, files: files.map(({ name }) => name), why: problemsOf(files).join('; ') };
    });
    const missing = found.filter(({ files }) => files.length > 0);
    return missing.length === 0 ? undefined : missing;
  }

  /**
   * Answers the challenges in a response. `sent`: the credentials with which the pod has answered earlier challenges to
   * this request. If it is left out, as for a request of the pod's own, they are read from the request.
   */
  answer(response: SipMessage, request: SentRequest, sent?: readonly HeaderLine[]): ChallengeAnswer {
    const target = response.status === 401 || response.status === 407 ? this.#targetOf(request) : undefined;
    const message = target && parseMessage(request.text);
    if (!target || !(message instanceof SipMessage)) return undefined;
    const asked = askedIn(response, target.credentials.realm);
    const identity = this.#files.read(target.credentials.directory);
    if (!asked[0] || !identity) return undefined;
    const earlier = this.#answeredBy(sent ?? credentialsIn(message));
    // A realm that challenges again has refused the credentials, unless their nonce was stale.
    const isRejected = asked.every((each) => !each.challenge.stale && earlier.some(isInRealmOf(each)));
    this.#note(target.name, asked[0].challenge.realm, isRejected);
    if (isRejected) return 'refused';
    // Earlier answers are computed anew: a server takes each nonce count only once.
    return onePerRealm([...asked, ...earlier]).map(({ challenge, header }) => [
      header,
      this.#digests.answer(challenge, identity, message),
    ]);
  }

  /** How far the nonces in the credentials of a request have been used. */
  noncesIn(credentials: readonly HeaderLine[]): NonceUse[] {
    return this.#answeredBy(credentials).flatMap(({ challenge }) => this.#digests.useOf(challenge) ?? []);
  }

  /** Counts on from the nonces of another pod, since a server takes each count only once. */
  resume(nonces: readonly NonceUse[]): void {
    for (const use of nonces) this.#digests.resume(use);
  }

  #answeredBy(credentials: readonly HeaderLine[]): Asked[] {
    return credentials.flatMap(([header, value]) => {
      const answered = parseDigestChallenge(value);
      return answered && typeof header !== 'string'
        ? { header, challenge: this.#digests.challengeOf(answered) }
        : [];
    });
  }

  /**
   * The target whose credentials answer a challenge: that of the leg, whichever of its servers has got the request. For
   * a leg without a target, the address decides; never the Request-URI, which the far end chooses. An address that is
   * only in `sources` gets no credentials, neither as the caller nor as the caller's next hop.
   */
  #targetOf({ flow }: SentRequest): ChallengingTarget | undefined {
    if (this.#targets.length === 0) return undefined;
    if (flow.target === undefined) return this.#targets.find((each) => this.#lists(each, flow.address));
    const named = this.#targets.find(({ name }) => name === flow.target);
    if (!named || flow.sharedSource === undefined) return named;
    return this.#lists(named, flow.sharedSource) && this.#lists(named, flow.address) ? named : undefined;
  }

  #lists({ hosts }: ChallengingTarget, address: string): boolean {
    return this.#hosts.hostsAt(address).some((host) => hosts.has(host));
  }

  #note(target: string, realm: string, isRejected: boolean): void {
    const { log, metrics, monotonicMs } = this.#runtime;
    metrics.challenges.inc({ target, result: isRejected ? 'refused' : 'answered' });
    const sinceLogMs = monotonicMs() - (this.#loggedMs.get(target) ?? -Infinity);
    if (!isRejected || sinceLogMs < LOG_INTERVAL_MS) return;
    this.#loggedMs.set(target, monotonicMs());
    log.error('target rejected its credentials', { code: 'CREDENTIALS_REFUSED', target, realm });
  }
}

/** For each realm, or for the given one, the topmost challenge that can be answered (RFC 8760 §2.4). */
function askedIn(response: SipMessage, realm: string | undefined): Asked[] {
  const wanted = realm === undefined ? undefined : Buffer.from(realm).toString('latin1');
  const all = HEADERS.flatMap(([asks, header]) =>
    response
      .all(asks)
      .flatMap(splitChallenges)
      .flatMap((value) => parseDigestChallenge(flat(value)) ?? [])
      .map((challenge) => ({ header, challenge })),
  );
  return onePerRealm(all.filter(({ challenge }) => wanted === undefined || challenge.realm === wanted));
}

function onePerRealm(all: readonly Asked[]): Asked[] {
  const first: Asked[] = [];
  for (const each of all) if (first.length < MAX_REALMS && !first.some(isInRealmOf(each))) first.push(each);
  return first;
}

function isInRealmOf({ challenge, header }: Asked): (other: Asked) => boolean {
  return (other) => other.header === header && other.challenge.realm === challenge.realm;
}

/** The Authorization and Proxy-Authorization headers of a request. */
function credentialsIn(request: SipMessage): HeaderLine[] {
  return HEADERS.flatMap(([, header]) => request.all(header).map((value): HeaderLine => [header, value]));
}
