import { parseArgs } from 'node:util';

export const USAGE = `npm run bench [-- options]

  --short           a quick run that shows that everything works; its figures mean little
  --only NAME       only the benchmarks whose name contains NAME: real, parse, cost, tcp, standby, overload, receiver, disk,
                    capture, routing, kill, stop, move, drain, recorded, operator, idle, growth, media, servers, sites, memory,
                    sizing, peer, rehome; with --against: real, limit, busy, long, starved, bailouts, rest,
                    phones, cost, single, kill, large, cold
  --peer NAME       only the ratios of CPU time, with this other proxy: kamailio
  --against COMMIT  compares CPU time, memory and failover time with those of a commit, or of "last-release"
  --rounds N        the number of rounds of --against; 10 by default, 2 with --short, and 1 for busy, long, starved
                    and bailouts
  --json FILE       also writes the results as JSON
  --help            this text

The exit code is 1 if a benchmark fails or cannot run, or if a figure misses its bar, and 2 for wrong options. With --short,
benchmarks that cannot run are skipped, and ratios and memory have wider bars or none. A lost call fails any run.
`;

const ROUNDS = 10;
const SHORT_ROUNDS = 2;

/** What the command line asks for. */
export interface BenchOptions {
  help: boolean;
  short: boolean;
  /** A benchmark runs if its name contains one of these. */
  only: readonly string[];
  against: string | undefined;
  rounds: number;
  /** The rounds of the comparisons in which one round takes minutes. */
  slowRounds: number;
  json: string | undefined;
}

/** A mistake on the command line. */
export class UsageError extends Error {}

/** Reads the command line; throws a UsageError if it is wrong. */
export function readOptions(args: readonly string[]): BenchOptions {
  const { against, help, json, only, peer, rounds, short } = parse(args);
  if (peer !== undefined && peer !== 'kamailio')
    throw new UsageError(`${peer}: no such peer; there is kamailio`);
  if (peer !== undefined && against !== undefined) throw new UsageError('give either --peer or --against');
  if (rounds !== undefined && against === undefined) throw new UsageError('--rounds needs --against');
  return {
    help,
    short,
    only: peer === undefined ? [only] : ['peer', 'rehome'],
    against,
    rounds: roundsOf(rounds, short ? SHORT_ROUNDS : ROUNDS),
    slowRounds: roundsOf(rounds, 1),
    json,
  };
}

/** The benchmarks that the options name; throws a UsageError if there are none. */
export function choose<Named extends { name: string }>(
  all: readonly Named[],
  only: readonly string[],
): Named[] {
  const chosen = all.filter(({ name }) => only.some((part) => name.includes(part)));
  if (chosen.length > 0) return chosen;
  throw new UsageError(
    `${only.join(', ')}: no such benchmark; there are ${all.map(({ name }) => name).join(', ')}`,
  );
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        short: { type: 'boolean', default: false },
        only: { type: 'string', default: '' },
        peer: { type: 'string' },
        against: { type: 'string' },
        rounds: { type: 'string' },
        json: { type: 'string' },
        help: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error });
  }
}

function roundsOf(text: string | undefined, byDefault: number): number {
  if (text === undefined) return byDefault;
  if (!/^[1-9]\d*$/.test(text)) throw new UsageError(`--rounds ${text}: give a whole number, at least 1`);
  return Number(text);
}
