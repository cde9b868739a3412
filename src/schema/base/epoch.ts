/**
 * The most changes of a shard's owner that may have gone unnoticed: far more than ever happen, and few enough for CSeq
 * numbers.
 */
const MAX_UNSEEN = 10_000;

/**
 * The epoch of a status, limited to a plausible value: anyone may have raised it by hand. `known` is the highest epoch that voters and
 * rosters report. An epoch near the maximum would leave none for later owners, and CSeq numbers grow with the epoch (protocol §8).
 */
export function plausibleEpoch(reported: number, known: number): number {
  return Math.min(reported, known + MAX_UNSEEN);
}
