import { UsageError } from '../runtime/usage-error.ts';
import type { CommandLine } from './command-line.ts';
import type { OptionSpec } from './command-spec.ts';

/** Which calls. */
export const SELECTION_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  shard: { value: 'SHARD', help: 'only calls of this shard' },
  from: { value: 'TEXT', help: 'only calls with this number or address in From or asserted identity' },
  to: { value: 'TEXT', help: 'only calls with this number or address in To, or dialled' },
  party: { value: 'TEXT', help: 'only calls that --from or --to would select' },
  source: { value: 'ADDRESS', help: 'only calls whose caller sends from this IP address' },
  endpoint: { value: 'ADDRESS', help: 'only calls with a caller or callee that sends from this IP address' },
  listener: { value: 'NAME', help: 'only calls with a caller or callee at this listener' },
  relay: { value: 'HOST:PORT', help: 'only calls whose media passes through this relay' },
  'min-age': { value: 'SECONDS', help: 'only calls that were answered at least this long ago' },
  'call-id': { value: 'ID', help: 'only the call with this Call-ID' },
};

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
