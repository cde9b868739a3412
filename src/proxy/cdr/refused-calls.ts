import { TokenBucket } from '../../common/token-bucket.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import { RecentIds } from '../base/recent-ids.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Diagnoses } from './diagnosis/diagnoses.ts';
import type { RouteTable } from '../routing/routes/routes.ts';
import { requestHash } from '../transactions/request-hash.ts';
import type { Flow } from '../transport/flow.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import { headersForCdr } from './cdr-extras.ts';
import type { CdrQueue } from './cdr-queue.ts';
import { cdrLine, cdrOfRefusal, type Refusal } from './cdr.ts';
import type { RecentCdrs } from './recent-cdrs.ts';

/** The limit on the CDRs of refused calls, since anyone can cause them, and they take disk space. */
const MAX_PER_SECOND = 10;
/**
 * A burst may use up the limit of this many seconds, since a pod refuses all its waiting calls when an overload begins.
 */
const BURST_SECONDS = 10;
/** How many ids of refused INVITEs are remembered: enough for the 32 s during which an INVITE is retransmitted. */
const REMEMBERED = (32 + BURST_SECONDS) * MAX_PER_SECOND;

export interface RefusedCallParts {
  readonly cdrQueue: CdrQueue;
  readonly config: ProxyConfig;
  readonly diagnoses: Diagnoses;
  readonly knownTargets: KnownTargets;
  readonly limitReports: LimitReports;
  readonly mesh: MeshView;
  readonly recentCdrs: RecentCdrs;
  readonly routes: RouteTable;
}

/** Writes the CDRs of calls that the pod refuses, up to a rate. Refusals beyond that rate are only counted. */
export class RefusedCalls {
  readonly #runtime: Runtime;
  readonly #parts: RefusedCallParts;
  /** The ids of the last CDRs, so that a retransmitted INVITE gets no second CDR. */
  readonly #ids = new RecentIds(REMEMBERED);
  readonly #room = new TokenBucket(MAX_PER_SECOND, 0, 1_000 * BURST_SECONDS);

  constructor(runtime: Runtime, parts: RefusedCallParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Writes the CDR for a request that the pod answers itself, if that request is an initial INVITE. */
  add(request: SipMessage, flow: Flow, refusal: Omit<Refusal, 'id'>): void {
    if (request.method !== 'INVITE' || request.toTag !== '') return;
    const nowMs = this.#runtime.monotonicMs();
    if (!this.#room.has(nowMs)) {
      this.#parts.limitReports.add('cdr_limit', flow.address);
      return;
    }
    const id = requestHash(request);
    if (this.#ids.has(id)) return;
    this.#room.take(nowMs);
    this.#ids.add(id);
    const { numbers } = this.#parts.routes.dialings.read(request, flow);
    const { config, mesh } = this.#parts;
    const { clock, wallMs } = this.#runtime;
    const context = { cluster: config.cluster, pod: mesh.pod, nowMs: wallMs(), offsetMs: clock.offsetMs() };
    const cdrHeaders = headersForCdr(request, config.cdr?.headers ?? []);
    const source = { ...flow, target: this.#parts.knownTargets.senderOf(request, flow)?.name ?? '' };
    const cdr = cdrOfRefusal(request, source, { ...refusal, cdrHeaders, id, numbers }, context);
    const line = cdrLine(cdr);
    this.#parts.diagnoses.refused(cdr, source);
    this.#parts.cdrQueue.addRefusal(id, line);
    this.#parts.recentCdrs.write(line);
  }
}
