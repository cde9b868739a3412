import { UsageError } from '../../runtime/usage-error.ts';
import type { CommandLine } from '../command-line.ts';
import type { OptionSpec } from '../command-spec.ts';
import { withoutApostrophe } from './calls-csv.ts';

/** The options that select calls. */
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

/** The filters that take any part of an address. */
export const PARTY_FILTERS: readonly string[] = ['from', 'to', 'party'];

/** The options that select the calls on which a command acts. */
export const ACTION_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  ...SELECTION_OPTIONS,
  exact: { help: 'only calls whose whole number, user or USER@HOST is the TEXT of --from, --to and --party' },
  partial: { help: 'with --yes, also the calls that match only in part' },
  count: { value: 'N', help: 'only this many of these calls, chosen at random' },
};

/** Turns the given options of a command line into a query for the pods. `--call-id` becomes `callId`. */
export function queryIn(line: CommandLine, options: readonly string[]): URLSearchParams {
  const filterOf = (option: string): string =>
    option.replace(/-(.)/, (_, next: string) => next.toUpperCase());
  const given = options.filter((option) => line.has(option));
  return new URLSearchParams(
    given.map((option): [string, string] => [filterOf(option), withoutApostrophe(line.text(option))]),
  );
}

/** The calls that a command line selects, also by the `further` options of its command. */
export function selectedCalls(line: CommandLine, ...further: string[]): URLSearchParams {
  return queryIn(line, [...Object.keys(SELECTION_OPTIONS), ...further]);
}

/** The value of `--count` or `--rate`. Throws UsageError. */
export function numberIn(line: CommandLine, option: string): number | undefined {
  if (!line.has(option)) return undefined;
  if (/^[1-9]\d{0,3}$/.test(line.text(option))) return Number(line.text(option));
  throw new UsageError(`--${option} must be a number from 1 to 9999`);
}
