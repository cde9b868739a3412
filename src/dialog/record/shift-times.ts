import type { EditableRecord } from './record.ts';

/** Moves every point in time of a record by `ms`, so that it counts by another clock. A time of 0 means "not yet", and stays. */
export function shiftTimes(record: EditableRecord, ms: number): void {
  const shifted = (timeMs: number): number => (timeMs === 0 ? 0 : timeMs + ms);
  record.createdMs = shifted(record.createdMs);
  record.answeredMs = shifted(record.answeredMs);
  record.negotiatedMs = shifted(record.negotiatedMs);
  record.hangUp &&= { ...record.hangUp, atMs: shifted(record.hangUp.atMs) };
  record.subscription &&= { ...record.subscription, untilMs: shifted(record.subscription.untilMs) };
  const former = (record.replacement?.switched ?? record.callerReplacement?.switched)?.former;
  for (const leg of former ? [...record.legs, former.leg] : record.legs) {
    const { rehomeResult, session } = leg;
    leg.aliveMs = shifted(leg.aliveMs);
    leg.attendedMs = shifted(leg.attendedMs);
    leg.lastInvite &&= { cseq: leg.lastInvite.cseq, atMs: shifted(leg.lastInvite.atMs) };
    leg.rehomeResult = { ...rehomeResult, sinceMs: shifted(rehomeResult.sinceMs) };
    leg.session = session && { ...session, refreshedAtMs: shifted(session.refreshedAtMs) };
  }
}
