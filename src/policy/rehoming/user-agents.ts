import { allows } from '../../dialog/record/peer-capabilities.ts';
import type { Leg } from '../../dialog/record/record.ts';

/**
 * `ignoresUpdate`: it accepts an UPDATE, but keeps sending to the old target.
 * `passesReinvitesOn`: it follows an UPDATE, but may pass a re-INVITE on in another call. If that call still leads to a dead pod, it ends both.
 */
type Habit = 'ignoresUpdate' | 'passesReinvitesOn';

/** What is known about user agents, by a part of their User-Agent or Server header in lower case. The first match counts. */
const USER_AGENTS: readonly (readonly [name: string, habit: Habit])[] = [
  ['belle-sip', 'ignoresUpdate'],
  ['drachtio', 'ignoresUpdate'],
  ['jssip', 'ignoresUpdate'],
  ['linphone', 'ignoresUpdate'],
  ['ringcentral', 'ignoresUpdate'],
  ['sip.js', 'ignoresUpdate'],
  ['freeswitch', 'passesReinvitesOn'],
];

/** Whether an UPDATE makes the endpoint of a leg send to its new target (RFC 3311 §5.1). */
export function followsUpdate(leg: Leg): boolean {
  return allows(leg, 'UPDATE') && habitOf(leg) !== 'ignoresUpdate';
}

/** Whether the endpoint of a leg is known to take an UPDATE better than a re-INVITE. */
export function prefersUpdate(leg: Leg): boolean {
  return habitOf(leg) === 'passesReinvitesOn' && allows(leg, 'UPDATE');
}

function habitOf({ userAgent }: Leg): Habit | undefined {
  const lowerCase = userAgent.toLowerCase();
  return USER_AGENTS.find(([name]) => lowerCase.includes(name))?.[1];
}
