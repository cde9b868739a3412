import type { SipText } from '../endpoints/sip-text.ts';
import type { WireEntry } from '../rules/history.ts';
import { podAt } from '../sip-network.ts';
import type { Stage } from './stage.ts';

/** A fault waits this long for the message at which it aims. */
const AIM_MS = 3_000;

/** The steps of a call that cannot be taken back. */
const AIMS: readonly ((message: SipText) => boolean)[] = [
  () => true,
  ({ isInitial, status }) => isInitial && status < 200,
  ({ isInitial, isSuccess }) => isInitial && isSuccess,
  ({ isInitial, method, status }) => method === 'CANCEL' || (isInitial && status >= 300),
  ({ isInitial, method }) => method === 'INVITE' && !isInitial,
  ({ method }) => method === 'ACK',
  ({ method }) => method === 'BYE',
  ({ method }) => ['INFO', 'NOTIFY', 'REFER', 'UPDATE'].includes(method),
];

/**
 * Strikes now, or at a message of the pod: when it has read one and sent nothing for it yet, a moment after that, or when it has sent one
 * and no other pod knows that yet. Such a datagram may be lost, too.
 */
export function atAnyPoint(stage: Stage, pod: string, strike: () => void): void {
  const { network, run } = stage;
  const { loop } = run.proxy(pod);
  const [isAim, moment] = [stage.pick(AIMS), stage.pick(['now', 'read', 'soon', 'sent', 'sent'])];
  let isDue = true;
  const strikeOnce = (): void => {
    run.sip.watchers.delete(watch);
    if (!isDue || loop.hasEnded) return;
    isDue = false;
    strike();
  };
  const watch = (entry: WireEntry): void => {
    if (podAt(entry.pod) !== pod || entry.isSent === (moment === 'sent') || !isAim(entry.message)) return;
    if (moment === 'sent' && !entry.message.isOverTcp && stage.chance(0.3)) run.sip.lost.push(entry);
    if (moment === 'sent') strikeOnce();
    else if (moment === 'read') loop.onMessage = strikeOnce;
    else network.after(stage.between(0, 3 * network.conditions.delayMs[1]), strikeOnce);
  };
  run.sip.watchers.add(watch);
  network.after(moment === 'now' ? 0 : AIM_MS, strikeOnce);
}
