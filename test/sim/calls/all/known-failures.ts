import type { Rule } from '../judge.ts';
import type { Faults } from './scenario.ts';
import type { Finding } from './verdict.ts';

/** A failure of one call in one seed. */
export interface SeedFailure extends Finding {
  readonly seed: number;
}

/** A limit of the guarantees that is too rare to be worth a fix, and the failures that show it. */
interface KnownLimit {
  /** In the words of the manual. */
  readonly limit: string;
  /** What happens in the runs, and where the proxy decides so. */
  readonly cause: string;
  readonly faults: Faults;
  readonly failures: readonly (readonly [seed: number, call: string, rule: Rule])[];
}

const KNOWN_LIMITS: readonly KnownLimit[] = [
  {
    limit:
      'If a carrier with `register` calls another pod than the registered one over UDP, the first re-INVITE to the carrier has the ' +
      'Contact of the registered pod. If the carrier refuses or ignores a new Contact, that re-INVITE fails, and its sender may hang up.',
    cause:
      'The carrier does not send its call to the registered Contact, and follows no move. `RegisteredGateways.route` sends each ' +
      'request through the registered pod, with the Contact of that pod, since many carriers accept no other source.',
    faults: 'none',
    failures: [
      [270104090, 'call7', 'a request is answered'],
      [270104090, 'call7', 'a call works after the healing'],
      [270104090, 'call37', 'a request is answered'],
      [270104090, 'call37', 'a call works after the healing'],
      [270104187, 'call48', 'no endpoint has to give a call up'],
      [270104196, 'call38', 'no endpoint has to give a call up'],
      [270104196, 'call38', 'a call works after the healing'],
      [270104233, 'call7', 'no endpoint has to give a call up'],
      [270104233, 'call7', 'a call works after the healing'],
    ],
  },
];

/** One failure of a known limit. */
export type KnownFailure = Omit<SeedFailure, 'text'> & Pick<KnownLimit, 'faults' | 'limit'>;

/** The failures that the fixed seeds of `.ci/run` and `.ci/nightly` must show. Any other failure makes a series fail. */
const KNOWN_FAILURES: readonly KnownFailure[] = KNOWN_LIMITS.flatMap(({ failures, faults, limit }) =>
  failures.map(([seed, call, rule]) => ({ call, faults, limit, rule, seed })),
);

/** How the failures of a series differ from the list. */
interface Comparison {
  readonly unlisted: SeedFailure[];
  readonly shown: KnownFailure[];
  /** Their seeds were played, and did not show them. */
  readonly missing: KnownFailure[];
}

/** Compares the failures of a series with those that are listed for its seeds. */
export function compareFailures(
  failures: readonly SeedFailure[],
  { faults, seeds }: { readonly faults: Faults; readonly seeds: readonly number[] },
  list: readonly KnownFailure[] = KNOWN_FAILURES,
): Comparison {
  const expected = list.filter((known) => known.faults === faults && seeds.includes(known.seed));
  const shown = expected.filter((known) => failures.some((failure) => isSame(failure, known)));
  return {
    unlisted: failures.filter((failure) => !expected.some((known) => isSame(failure, known))),
    shown,
    missing: expected.filter((known) => !shown.includes(known)),
  };
}

function isSame(failure: SeedFailure, { call, rule, seed }: KnownFailure): boolean {
  return failure.seed === seed && failure.call === call && failure.rule === rule;
}
