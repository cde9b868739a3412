import { hash } from 'node:crypto';
import type { ControlReport } from '../../schema/control.ts';
import type { TargetConfig } from '../../schema/proxy-config.ts';
import {
  answerDigest,
  H,
  parseDigestChallenge,
  parseMessage,
  SipMessage,
  type DigestChallenge,
  type HeaderId,
  type HeaderLine,
} from '../../sip/index.ts';
import { LOG_INTERVAL_MS } from '../base/limit-reports.ts';
import type { Runtime } from '../base/runtime.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';
import type { Flow } from '../transport/flow.ts';
import { CredentialFiles, problemsOf, type DigestIdentity } from './credential-files.ts';

/** Servers choose the nonces, so the number of those that are counted is bounded. */
const MAX_NONCES = 1_000;
const CNONCE_DIGITS = 16;

/** The headers of a challenge and of its answer, by status code. */
const HEADERS: ReadonlyMap<number, readonly [asks: HeaderId, answers: HeaderId]> = new Map([
  [401, [H.WWWAuthenticate, H.Authorization]],
  [407, [H.ProxyAuthenticate, H.ProxyAuthorization]],
]);

const HASHES = {
  MD5: (text: string): string => hash('md5', text),
  'SHA-256': (text: string): string => hash('sha256', text),
};

type CredentialSource = NonNullable<TargetConfig['credentials']>;
/** A target that may challenge requests. */
interface ChallengingTarget {
  name: string;
  hosts: ReadonlySet<string>;
  credentials: CredentialSource;
}

/** A request that the pod has sent. */
export interface SentRequest {
  text: string;
  flow: Flow;
  /** Name of the target of its call. */
  target: string;
}

/**
 * The header that answers a challenge; `refused` if the target has rejected its credentials; undefined if the response is no
 * challenge, or one for someone else.
 */
export type ChallengeAnswer = HeaderLine | 'refused' | undefined;

/** Answers the challenges of targets with their credentials (RFC 3261 §22, RFC 8760). */
export class Credentials {
  readonly #runtime: Runtime;
  readonly #hosts: TargetHosts;
  readonly #files: CredentialFiles;
  readonly #nonceCounts = new Map<string, number>();
  /** When the last refusal by each target was logged. */
  readonly #loggedMs = new Map<string, number>();
  #targets: readonly ChallengingTarget[] = [];

  constructor(runtime: Runtime, targets: readonly TargetConfig[], hosts: TargetHosts) {
    this.#runtime = runtime;
    this.#hosts = hosts;
    this.#files = new CredentialFiles(runtime);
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
   * Answers the challenge in a response. `sent`: the values of Authorization or Proxy-Authorization by which the pod has
   * answered earlier ones to this request; those in the request if it is the pod's own.
   */
  answer(response: SipMessage, request: SentRequest, sent?: readonly string[]): ChallengeAnswer {
    const [asks, answers] = HEADERS.get(response.status) ?? [];
    const target = asks && this.#targetOf(request);
    const message = target && parseMessage(request.text);
    if (!answers || !target || !(message instanceof SipMessage)) return undefined;
    const challenge = firstChallenge(response.all(asks), target.credentials.realm);
    const identity = challenge && this.#files.read(target.credentials.directory);
    if (!challenge || !identity) return undefined;
    const isRejected = isRefused(challenge, sent ?? message.all(answers));
    this.#note(target.name, challenge.realm, isRejected);
    return isRejected ? 'refused' : [answers, this.#answerTo(challenge, identity, message)];
  }

  /**
   * By the address that the request was sent to, because the far end chooses the Request-URI. Several targets may be accounts
   * at the same carrier.
   */
  #targetOf({ flow, target }: SentRequest): ChallengingTarget | undefined {
    if (this.#targets.length === 0) return undefined;
    const hosts = this.#hosts.hostsAt(flow.address);
    const there = this.#targets.filter((each) => hosts.some((host) => each.hosts.has(host)));
    return there.find(({ name }) => name === target) ?? there[0];
  }

  #note(target: string, realm: string, isRejected: boolean): void {
    const { log, metrics, monotonicMs } = this.#runtime;
    metrics.challenges.inc({ target, result: isRejected ? 'refused' : 'answered' });
    const sinceLogMs = monotonicMs() - (this.#loggedMs.get(target) ?? -Infinity);
    if (!isRejected || sinceLogMs < LOG_INTERVAL_MS) return;
    this.#loggedMs.set(target, monotonicMs());
    log.error('target rejected its credentials', { code: 'CREDENTIALS_REFUSED', target, realm });
  }

  #answerTo(
    challenge: DigestChallenge,
    identity: DigestIdentity,
    { method, requestUri }: SipMessage,
  ): string {
    const cnonce = this.#runtime.random.hex(CNONCE_DIGITS);
    const nonceCount = this.#countOf(challenge.nonce);
    return answerDigest(challenge, { ...identity, method, uri: requestUri, nonceCount, cnonce }, HASHES);
  }

  #countOf(nonce: string): number {
    const count = (this.#nonceCounts.get(nonce) ?? 0) + 1;
    const [oldest] = this.#nonceCounts.keys();
    if (oldest !== undefined && this.#nonceCounts.size >= MAX_NONCES) this.#nonceCounts.delete(oldest);
    this.#nonceCounts.set(nonce, count);
    return count;
  }
}

/** The topmost challenge that can be answered (RFC 8760 §2.4), of any realm if none is given. */
function firstChallenge(values: readonly string[], realm: string | undefined): DigestChallenge | undefined {
  for (const value of values) {
    const challenge = parseDigestChallenge(value);
    if (challenge && [undefined, challenge.realm].includes(realm)) return challenge;
  }
  return undefined;
}

/** Whether the realm has refused the credentials: it challenges again, and not because the nonce was stale. */
function isRefused({ realm, stale }: DigestChallenge, sent: readonly string[]): boolean {
  return !stale && sent.some((value) => parseDigestChallenge(value)?.realm === realm);
}
