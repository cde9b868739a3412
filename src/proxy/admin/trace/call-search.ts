import { fnv1a } from '../../../common/fnv.ts';
import { firstCallerOf } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { TraceMatch } from '../../../schema/reports/trace-report.ts';
import { H, parseMessage, SipMessage } from '../../../sip/index.ts';
import { dialledIn, formsOfCallId, type CallFacts } from '../../base/call-selector.ts';
import type { Calls } from '../../calls/call-table.ts';
import { factsOf } from '../../calls/dialog-filter.ts';
import type { Dialings } from '../../routing/routes/dialings.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import { DECISION_HEAD, readDecision, readMessageHead } from './entry-format.ts';
import type { Entry } from './event-block.ts';
import { ALL_TRAFFIC, type Traffic } from './event-buffer.ts';
import type { RecentEvents } from './recent-events.ts';
import type { TraceSearch } from './trace-query.ts';

/** Methods that belong to an earlier request. Their responses do not say how a call went. */
const FOLLOWING: ReadonlySet<string> = new Set(['ACK', 'BYE', 'CANCEL', 'PRACK']);
/** The start of a message that begins no call, and so need not be parsed. */
const NO_FIRST_REQUEST = new RegExp(`^(?:SIP/|(?:${[...FOLLOWING].join('|')}) )`);

export interface CallSearchParts {
  readonly calls: Calls;
  readonly recent: RecentEvents;
  readonly routes: RouteTable;
}

/** One search for calls and other requests: in their first messages, in the outlines of calls, and in the call table. */
export class CallSearch {
  readonly #parts: CallSearchParts;
  readonly #search: TraceSearch;
  /** The offset from the steady clock to the system clock, in ms. */
  readonly #offsetMs: number;
  /** The keys (hashes of Call-IDs) that have a response of the wanted status. */
  readonly #withStatus = new Set<number>();
  /** When each key has last matched. */
  #found = new Map<number, number>();
  /** Nothing older than this can be among the matches, by the system clock. */
  #sinceMs: number;

  constructor(parts: CallSearchParts, search: TraceSearch, offsetMs: number) {
    this.#parts = parts;
    this.#search = search;
    this.#offsetMs = offsetMs;
    this.#sinceMs = search.sinceMs;
  }

  /** Does the search in short steps, and returns the newest matches. */
  *run(): Generator<undefined, TraceMatch[]> {
    const { onlyCallId, status } = this.#search;
    const wanted = onlyCallId === undefined ? undefined : formsOfCallId(onlyCallId).map((id) => fnv1a(id));
    const isWanted = (key: number): boolean => wanted === undefined || wanted.includes(key);
    if (status !== undefined) yield* this.#visitAll(isWanted, this.#noteStatus.bind(this, status));
    yield* this.#visitAll(isWanted, (entry) => {
      if (wanted !== undefined || this.#selects(entry)) this.#add(entry);
    });
    for (const { record } of this.#parts.calls.values()) {
      this.#visitCall(record);
      yield;
    }
    return this.#newest();
  }

  *#visitAll(isWanted: (key: number) => boolean, visit: (entry: Entry) => void): Generator<undefined> {
    for (const traffic of ALL_TRAFFIC) yield* this.#visit(traffic, isWanted, visit);
  }

  *#visit(
    traffic: Traffic,
    isWanted: (key: number) => boolean,
    visit: (entry: Entry) => void,
  ): Generator<undefined> {
    for (const block of this.#parts.recent.buffer.blocksOf(traffic)) {
      for (const entry of block.entries(isWanted)) {
        if (entry.atMs + this.#offsetMs < this.#sinceMs) return;
        visit(entry);
        yield;
      }
      yield;
    }
  }

  #noteStatus(status: string, { key, text }: Entry): void {
    const response = text.startsWith(`SIP/2.0 ${status}`) ? parseMessage(text) : undefined;
    if (response instanceof SipMessage && !FOLLOWING.has(response.method)) this.#withStatus.add(key);
  }

  #selects(entry: Entry): boolean {
    if (Math.floor(entry.atMs + this.#offsetMs) > this.#search.untilMs) return false;
    if (entry.head.startsWith(DECISION_HEAD)) return this.#selectsCall(readDecision(entry).facts);
    const request = NO_FIRST_REQUEST.test(entry.text) ? undefined : parseMessage(entry.text);
    if (!(request instanceof SipMessage) || request.toTag !== '') return false;
    const { method, selector } = this.#search;
    const hasMethod = method === undefined ? request.method !== 'OPTIONS' : request.method === method;
    return hasMethod && selector.selects(factsOfRequest(request, entry, this.#parts.routes.dialings));
  }

  #selectsCall(facts: CallFacts | undefined): boolean {
    const { method = 'INVITE', selector } = this.#search;
    return facts !== undefined && method === 'INVITE' && selector.selects(facts);
  }

  /**
   * Matches a call of the call table. One that is up counts as answered with 200, even if that response has left the
   * buffer.
   */
  #visitCall(record: DialogRecord): void {
    const { answeredMs, createdMs, legs, subscription } = record;
    if (subscription || createdMs + this.#offsetMs < this.#sinceMs || !this.#selectsCall(factsOf(record)))
      return;
    const key = fnv1a(firstCallerOf(record).callId);
    if (answeredMs > 0 && '200'.startsWith(this.#search.status ?? '-')) this.#withStatus.add(key);
    this.#add({ atMs: createdMs, key, otherKey: fnv1a(legs[1].callId) });
  }

  #add({ atMs, key, otherKey }: Pick<Entry, 'atMs' | 'key' | 'otherKey'>): void {
    const { limit, status, untilMs } = this.#search;
    const systemMs = atMs + this.#offsetMs;
    const hasStatus = status === undefined || this.#withStatus.has(key) || this.#withStatus.has(otherKey);
    if (!hasStatus || Math.floor(systemMs) > untilMs) return;
    this.#found.set(key, Math.max(systemMs, this.#found.get(key) ?? 0));
    if (this.#found.size < 2 * limit) return;
    const newest = this.#newest();
    this.#found = new Map(newest.map((match) => [match.key, match.atMs]));
    this.#sinceMs = newest.at(-1)?.atMs ?? Infinity;
  }

  #newest(): TraceMatch[] {
    const matches = [...this.#found].map(([key, atMs]) => ({ key, atMs }));
    return matches.sort((one, other) => other.atMs - one.atMs).slice(0, this.#search.limit);
  }
}

function factsOfRequest(request: SipMessage, entry: Entry, dialings: Dialings): CallFacts {
  const { direction, flow } = readMessageHead(entry);
  const { called = '', calling = '' } = dialings.read(request, flow).numbers ?? {};
  return {
    shard: '',
    callIds: [request.callId],
    from: [request.from, ...request.all(H.PAssertedIdentity), calling],
    to: [request.to, dialledIn(request.requestUri), called],
    source: direction === 'received' ? flow.address : '',
    endpoints: [flow.address],
    listeners: [flow.listener],
    relay: '',
  };
}
