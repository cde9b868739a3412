import type { Figure } from './figure.ts';
import { median } from './median.ts';
import { play } from './surge-scene.ts';

/** How much later a caller has the 200 to its INVITE and to an INFO through three pods than directly from the callee. */
export function benchAddedDelay(perSecond: number, seconds: number): Promise<Figure[]> {
  return play({ seconds, transport: 'UDP' }, async ({ load, offer }) => {
    // New pods still compile their code.
    await offer(perSecond);
    const [through, direct] = [await offer(perSecond), await load.offer(perSecond, 'direct')];
    return (['invitesMs', 'infosMs'] as const).map((kind) => ({
      name: `delay that the pods add to an ${kind === 'invitesMs' ? 'INVITE' : 'INFO'} and its 200, ${perSecond} calls/s`,
      value: median(through[kind]) - median(direct[kind]),
      unit: 'ms',
      note: `median; ${median(direct[kind])} ms without pods`,
    }));
  });
}
