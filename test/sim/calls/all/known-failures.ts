import type { Faults } from './scenario.ts';
import type { Finding } from './verdict.ts';

/** A failure of one call in one seed. */
export interface SeedFailure extends Finding {
  readonly seed: number;
}

/** A failure that is too rare to be worth a fix, and that the manual names as a limit. */
export interface KnownFailure extends Pick<SeedFailure, 'call' | 'rule' | 'seed'> {
  readonly faults: Faults;
  /** What happens in the run, and where the proxy decides so. */
  readonly cause: string;
  /** The limit of the guarantees, in the words of the manual. */
  readonly limit: string;
}

/** The failures that the fixed seeds of `.ci/run` and `.ci/nightly` must show. Any other failure makes a series fail. */
export const KNOWN_FAILURES: readonly KnownFailure[] = [
  {
    faults: 'one',
    seed: 270104696,
    call: 'call6',
    rule: 'no call has two bills that do not say so',
    cause:
      'Nobody hears A for three minutes, from 100 ms after an INVITE, so A and B both answer it. The caller ends the dialog of A, but ' +
      '`SenderQueues` drops that BYE after 32 s without a lease. After the partition, the 481 of the caller counts as a lost server, ' +
      'which is replaced. The call goes on, so `mayBeSecondAnswer` does not mark its bill.',
    limit:
      'If both sides of a partition of more than 32 s answer the same INVITE, and the caller is a server that may be replaced, ' +
      'the second call may go on at another server. Both calls are then billed, and neither CDR has `endGuessed`.',
  },
];

/** How the failures of a series differ from the list. */
export interface Comparison {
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
