import type { DialogReport, DialogsReport } from './pod-report.ts';

/** The page of a pod that lists calls for a hang-up, and the one that takes their keys. */
export const CANDIDATES_PAGE = '/debug/hangup';
export const HANG_UP_PAGE = '/hangup';

/** Number of calls in one request. */
export const MAX_HANG_UPS = 1_000;

/** Body of GET /debug/hangup. */
export interface HangUpCandidates extends DialogsReport {
  /** A call keeps its `key` on every pod, also if it has to ring again. */
  dialogs: (DialogReport & { key: string })[];
  /** The shards that may have calls which this list lacks. */
  unlisted: string[];
}

/** Reads keys that are separated by commas; undefined if one is malformed, or there are too many. */
export function parseHangUps(text: string): string[] | undefined {
  const keys = text.trim().split(',');
  return keys.length <= MAX_HANG_UPS && keys.every((key) => /^[\da-f]{16}$/.test(key)) ? keys : undefined;
}
