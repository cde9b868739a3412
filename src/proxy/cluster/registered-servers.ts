import type { PeerAddress } from '../../dialog/record.ts';
import type { MeshView } from './mesh-view.ts';
import type { Peers } from './peers.ts';
import type { PodMessage } from './pod-message.ts';

/** An account at a target. */
export interface TargetAccount {
  /** Name of the target. */
  readonly target: string;
  /** Address of record, as user@domain. */
  readonly account: string;
}

/** How far a nonce has been used (RFC 7616 §3.4). */
export interface NonceUse {
  /** A hash of realm and nonce. */
  readonly key: string;
  /** It stays, because a server may keep the secret of a `-sess` algorithm from the first answer (RFC 7616 §3.4.2). */
  readonly cnonce: string;
  readonly nonceCount: number;
}

/** Where an account is registered. */
export interface RegisteredServer extends PeerAddress {
  /** Values of Route for its requests (RFC 3608). */
  readonly serviceRoute: string[];
  /** The name and transport by which DNS has led to the server. */
  readonly domain?: string | undefined;
  /** The nonces of the last REGISTER. A registrar may give the next pod the same ones. */
  readonly nonces?: NonceUse[] | undefined;
}

/** A registration, and when it expires on the monotonic clock. */
interface Registration extends TargetAccount, RegisteredServer {
  readonly untilMs: number;
}

export interface RegisteredServersParts {
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly peers: Peers;
}

/**
 * The servers at which the cluster is registered. One pod registers at a target and all send calls there, so it tells the
 * others. They keep what it has said until the registration expires, even if that pod dies.
 */
export class RegisteredServers {
  readonly #parts: RegisteredServersParts;
  /** By target: those that this pod keeps up, and those of other pods. */
  readonly #own = new Map<string, Registration>();
  readonly #heard = new Map<string, Registration>();

  constructor(parts: RegisteredServersParts) {
    this.#parts = parts;
  }

  /** Undefined if the account is not registered. */
  of({ account, target }: TargetAccount): RegisteredServer | undefined {
    const known = this.#own.get(target) ?? this.#heard.get(target);
    return known?.account === account && known.untilMs > this.#parts.monotonicMs() ? known : undefined;
  }

  /** This pod has registered the account for this time. */
  set(account: TargetAccount, server: RegisteredServer, lastsMs: number): void {
    const { mesh, monotonicMs } = this.#parts;
    const registration = { ...account, ...server, untilMs: monotonicMs() + lastsMs };
    this.#own.set(account.target, registration);
    for (const pod of mesh.alivePods()) this.#send(pod, registration);
  }

  /** The registrar has refused the account. */
  end(account: TargetAccount): void {
    const known = this.of(account);
    if (known) this.set(account, known, 0);
  }

  /** This pod no longer registers at the target. Its registration counts until another pod reports one. */
  leave(target: string): void {
    const own = this.#own.get(target);
    if (own) this.#heard.set(target, own);
    this.#own.delete(target);
  }

  /** Repeats the registrations of this pod to another one, which may be new or have missed them. */
  repeatTo(pod: string): void {
    for (const registration of this.#own.values()) this.#send(pod, registration);
    const nowMs = this.#parts.monotonicMs();
    for (const [target, { untilMs }] of this.#heard) if (untilMs <= nowMs) this.#heard.delete(target);
  }

  /** Takes the report of another pod. */
  learn(message: PodMessage & { kind: 'registered' }): void {
    const { account, address, domain, leftMs, nonces, port, serviceRoute, target } = message;
    const untilMs = this.#parts.monotonicMs() + leftMs;
    this.#heard.set(target, { target, account, address, port, serviceRoute, domain, nonces, untilMs });
  }

  #send(pod: string, { untilMs, ...registration }: Registration): void {
    const { monotonicMs, peers } = this.#parts;
    const leftMs = Math.max(0, Math.floor(untilMs - monotonicMs()));
    if (!peers.isOutdated(pod)) peers.send(pod, { kind: 'registered', ...registration, leftMs });
  }
}
