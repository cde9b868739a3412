import type { TLSSocket, TlsOptions } from 'node:tls';
import type { MeshReport } from '../../mesh/protocol/index.ts';
import { MountPaths } from '../../runtime/mount-paths.ts';
import { parseControlState, type ControlReport } from '../../schema/control.ts';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { PlannedMove } from '../takeover/handovers.ts';
import { ControlReports, type ControlReportParts, type ReportFeed } from './control-reports.ts';
import { ControlServer, Refused } from './control-server.ts';
import { DesiredState, StateApplier, type ConfiguredPod, type SavedState } from './desired-state.ts';

/** How often the report is compared, besides after known changes, in ms. */
const REFRESH_INTERVAL_MS = 1_000;

/** A pod as an operator configures and sees it. */
export type ControlledPod = ConfiguredPod &
  Omit<ControlReportParts, 'desired'> & {
    readonly config: Pick<ProxyConfig, 'pod'>;
    readonly feed: ReportFeed;
    readonly node: { report(): MeshReport };
    readonly saved: SavedState;
  };

/** The control API of a pod: takes the desired state from an operator, and reports the observed one. */
export class Control {
  readonly #runtime: Runtime;
  readonly #pod: ControlledPod;
  readonly #desired = new DesiredState();
  readonly #paths = new MountPaths(process.env);
  readonly #applier: StateApplier;
  readonly #reports: ControlReports;
  readonly #server: ControlServer;
  #isStopped = false;

  constructor(runtime: Runtime, pod: ControlledPod, tls: TlsOptions) {
    this.#runtime = runtime;
    this.#pod = pod;
    this.#applier = new StateApplier(pod, runtime.log);
    this.#reports = new ControlReports({ ...pod, desired: this.#desired });
    const actions = {
      put: this.#put.bind(this),
      report: this.#report.bind(this),
      isOperator: (connection: TLSSocket, authorization: string) =>
        pod.keys.control.accept(authorization, connection, pod.config.pod),
      stranger: () => {
        runtime.metrics.drops.inc({ reason: 'control_stranger' });
      },
    };
    this.#server = new ControlServer(tls, actions, runtime.log);
  }

  /** The moves that the operator has planned for shards of this pod. */
  get plannedMoves(): readonly PlannedMove[] {
    return this.#desired.current?.handOver ?? [];
  }

  /** Listens. Rejects if the address is taken. */
  async start(bind: { readonly address: string; readonly port: number }): Promise<void> {
    this.#pod.feed.follow(() => this.#reports.fingerprint());
    await this.#server.start(bind);
    this.#refresh();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#pod.feed.release();
    await this.#server.stop();
  }

  #refresh(): void {
    if (this.#isStopped) return;
    this.#runtime.wheel.set(REFRESH_INTERVAL_MS, () => {
      this.#refresh();
    });
    this.#pod.feed.refresh();
  }

  #put(body: unknown): ControlReport | Refused {
    const parsed = parseControlState(body);
    if (!parsed.ok) {
      const problems = parsed.problems.map(({ path, message }) => `${path}: ${message}`);
      return new Refused(400, 'CONTROL_BODY', problems.join('; '));
    }
    const state = this.#paths.toMachine(parsed.value);
    const outcome = this.#desired.accept(state);
    if (outcome !== 'accepted') {
      const { term, revision } = this.#desired;
      const known = `term ${String(term)}, revision ${String(revision)}`;
      return new Refused(409, outcome, `this pod already follows ${known}`);
    }
    this.#applier.apply(state);
    this.#pod.saved.save(state);
    this.#pod.feed.refresh();
    const { conflict, number } = this.#pod.node.report().roster;
    if (conflict && number === state.roster.number)
      return new Refused(409, 'CONTROL_ROSTER', `another roster has number ${String(number)}`);
    return this.#currentReport();
  }

  async #report(since: string, waitMs: number): Promise<ControlReport> {
    await this.#pod.feed.next(since, waitMs);
    return this.#currentReport();
  }

  #currentReport(): ControlReport {
    return this.#paths.toContainer(this.#reports.report(this.#pod.feed.version));
  }
}
