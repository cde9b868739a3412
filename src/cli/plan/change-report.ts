import { printable } from '../../common/printable.ts';
import { table, TERMINAL_COLUMNS } from '../output/table.ts';
import type { FieldChange } from './field-changes.ts';

/** What a change of a SipCluster or a config file does. */
export interface ChangeReport {
  changes: FieldChange[];
  /** What the change means for pods, calls and connections, in sentences. */
  consequences: string[];
}

/** Sentences on what the changes that apply without a restart mean for calls. */
export function liveConsequences(changes: readonly FieldChange[]): string[] {
  const has = (pattern: RegExp): boolean => changes.some(({ field }) => pattern.test(field));
  return [
    has(/^listeners\[.*\]\.sources$/) &&
      'A source that is no longer allowed gets 403 for new calls; its calls go on.',
    has(/^calls\.maxDuration$/) && 'Calls that have lasted longer than calls.maxDuration are ended.',
  ].filter((sentence) => sentence !== false);
}

/** The report for a terminal. `restarting` is the effect of a change that running pods cannot take. */
export function changeText(
  subject: string,
  { changes, consequences }: ChangeReport,
  restarting: string,
): string {
  const count = changes.length === 1 ? '1 change' : `${changes.length === 0 ? 'no' : changes.length} changes`;
  const rows = changes.map(({ change, field, restart }) => [
    field,
    restart === undefined ? 'applies live' : restarting,
    change,
  ]);
  const sentences = consequences.map((sentence) => `${printable(sentence)}\n`).join('');
  return `${printable(subject)}: ${count}\n${table(['FIELD', 'EFFECT', 'CHANGE'], rows, TERMINAL_COLUMNS)}${sentences}`;
}
