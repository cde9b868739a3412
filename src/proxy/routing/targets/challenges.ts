import { hash } from 'node:crypto';
import { BoundedMap } from '../../../common/bounded-map.ts';
import { H, serverKey, type SipMessage } from '../../../sip/index.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { TriedServer } from '../../cluster/server-messages.ts';
import { shiftedLimits } from '../routes/time-limits.ts';

/** How long the sender of a request has to answer a challenge, in ms. */
const TTL_MS = 32_000;
/** Beyond this number, the oldest challenge is forgotten. */
const MAX_CHALLENGES = 10_000;
/** The most tried servers that are remembered for one request. Beyond that, the first ones are forgotten. */
const MAX_TRIED = 32;
/** How the keys of resumed calls begin; no hash does. */
const RESUMED = 'resumed:';

/**
 * The servers that requests have tried until one of them asked for credentials. The request with credentials has to
 * return to that server: only it knows the nonce (RFC 3261 §22.2), and each of the others would send a challenge of its
 * own, without end. In the same way, a call with `timeouts` returns to its last server after the death of its pod.
 */
export class Challenges {
  readonly #messenger: Pick<PodMessenger, 'broadcast'>;
  readonly #open: BoundedMap<string, readonly TriedServer[]>;
  readonly #resumed: BoundedMap<string, readonly TriedServer[]>;
  readonly #nowMs: () => number;

  constructor(messenger: Pick<PodMessenger, 'broadcast'>, nowMs: () => number) {
    this.#messenger = messenger;
    this.#open = new BoundedMap({ count: MAX_CHALLENGES, age: { ms: TTL_MS, nowMs } });
    this.#resumed = new BoundedMap({ count: MAX_CHALLENGES, age: { ms: TTL_MS, nowMs } });
    this.#nowMs = nowMs;
  }

  /** The last of these servers has challenged a request. If it was the first, any pod would choose it again, and need not be told. */
  add(request: SipMessage, servers: readonly TriedServer[]): void {
    const key = keyOf(request);
    const tried = servers.slice(-MAX_TRIED);
    this.learn(key, tried);
    if (tried.length > 1) this.#messenger.broadcast({ kind: 'challenged', key, tried });
  }

  /** A call was at the last of these servers when its pod died. Any pod may get its INVITE now. */
  resume(invite: SipMessage, servers: readonly TriedServer[]): void {
    const key = resumedKeyOf(invite);
    const tried = servers.slice(-MAX_TRIED);
    this.learn(key, tried);
    this.#messenger.broadcast({ kind: 'challenged', key, tried });
  }

  learn(key: string, tried: readonly TriedServer[]): void {
    if (key.startsWith(RESUMED))
      this.#resumed.set(
        key,
        tried.map((server) => shiftedLimits(server, this.#nowMs())),
      );
    else this.#open.set(key, tried);
  }

  /** The servers that a request has tried without credentials or at a dead pod, with limits by this pod's clock; undefined for others. */
  take(request: SipMessage, isResumed: boolean): readonly TriedServer[] | undefined {
    const resumed = isResumed ? this.#resumed.get(resumedKeyOf(request)) : undefined;
    if (resumed) return resumed;
    if (this.#open.size === 0) return undefined;
    if ((request.get(H.Authorization) ?? request.get(H.ProxyAuthorization)) === undefined) return undefined;
    const key = keyOf(request);
    const found = this.#open.get(key);
    this.#open.delete(key);
    return found;
  }
}

/** The key of a request and its retry. It leaves out the From tag, which some phones change when they add credentials. */
function keyOf({ callId, method }: SipMessage): string {
  return hash('sha256', `${method} ${callId}`, 'base64url');
}

function resumedKeyOf(invite: SipMessage): string {
  return RESUMED + hash('sha256', serverKey(invite) ?? '', 'base64url');
}
