import { defined, unlessEmpty } from '../../../common/defined.ts';
import { without } from '../../../common/without.ts';
import type { MeshNode } from '../../../mesh/node/mesh-node.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { ControlReport } from '../../../schema/reports/control.ts';
import { withoutNumbers } from '../../../schema/reports/listed-problem.ts';
import { UNDERSTOOD_FIELDS } from '../../../schema/reports/understanding.ts';
import type { PodReports } from '../pod-reports.ts';
import type { PodKeys } from '../../base/keys.ts';
import type { Credentials } from '../../routing/targets/credentials.ts';
import type { Handovers } from '../../failover/handover/handovers.ts';
import type { RequestedMoves } from '../../failover/call-moves/requested-moves.ts';
import type { TakeoverHistory } from '../../failover/takeover/takeover-progress.ts';
import type { TargetTls } from '../../transport/target-tls.ts';
import type { Transports } from '../../transport/transports.ts';
import type { DesiredState } from './desired-state.ts';
import type { OperatorTables } from './operator-tables.ts';

/** How old the numbers of calls in a report may be, in ms. */
const COUNTS_MAX_AGE_MS = 1_000;
/** Changes within this time make one new version, in ms. */
const COALESCE_MS = 20;

/** The parts of a pod that its reports read. */
export interface ControlReportParts {
  readonly credentials: Credentials;
  readonly desired: DesiredState;
  readonly handovers: Handovers;
  readonly history: TakeoverHistory;
  readonly keys: PodKeys;
  readonly node: MeshNode;
  readonly reports: PodReports;
  readonly requestedMoves: RequestedMoves;
  readonly tables: OperatorTables;
  readonly targetTls: TargetTls;
  readonly transports: Transports;
}

/**
 * A text that changes whenever the report needs a new version. It covers everything but the numbers that change with
 * each call.
 */
export function fingerprintOf(parts: ControlReportParts): string {
  // The numbers are left out, so cached ones will do.
  const { status, takeovers, ...report } = controlReport(parts, '', Infinity);
  const shards = status.shards.map((shard) => ({ ...shard, copies: 0 }));
  const done = takeovers.map(({ shard, epoch, durationMs }) => [shard, epoch, durationMs !== undefined]);
  const counts = { dialogs: 0, legs: 0, transactions: 0, timers: 0, heldMessages: 0 };
  return JSON.stringify([
    { ...status, ...counts, shards, problems: status.problems.map(({ what }) => withoutNumbers(what)) },
    without(report, 'dialogs', 'relaying', 'ringing', 'understands'),
    done,
  ]);
}

/** The report that an operator reads. */
export function controlReport(
  parts: ControlReportParts,
  version: string,
  countsMaxAgeMs = COUNTS_MAX_AGE_MS,
): ControlReport {
  const { credentials, desired, handovers, history, keys, node, reports, requestedMoves } = parts;
  const { tables, targetTls, transports } = parts;
  const certificateProblems = [transports, targetTls].flatMap((each) => each.missingCertificates);
  const { voterId, settled, granted } = node.report();
  const { byShard, relayed, ringing, tokensInUse } = reports.counts(countsMaxAgeMs);
  return defined({
    version,
    term: desired.term,
    revision: desired.revision,
    understands: UNDERSTOOD_FIELDS,
    voterId,
    ...(!settled && { settling: true }),
    status: reports.status(countsMaxAgeMs),
    granted: Object.fromEntries(granted),
    dialogs: byShard,
    ringing,
    relaying: relayed.early + relayed.confirmed,
    takeovers: history.reports(),
    refusedHandOvers: handovers.refused,
    keys: { mesh: keys.mesh.ids, tokens: keys.tokens.ids, tokensInUse },
    callMove: requestedMoves.report(countsMaxAgeMs !== Infinity),
    wantedTables: unlessEmpty(tables.wanted),
    missingMounts: unlessEmpty(desired.missingMounts),
    missingCredentials: credentials.missing,
    missingCertificates: unlessEmpty(certificateProblems.map(({ directory }) => directory)),
    certificateProblems: unlessEmpty(certificateProblems),
  });
}

/** Numbers the versions of a report, and lets clients wait for the next one. */
export class ReportFeed {
  readonly #wheel: TimingWheel;
  readonly #prefix: string;
  readonly #waiting = new Set<() => void>();
  #fingerprint: () => string = () => '';
  #number = 0;
  #seen = '';
  #isDue = false;

  /** `prefix` differs in each process, so that no two of them share a version. */
  constructor(wheel: TimingWheel, prefix: string) {
    this.#wheel = wheel;
    this.#prefix = prefix;
  }

  /** Sets the fingerprint by which reports are compared. */
  follow(fingerprint: () => string): void {
    this.#fingerprint = fingerprint;
  }

  get version(): string {
    return `${this.#prefix}.${this.#number.toString(36)}`;
  }

  /** Notes that the report may have changed, and checks that after `COALESCE_MS`. */
  readonly touch = (): void => {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#wheel.set(COALESCE_MS, () => {
      this.#isDue = false;
      this.refresh();
    });
  };

  /** Starts a new version if the report has changed. */
  refresh(): void {
    const now = this.#fingerprint();
    if (now === this.#seen) return;
    this.#seen = now;
    this.#number++;
    this.release();
  }

  /** Resolves when the version differs from `since`, or after `limitMs`. */
  async next(since: string, limitMs: number): Promise<void> {
    this.refresh();
    if (since !== this.version || limitMs <= 0) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        this.#waiting.delete(done);
        this.#wheel.clear(timer);
        resolve();
      };
      const timer = this.#wheel.set(limitMs, done);
      this.#waiting.add(done);
    });
  }

  /** Answers all clients that wait. */
  release(): void {
    for (const done of [...this.#waiting]) done();
  }
}
