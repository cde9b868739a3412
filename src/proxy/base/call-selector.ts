import { parseUri } from '../../sip/index.ts';
import { accountKey, asBytes } from './accounts/accounts.ts';
import { PartyPattern, type MatchExtent } from './party-pattern.ts';

/** The keys of a query that select calls, whether they are live or have ended. */
export const SELECTOR_KEYS = [
  'shard',
  'callId',
  'party',
  'from',
  'to',
  'source',
  'endpoint',
  'listener',
  'relay',
] as const;

/** Which calls a user asks for; what is left out matches all. `party` stands for `from` or `to`. */
export type Selection = Readonly<
  Partial<Record<(typeof SELECTOR_KEYS)[number] | 'account' | 'target', string | undefined>>
>;

/** What a call can be selected by. */
export interface CallFacts {
  readonly shard: string;
  readonly callIds: readonly string[];
  /** Header values or URIs that name the caller. */
  readonly from: readonly string[];
  /** Header values or URIs that name the callee. */
  readonly to: readonly string[];
  /** IP address that the caller sends from. */
  readonly source: string;
  /** IP addresses of caller and callee. */
  readonly endpoints: readonly string[];
  readonly listeners: readonly string[];
  /** host:port of the media relay; '' for none. */
  readonly relay: string;
  /** The names of the targets that the call went to. Set only for lists that can select by target. */
  readonly targets?: readonly string[];
  /**
   * The account names of the call's parties, one character for each byte. Set only for lists that can select by
   * account.
   */
  readonly accounts?: readonly string[];
}

/** Compares calls with a selection. */
export class CallSelector {
  readonly #selection: Selection;
  readonly #callIds: readonly string[] | undefined;
  readonly #from: PartyPattern | undefined;
  readonly #to: PartyPattern | undefined;
  readonly #party: PartyPattern | undefined;

  constructor(selection: Selection, extent: MatchExtent = 'part') {
    const { callId, from, to, party } = selection;
    this.#selection = selection;
    this.#callIds = callId === undefined ? undefined : formsOfCallId(callId);
    [this.#from, this.#to, this.#party] = [from, to, party].map((text) =>
      text === undefined ? undefined : new PartyPattern(text, extent),
    );
  }

  selects(call: CallFacts): boolean {
    const { endpoint, listener, relay, shard, source, target } = this.#selection;
    return (
      isAmong(shard, [call.shard]) &&
      (this.#callIds?.some((callId) => call.callIds.includes(callId)) ?? true) &&
      isAmong(source, [call.source]) &&
      isAmong(endpoint, call.endpoints) &&
      isAmong(listener, call.listeners) &&
      isAmong(relay, [call.relay]) &&
      isAmong(target, call.targets ?? []) &&
      this.#hasAccount(call) &&
      this.#hasParties(call)
    );
  }

  #hasParties(call: CallFacts): boolean {
    return (
      matchesOne(this.#from, call.from) &&
      matchesOne(this.#to, call.to) &&
      (matchesOne(this.#party, call.from) || matchesOne(this.#party, call.to))
    );
  }

  #hasAccount({ accounts = [] }: CallFacts): boolean {
    const { account } = this.#selection;
    return (
      account === undefined ||
      accounts.some((name) => name !== '' && name.toLowerCase() === accountKey(account))
    );
  }
}

/** A Call-ID as text, as CDRs have it, and with one character for each of its bytes, as messages and records have it. */
export function formsOfCallId(typed: string): string[] {
  return [typed, asBytes(typed)];
}

/** The user or number in a Request-URI, without the host, which is the pod's own address in every call. */
export function dialledIn(requestUri: string | undefined): string {
  return parseUri(requestUri ?? '')?.user ?? '';
}

function isAmong(wanted: string | undefined, values: readonly string[]): boolean {
  return wanted === undefined || values.includes(wanted);
}

function matchesOne(pattern: PartyPattern | undefined, values: readonly string[]): boolean {
  return pattern === undefined || values.some((value) => pattern.matches(value));
}
