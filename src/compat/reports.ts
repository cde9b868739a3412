import { isPlainObject } from '../common/plain-object.ts';
import { withBrakeState } from './stored/brake-texts.ts';

/* Release bf64d3f called a shard a tag, and had `rehoming` for a whole dialog and `standing` for a leg. */

type Fields = Record<string, unknown>;

interface Dialog {
  shard: string;
  legs: readonly { rehoming: boolean; rehomeResult: string }[];
}

/** The body of GET /debug/status with its deprecated fields. */
export function statusWithFormerNames(status: { shards: readonly { shard: string }[] }): object {
  return { ...status, tags: status.shards.map(({ shard, ...rest }) => ({ tag: shard, ...rest })) };
}

/** The body of GET /debug/dialogs with its deprecated fields. */
export function dialogsWithFormerNames(report: { dialogs: readonly Dialog[] }): object {
  const dialogs = report.dialogs.map((dialog) => ({
    ...dialog,
    tag: dialog.shard,
    rehoming: dialog.legs.some(({ rehoming }) => rehoming),
    legs: dialog.legs.map((leg) => ({ ...leg, standing: leg.rehomeResult })),
  }));
  return { ...report, dialogs };
}

/** The query of GET /debug/dialogs with today's names. */
export function upgradedQuery(query: URLSearchParams): URLSearchParams {
  return renamed(query, 'tag', 'shard');
}

/**
 * Reads a debug page of a pod. A pod of an earlier release refuses some filters, and is asked again with those that it
 * knows.
 */
export async function readOfAnyRelease(
  read: (path: string) => Promise<string>,
  path: string,
): Promise<string> {
  try {
    return await read(path);
  } catch (error) {
    const { pathname, searchParams } = new URL(path, 'http://pod');
    const refusal = String(error);
    if (/(?:unknown|no such) page;/.test(refusal))
      throw new Error(`this pod is of an earlier release, which has no ${pathname}`, { cause: error });
    // Dropping `numbers` is safe: an earlier release then finds a number only as it is written, and so no extra calls.
    searchParams.delete('numbers');
    if (refusal.includes('unknown filter: numbers;')) return read(`${pathname}?${searchParams.toString()}`);
    if (!/no such filter: (?:shard|token|numbers)\b/.test(refusal)) throw error;
    searchParams.delete('token');
    return read(`${pathname}?${renamed(searchParams, 'shard', 'tag').toString()}`);
  }
}

/** A page of a pod with the fields that a pod of an earlier release leaves out. */
export function upgradedReport(report: unknown): unknown {
  if (!isPlainObject(report)) return report;
  const { dialogs, tags } = report;
  if (Array.isArray(dialogs)) return { ...report, dialogs: dialogs.map(upgradedDialog) };
  if (!Array.isArray(tags) || 'shards' in report) return withBrakeState(report, 'brake');
  return { ...report, shards: tags.map((tag: Fields) => ({ shard: tag['tag'], ...tag })) };
}

function upgradedDialog(dialog: Fields & { legs: Fields[] }): Fields {
  if ('shard' in dialog) return dialog;
  const { rehoming, tag } = dialog;
  const legs = dialog.legs.map((leg) => ({
    ...leg,
    party: '',
    address: '',
    rehoming,
    rehomeResult: leg['standing'],
  }));
  return { ...dialog, shard: tag, relay: '', legs };
}

function renamed(query: URLSearchParams, from: string, to: string): URLSearchParams {
  return new URLSearchParams(
    [...query].map(([key, value]): [string, string] => [key === from ? to : key, value]),
  );
}
