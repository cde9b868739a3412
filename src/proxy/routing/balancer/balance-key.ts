import { createHash } from 'node:crypto';
import { rewriteAddress, rewriteUri, rulesFor } from '../../../dialog/rewriting/rewrite.ts';
import { wholeNumberIn } from '../../../dialog/addresses/uri-number.ts';
import type { BalanceSettings } from '../../../schema/routing/balance-settings.ts';
import { parseUri, uriOf, type SipMessage } from '../../../sip/index.ts';
import { e164In } from '../routes/matching/request-numbers.ts';
import { plainHeaderName, RoutedRequest } from '../routes/matching/routed-request.ts';
import type { Route } from '../routes/routes.ts';

// Calls with the same key go to the same server. A key is a letter for its kind and a digest, so that its size is fixed.

/** The prefix of a key from `balance: Hash` or a hook, which many calls may share. */
const SHARED = 's';
/** The prefix of a key that belongs to one INVITE, and to its retries. */
const OWN = 'o';
const DIGEST_BYTES = 9;

/** What a request is hashed by, and where that comes from. */
export interface HashInput {
  readonly source: string;
  /** '' if the request lacks it. */
  readonly value: string;
}

/** Whether the choice of a server depends on the calls that the servers have. */
export function dependsOnCalls({ balance, maxCallsPerAddress }: BalanceSettings): boolean {
  return balance === 'LeastCalls' || balance === 'Hash' || maxCallsPerAddress !== undefined;
}

/** What a request is hashed by. Undefined unless the target has `balance: Hash`, or a hook has given a key. */
export function hashInputOf(route: Route, request: SipMessage): HashInput | undefined {
  const { balancing, hashKey, rewrites } = route;
  if (hashKey !== undefined) return { source: 'hashKey of the hook', value: hashKey };
  if (balancing.balance !== 'Hash') return undefined;
  const { hashBy = 'CalledUser', hashHeader = '' } = balancing;
  switch (hashBy) {
    case 'CalledUser': {
      const uri = rewriteUri(request.requestUri, rewrites, 'requestUri') ?? request.requestUri;
      return { source: 'called user', value: userIn(uri, route, 'requestUri') };
    }
    case 'CallingUser': {
      const user = userIn(uriOf(rewriteAddress(request.from, rewrites, 'from')), route, 'from');
      // RFC 3323 §4.1.1.3: all who withhold their number have this name.
      return { source: 'calling user', value: user === 'anonymous' ? '' : user };
    }
    case 'Header': {
      const [value = ''] = new RoutedRequest(request, { address: '', listener: '' }, true).header(
        plainHeaderName(hashHeader),
      );
      return { source: `header ${hashHeader}`, value };
    }
  }
}

/** The key that a request shares with others; undefined if it has none. */
export function sharedKeyOf(route: Route, request: SipMessage): string | undefined {
  const value = hashInputOf(route, request)?.value ?? '';
  return value === '' ? undefined : SHARED + digestOf(value);
}

/** The key of an INVITE that shares none. It stays the same when the caller repeats the INVITE with credentials. */
export function ownKeyOf({ callId, fromTag, requestUri }: SipMessage): string {
  return OWN + digestOf(`${callId} ${fromTag} ${requestUri}`);
}

export function isShared(key: string): boolean {
  return key.startsWith(SHARED);
}

/**
 * The user of a URI in a normal form for hashing, without the parameters of a number, such as `;npdi` (RFC 3261
 * §19.1.6).
 */
function userIn(uri: string, { origin, rewrites }: Route, which: 'from' | 'requestUri'): string {
  // The sender's `dialing` does not apply if a rewrite with `format` has given the numbers of all senders one form.
  const dialing = rulesFor(which, rewrites).some(({ format }) => format)
    ? undefined
    : origin.request?.dialing;
  const [user = ''] = (parseUri(uri)?.user ?? '').split(';');
  return e164In(parseUri(uri), dialing) ?? wholeNumberIn(uri) ?? user.toLowerCase();
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest().toString('base64url', 0, DIGEST_BYTES);
}
