import { TokenBucket } from '../../../common/token-bucket.ts';
import type { CallSources } from '../admission/call-sources.ts';
import type { FloodGuard } from '../admission/flood-guard.ts';
import type { Accounts } from '../../base/accounts/accounts.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import { SourceTable } from '../../base/source-table.ts';
import type { Flow } from '../../transport/flow.ts';
import { bindingResponse, isBindingRequest } from '../../transport/stun.ts';
import type { Wire } from '../../transport/wire.ts';

/**
 * The limit on answers to one source in a second, enough for 2,500 phones behind one NAT. It is needed because the
 * source may be forged, and an answer may be longer than its request.
 */
const MAX_PER_SECOND = 100;
const BURST_MS = 1_000;

export interface StunKeepAlivesParts {
  readonly accounts: Accounts;
  readonly floodGuard: FloodGuard;
  readonly limitReports: LimitReports;
  readonly sources: CallSources;
  readonly wire: Wire;
}

/** Answers the STUN keep-alives that phones send to a SIP port over UDP (RFC 5626 §8), if their source may register. */
export class StunKeepAlives {
  readonly #parts: StunKeepAlivesParts;
  readonly #monotonicMs: () => number;
  readonly #rates = new SourceTable<TokenBucket>();

  constructor(parts: StunKeepAlivesParts, monotonicMs: () => number) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
  }

  /** Handles a message if it is a STUN keep-alive, and otherwise returns false. */
  receive(text: string, flow: Flow): boolean {
    if (flow.transport !== 'UDP' || !isBindingRequest(text)) return false;
    const { accounts, floodGuard, limitReports, sources } = this.#parts;
    if (!floodGuard.admits(flow)) limitReports.drop('banned_source');
    else if (!sources.admits(flow) && !accounts.settingsAt(flow.listener)) limitReports.forbid(flow);
    else this.#answer(text, flow);
    return true;
  }

  #answer(request: string, flow: Flow): void {
    const { limitReports, wire } = this.#parts;
    const nowMs = this.#monotonicMs();
    const rate = this.#rates.use(flow.address, () => new TokenBucket(MAX_PER_SECOND, nowMs, BURST_MS));
    if (!rate.has(nowMs)) {
      limitReports.add('stun_limit', flow.address);
      return;
    }
    rate.take(nowMs);
    wire.send(flow, bindingResponse(request, flow));
  }
}
