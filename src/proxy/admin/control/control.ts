import { setImmediate } from 'node:timers/promises';
import { serverSettings } from '../../../mesh/node/tls-settings.ts';
import { MountPaths } from '../../../runtime/mount-paths.ts';
import { TimeSlices } from '../../../runtime/time-slices.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import {
  parseControlState,
  readControlStateAhead,
  type ControlReport,
  type ControlState,
} from '../../../schema/reports/control.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { PlannedMove } from '../../failover/handover/handovers.ts';
import { controlReport, fingerprintOf, type ControlReportParts, type ReportFeed } from './control-reports.ts';
import { ControlServer, Refused, type ControlActions } from './control-server.ts';
import type { StateApplier } from './desired-state.ts';
import { mountedState } from './mounted-state.ts';
import { Mounts } from './mounts.ts';
import type { SavedState } from './saved-state.ts';

/** How often the report is checked for changes, apart from the checks after known changes, in ms. */
const REFRESH_INTERVAL_MS = 1_000;

export interface ControlParts extends ControlReportParts {
  readonly applier: StateApplier;
  readonly config: ProxyConfig;
  readonly feed: ReportFeed;
  readonly limitReports: LimitReports;
  readonly runtime: Runtime;
  readonly saved: SavedState;
}

/** The control API of a pod: takes the desired state from an operator, and reports the observed one. */
export class Control {
  readonly #parts: ControlParts;
  readonly #paths = new MountPaths(process.env);
  readonly #server: ControlServer;
  /** Reads a new state in time slices, so that one with thousands of routes or networks does not hold up calls. */
  readonly #slices: TimeSlices;
  #isStopped = false;
  /** How many long polls for the next report are open. A running operator always has one. */
  #openQuestions = 0;

  constructor(parts: ControlParts) {
    const { runtime } = parts;
    this.#parts = parts;
    this.#slices = new TimeSlices(runtime.wheel, runtime.monotonicMs);
    const actions: ControlActions = {
      put: this.#put.bind(this),
      report: this.#report.bind(this),
      tables: parts.tables,
      isOperator: (connection, authorization) =>
        parts.keys.control.accept(authorization, connection, parts.config.pod),
      stranger: (reason, address) => {
        parts.limitReports.refuse('control_stranger', address, new Error(reason));
      },
      displaced: (address) => {
        parts.limitReports.add('control_connection_limit', address);
      },
    };
    this.#server = new ControlServer(serverSettings(parts.keys.mesh), actions, runtime.log);
  }

  /** The moves that the operator has planned for shards of this pod. */
  get plannedMoves(): readonly PlannedMove[] {
    return this.#parts.desired.current?.handOver ?? [];
  }

  /** Whether an operator waits for the next report. */
  get isWatched(): boolean {
    return this.#openQuestions > 0;
  }

  /** Whether the operator is paused. */
  get isPaused(): boolean {
    return this.#parts.desired.current?.paused === true;
  }

  /** Listens. Rejects if the address is taken. */
  async start(bind: { readonly address: string; readonly port: number }): Promise<void> {
    this.#parts.feed.follow(() => fingerprintOf(this.#parts));
    await this.#server.start(bind);
    this.#refresh();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#parts.feed.release();
    await this.#server.stop();
  }

  #refresh(): void {
    if (this.#isStopped) return;
    this.#parts.runtime.wheel.set(REFRESH_INTERVAL_MS, () => {
      this.#refresh();
    });
    this.#parts.feed.refresh();
  }

  async #put(sent: unknown): Promise<ControlReport | Refused> {
    const body = this.#paths.toMachine(sent);
    await new Promise<void>((resolve) => {
      this.#slices.add(followedBy(readControlStateAhead(body), resolve));
    });
    const parsed = parseControlState(body);
    if (!parsed.ok) {
      const problems = parsed.problems.map(({ path, message }) => `${path}: ${message}`);
      return new Refused(400, 'CONTROL_BODY', problems.join('; '));
    }
    const state = parsed.value;
    const misfit = this.#parts.applier.misfit(state);
    if (misfit !== undefined) return new Refused(400, 'CONTROL_BODY', misfit);
    await setImmediate();
    const outcome = this.#parts.desired.accept(state);
    if (outcome !== 'accepted') {
      const { term, revision } = this.#parts.desired;
      const known = `term ${String(term)}, revision ${String(revision)}`;
      return new Refused(409, outcome, `this pod already follows ${known}`);
    }
    this.#follow(state);
    const { conflict, number } = this.#parts.node.report().roster;
    if (conflict && number === state.roster.number)
      return new Refused(409, 'CONTROL_ROSTER', `another roster has number ${String(number)}`);
    return this.#currentReport();
  }

  #follow(sent: ControlState): void {
    const { applier, desired, feed, saved, tables } = this.#parts;
    const mounts = new Mounts();
    const state = saved.last ? mountedState(sent, saved.last, mounts) : sent;
    desired.missingMounts = mounts.missing;
    applier.apply(state);
    tables.expect(state.numberTables);
    saved.save(state);
    feed.refresh();
  }

  async #report(since: string, waitMs: number): Promise<ControlReport> {
    this.#openQuestions++;
    await this.#parts.feed.next(since, waitMs).finally(() => this.#openQuestions--);
    return this.#currentReport();
  }

  #currentReport(): ControlReport {
    return this.#paths.toContainer(
      controlReport(this.#parts, this.#parts.feed.version, this.#isStopped ? 0 : undefined),
    );
  }
}

function* followedBy(steps: Iterable<void>, done: () => void): Generator<void> {
  try {
    yield* steps;
  } finally {
    done();
  }
}
