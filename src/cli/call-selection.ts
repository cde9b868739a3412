import { UsageError } from '../runtime/usage-error.ts';
import type { CommandLine } from './command-line.ts';

/** Filters of GET /debug/dialogs, by the name of their option. */
const FILTERS = {
  shard: 'shard',
  from: 'from',
  to: 'to',
  party: 'party',
  source: 'source',
  endpoint: 'endpoint',
  listener: 'listener',
  relay: 'relay',
  'min-age': 'minAge',
  'call-id': 'callId',
} as const;

/** The calls that the options of a command line select, as a query of GET /debug/dialogs. */
export function selectedCalls(line: CommandLine): URLSearchParams {
  const query = new URLSearchParams();
  for (const [option, filter] of Object.entries(FILTERS))
    if (line.has(option)) query.set(filter, line.text(option));
  return query;
}

/** The value of `--count` or `--rate`. Throws UsageError. */
export function numberIn(line: CommandLine, option: string): number | undefined {
  if (!line.has(option)) return undefined;
  if (/^[1-9]\d{0,3}$/.test(line.text(option))) return Number(line.text(option));
  throw new UsageError(`--${option} must be a number from 1 to 9999`);
}
