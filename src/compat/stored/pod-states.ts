const BEGINNINGS = [
  ['draining', 'Draining'],
  ['cordoned', 'Cordoned'],
  ['cannot vote', 'CannotVote'],
  ['site drained', 'SiteDrained'],
] as const;

/** The state of a pod before 0.8, which reports it only by the beginning of its reason. */
export function stateInReason(reason: string): 'Ready' | 'Unready' | (typeof BEGINNINGS)[number][1] {
  if (reason === '') return 'Ready';
  return BEGINNINGS.find(([beginning]) => reason.startsWith(beginning))?.[1] ?? 'Unready';
}
