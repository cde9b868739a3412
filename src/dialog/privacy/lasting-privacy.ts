import { H, headerId, HeaderFilter, type HeaderId } from '../../sip/index.ts';
import type { Rewrite } from '../rewriting/rewrite.ts';
import { isWithholding } from './withheld-identity.ts';

// Keeps privacy across transfers: what the rewrite rules of a leg have hidden from its endpoint is also hidden from
// each endpoint that gets this leg later.

type SetHeader = Rewrite['setHeaders'][number];

/** The headers that say who a party is. */
export const IDENTITY_HEADERS: readonly HeaderId[] = [
  H.PAssertedIdentity,
  H.PPreferredIdentity,
  H.RemotePartyId,
];
/**
 * P- and X- headers. A rule that sets one may have hidden the party's own value, so the header is removed for the next
 * endpoint. Other headers that a rule sets concern only one target.
 */
const PRIVATE_HEADER = /^[px]-/i;
/** Limits the inherited address rules, since each transfer of a call may add some. */
const MAX_ADDRESS_RULES = 8;

/**
 * Copies Privacy and the `further` headers from a service's `firstHeaders` into its `setHeaders`. They then apply to the
 * whole call, and are replicated with it.
 */
export function withLastingPrivacy(rewrite: Rewrite, further: readonly HeaderId[] = []): Rewrite {
  const { firstHeaders = [], setHeaders } = rewrite;
  const headers = [H.Privacy, ...further];
  const lines = firstHeaders.filter(([name]) => typeof name === 'string' && headers.includes(headerId(name)));
  const lasting = [...new Set(lines.map(([name]) => String(name)))].map((name) => ({
    name,
    value: lines.flatMap(([each, value]) => (each === name ? value : [])).join(', '),
  }));
  return lasting.length === 0 ? rewrite : { ...rewrite, setHeaders: [...setHeaders, ...lasting] };
}

/** The rules for the new endpoint of a leg: its `own`, and all by which the `former` ones have changed or hidden the other party. */
export function inheritedRewrites(former: readonly Rewrite[], own: readonly Rewrite[]): Rewrite[] {
  const addressRules = former
    .filter((each) => each.from ?? each.assertedIdentity ?? each.preferredIdentity ?? each.identities)
    .slice(0, MAX_ADDRESS_RULES)
    .map(({ assertedIdentity, from, identities, preferredIdentity, receiver, sender }) => ({
      from,
      assertedIdentity,
      preferredIdentity,
      identities,
      receiver,
      sender,
      removeHeaders: [],
      setHeaders: [],
    }));
  return [...addressRules, ...own, ...headerRulesOf(former, own)];
}

/**
 * Folds the inherited header rules into a single rule, so that they do not grow with each transfer. A rule that has
 * lifted Privacy is not inherited: it was meant for the former endpoint only.
 */
function headerRulesOf(former: readonly Rewrite[], own: readonly Rewrite[]): Rewrite[] {
  const set = setBy(former);
  const covered = set
    .map(({ name }) => name)
    .filter((name) => isOfIdentity(name) || PRIVATE_HEADER.test(name));
  const removed = former.flatMap((each) => each.removeHeaders).filter((name) => headerId(name) !== H.Privacy);
  const privacy = former
    .flatMap((each) => each.setHeaders)
    .filter(({ name, value }) => headerId(name) === H.Privacy && isWithholding(value));
  const setHeaders = [...set.filter(({ name }) => isOfIdentity(name)), ...privacy.slice(-1)].filter(
    ({ name }) => valueSetBy(own, headerId(name)) === undefined && !removes(own, headerId(name)),
  );
  const removeHeaders = [...new Set([...removed, ...covered])];
  return removeHeaders.length + setHeaders.length === 0 ? [] : [{ removeHeaders, setHeaders }];
}

/** The value that these rules give a header in each request; undefined if they set none. */
export function valueSetBy(rewrites: readonly Rewrite[], header: HeaderId): string | undefined {
  return setBy(rewrites).find(({ name }) => headerId(name) === header)?.value;
}

/** Whether these rules remove a header. */
export function removes(rewrites: readonly Rewrite[], header: HeaderId): boolean {
  return new HeaderFilter(rewrites.flatMap(({ removeHeaders }) => removeHeaders)).has(header);
}

/** The last value for each name. */
function setBy(rewrites: readonly Rewrite[]): SetHeader[] {
  const all = rewrites.flatMap(({ setHeaders }) => setHeaders);
  return [...new Map(all.map((each) => [each.name.toLowerCase(), each])).values()];
}

function isOfIdentity(name: string): boolean {
  return IDENTITY_HEADERS.includes(headerId(name));
}
