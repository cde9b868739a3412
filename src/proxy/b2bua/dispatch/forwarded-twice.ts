// A request takes a detour if the pod that it was forwarded to no longer has its call, and forwards it again. The first pod does not know
// that, and the response does not pass the pod in the middle. So that pod keeps the order by asking whether the third one has caught up.
//
// Example: A forwards INFO 2 to B, which forwards it to C. C stalls, and B takes the call over. A forwards INFO 3 to B, where it waits
// until C has sent INFO 2 back, or is gone.
import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat, type SipMessage } from '../../../sip/index.ts';
import { MAX_KEY_LENGTH } from '../../cluster/remote-transactions.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import { SENDER_TIMEOUT_MS } from '../../transactions/handles.ts';
import { senderOf } from './pending-request.ts';

const MAX_SENDERS = 10_000;

interface Detour {
  readonly pod: string;
  /** The lowest CSeq that has taken the detour. */
  readonly cseq: number;
  isAsked: boolean;
}

/** Where this pod has last sent the requests of each sender that other pods had forwarded to it. */
export class ForwardedTwice {
  readonly #stalled: StalledPods;
  readonly #bySender: BoundedMap<string, Detour>;

  constructor(stalled: StalledPods, nowMs: () => number) {
    this.#stalled = stalled;
    this.#bySender = new BoundedMap({ count: MAX_SENDERS, age: { ms: SENDER_TIMEOUT_MS, nowMs } });
  }

  add(request: SipMessage, pod: string): void {
    const sender = senderOf(request);
    if (sender === undefined || sender.length > MAX_KEY_LENGTH || request.method === 'ACK') return;
    const known = this.#bySender.get(sender);
    // The known detour is kept, since requests with higher CSeqs may still be at its pod.
    if (known && known.pod !== pod) return;
    const cseq = Math.min(request.cseq, known?.cseq ?? Infinity);
    this.#bySender.set(flat(sender), { pod, cseq, isAsked: false });
  }

  /** Whether an earlier request of the same sender may still wait at another pod than `pod`. */
  hasEarlierElsewhere(request: SipMessage, pod: string): boolean {
    if (this.#bySender.size === 0) return false;
    const sender = senderOf(request) ?? '';
    const detour = this.#bySender.get(sender);
    if (!detour || detour.pod === pod || request.cseq <= detour.cseq) return false;
    if (!detour.isAsked) this.#ask(sender, detour);
    return this.#bySender.has(sender);
  }

  /**
   * Forgets a detour once its pod has caught up. The pod is asked twice, since it holds a request for a moment before
   * it forwards it again.
   */
  #ask(sender: string, detour: Detour): void {
    const forget = (): void => {
      if (this.#bySender.get(sender) === detour) this.#bySender.delete(sender);
    };
    detour.isAsked = true;
    this.#stalled.wait(detour.pod, () => {
      this.#stalled.wait(detour.pod, forget);
    });
  }
}
