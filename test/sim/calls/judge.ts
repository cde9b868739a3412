import { CDR_RULES } from './rules/cdr-rules.ts';
import { DIALOG_RULES } from './rules/dialog-rules.ts';
import { HEALING_RULES } from './rules/healing-rules.ts';
import { History, type CdrSummary, type Observations, type WireEntry } from './rules/history.ts';
import { MEDIA_RULES } from './rules/media-rules.ts';
import { SERVER_RULES } from './rules/server-rules.ts';
import { SETUP_RULES } from './rules/setup-rules.ts';
import { THIRD_PARTY_RULES } from './rules/third-party-rules.ts';
import { TRANSFER_RULES } from './rules/transfer-rules.ts';

export type { CdrSummary, WireEntry };

export const RULES = {
  ...SETUP_RULES,
  ...DIALOG_RULES,
  ...SERVER_RULES,
  ...TRANSFER_RULES,
  ...MEDIA_RULES,
  ...THIRD_PARTY_RULES,
  ...CDR_RULES,
  ...HEALING_RULES,
};

export type Rule = keyof typeof RULES;

/** A broken rule. `entry` is the message that shows it. */
export interface Violation {
  readonly rule: Rule;
  readonly call: string;
  readonly entry: WireEntry;
  readonly text: string;
}

const NOTHING_ELSE = {
  strays: [],
  epochMs: 0,
  deathsMs: new Map(),
  calmMs: Infinity,
  relays: [],
  away: [],
  leftovers: [],
  overdue: [],
};

/** Judges calls as their endpoints and a billing system would, by all rules. All calls must be over. */
export function judge(
  wire: readonly WireEntry[],
  cdrs: readonly CdrSummary[],
  more: Partial<Observations> = {},
): Violation[] {
  return historiesOf(wire, cdrs, more).flatMap(violationsIn);
}

export function historiesOf(
  wire: readonly WireEntry[],
  cdrs: readonly CdrSummary[],
  more: Partial<Observations> = {},
): History[] {
  return historiesIn({ ...NOTHING_ELSE, tap: wire, ...more, wire, cdrs });
}

export function historiesIn(seen: Observations): History[] {
  const calls = new Set([...seen.wire, ...seen.strays].map(({ message }) => message.call));
  return [...calls].map((call) => new History(call, seen));
}

export function violationsIn(history: History): Violation[] {
  return (Object.keys(RULES) as Rule[]).flatMap((rule) =>
    [...RULES[rule](history)].map(([entry, text]) => ({ rule, call: history.call, entry, text })),
  );
}

export function describeViolations({ violations }: { violations: readonly Violation[] }): string[] {
  return violations.map(
    ({ call, entry, rule, text }) =>
      `${call} at ${entry.atMs.toFixed(0)} ms: ${String(entry.message)} ${text} (${rule})`,
  );
}
