import { flat } from '../../../common/flat.ts';
import { BoundedMap } from '../../../common/bounded-map.ts';
import { fnv1a } from '../../../common/fnv.ts';
import { serverKey, type SipMessage } from '../../../sip/index.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { Flow } from '../../transport/flow.ts';
import type { KnownDevices } from './known-devices.ts';
import { NONCE_MS } from './nonces.ts';

/**
 * The limit on the remembered digest responses: enough for 1,000 logins a second in the whole cluster. Only senders
 * with a password add entries.
 */
const MAX_ANSWERS = 60_000;

/**
 * For how long a retransmission with used credentials may go on, in ms. After that, its transaction may have ended, and
 * it would begin another call.
 */
const REPEAT_MS = 4_000;

/** `first`: the request may go on. `repeated`: only its transaction may get it. `reused`: another request has had these credentials. */
export type AnswerUse = 'first' | 'repeated' | 'reused';

interface Use {
  /** Hash of the key of the transaction. */
  readonly key: number;
  readonly pod: string;
  /** The source port of the request, if this pod has received it over UDP. */
  readonly port?: number | undefined;
  readonly atMs: number;
}

export interface UsedAnswersParts {
  readonly devices: KnownDevices;
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly messenger: PodMessenger;
}

/** The digest responses that any pod has accepted, for as long as their nonces last. */
export class UsedAnswers {
  readonly #parts: UsedAnswersParts;
  readonly #uses: BoundedMap<string, Use>;

  constructor(parts: UsedAnswersParts) {
    const { inbox, monotonicMs: nowMs } = parts;
    this.#parts = parts;
    this.#uses = new BoundedMap({ count: MAX_ANSWERS, age: { ms: 2 * NONCE_MS, nowMs } });
    inbox.on('digestUsed', (pod, { flow, key, response }) => {
      if (flow) parts.devices.add(flow);
      if (!this.#uses.has(response)) this.#uses.set(response, { key, pod, atMs: nowMs() });
    });
  }

  /**
   * Notes that a request has this correct digest response, and returns whether it was used before. `flow` names the
   * account.
   */
  use(response: string, request: SipMessage, flow: Flow): AnswerUse {
    const { mesh, monotonicMs, messenger } = this.#parts;
    const key = fnv1a(serverKey(request) ?? '');
    const port = flow.transport === 'UDP' ? flow.port : undefined;
    const known = this.#uses.get(response);
    if (known && known.key !== key) return 'reused';
    if (known && mesh.isUp(known.pod)) {
      const isInTime = request.method === 'REGISTER' || monotonicMs() - known.atMs <= REPEAT_MS;
      return port !== undefined && known.port === port && isInTime ? 'first' : 'repeated';
    }
    // If the first pod has died, the sender's retransmission goes on here.
    this.#uses.set(flat(response), { key, pod: mesh.pod, port, atMs: monotonicMs() });
    this.#parts.devices.add(flow);
    messenger.broadcast({ kind: 'digestUsed', key, response, flow });
    return 'first';
  }
}
