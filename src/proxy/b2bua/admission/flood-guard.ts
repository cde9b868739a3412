import { TokenBucket } from '../../../common/token-bucket.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { isOutsideDialog } from '../../../sip/index.ts';
import type { LimitReports, BanCause } from '../../base/limit-reports.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import { SourceTable } from '../../base/source-table.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { Flow } from '../../transport/flow.ts';
import type { CallSources } from './call-sources.ts';

/** How long a source may exceed the rate, in ms: phones that share an address may all start at once. */
const BURST_MS = 5_000;

export interface FloodGuardParts {
  readonly addresses: ClusterAddresses;
  readonly config: ProxyConfig;
  readonly limitReports: LimitReports;
  readonly live: LiveConfig;
  readonly monotonicMs: () => number;
}

/** Bans sources that flood the pod with requests outside calls, and scanners. Existing calls of a banned source go on. */
export class FloodGuard {
  readonly #parts: FloodGuardParts;
  readonly #sources: CallSources;
  #scanners: readonly string[] = [];
  readonly #rates = new SourceTable<TokenBucket>();
  /** When each ban ends. */
  readonly #bans = new SourceTable<number>();

  constructor(parts: FloodGuardParts, sources: CallSources) {
    this.#parts = parts;
    this.#sources = sources;
    // A change of the settings does not lift existing bans.
    parts.live.follow(['bans'], ({ bans }) => {
      this.#scanners = bans.userAgents.map((name) => name.toLowerCase());
    });
  }

  /** Whether a message is dropped before it is parsed. */
  drops(text: string, flow: Flow): boolean {
    if (this.#bans.size === 0 || !this.#isBanned(flow) || !isOutsideDialog(text)) return false;
    this.#parts.limitReports.drop('banned_source');
    return true;
  }

  /**
   * Counts a request that belongs to no call. Returns false if its source is banned, by this request or earlier. The
   * request then gets no response.
   */
  admits(flow: Flow, userAgent = ''): boolean {
    if (this.#isBanned(flow)) return false;
    const cause = this.#causeOf(flow, userAgent.toLowerCase());
    return cause === undefined || !this.#ban(cause, flow);
  }

  /** Bans a source. Returns false if the source is exempt. */
  #ban(cause: BanCause, flow: Flow): boolean {
    if (this.#isExempt(flow)) return false;
    this.#bans.set(flow.address, this.#parts.monotonicMs() + this.#parts.config.bans.durationMs);
    this.#parts.limitReports.ban(cause, flow);
    return true;
  }

  #causeOf({ address }: Flow, userAgent: string): 'flood' | 'scanner' | undefined {
    if (this.#scanners.some((name) => userAgent.includes(name))) return 'scanner';
    const nowMs = this.#parts.monotonicMs();
    const { requestsPerSecond } = this.#parts.config.bans;
    const rate = this.#rates.use(address, () => new TokenBucket(requestsPerSecond, nowMs, BURST_MS));
    rate.adjust(requestsPerSecond, nowMs, BURST_MS);
    if (!rate.has(nowMs)) return 'flood';
    rate.take(nowMs);
    return undefined;
  }

  /** Whether a source is banned now. A source that the config has named since its ban is exempt from it. */
  #isBanned(flow: Flow): boolean {
    const { address } = flow;
    const untilMs = this.#bans.find(address);
    if (untilMs === undefined) return false;
    if (untilMs > this.#parts.monotonicMs()) return !this.#isExempt(flow);
    this.#bans.delete(address);
    return false;
  }

  #isExempt(flow: Flow): boolean {
    return this.#sources.isNamed(flow) || this.#parts.addresses.has(flow.address, flow.port);
  }
}
