// Whether one condition of a route holds for every request that another holds for. In doubt, the answer is no.

import { networkBits } from '../../common/network-bits.ts';
import {
  parseRequestUriPattern,
  withoutSeparators,
  type RequestUriPattern,
} from '../../common/request-uri-pattern.ts';
import { patternsIn, type RouteMatch } from './match-settings.ts';

/** Of a longer list, only this many entries are compared by their wildcards. The others count if they are equal. */
const MAX_COMPARED = 64;

/** Whether the conditions of `outer` other than methods and Request-URI hold wherever those of `inner` do. */
export function coversSenders(outer: RouteMatch, inner: RouteMatch): boolean {
  const headers = new Map(
    Object.entries(inner.headers ?? {}).map(([name, each]) => [name.toLowerCase(), each]),
  );
  return (
    coversList(outer.source, inner.source, (one, other) => networkBits(other).startsWith(networkBits(one))) &&
    coversList(outer.account, inner.account, coversText) &&
    coversList(outer.from, inner.from, coversUri, true) &&
    coversList(outer.to, inner.to, coversUri, true) &&
    coversList(outer.assertedIdentity, inner.assertedIdentity, coversUri) &&
    Object.entries(outer.headers ?? {}).every(([name, each]) =>
      coversList(each, headers.get(name.toLowerCase()), coversText),
    )
  );
}

/** `isAlwaysThere`: every request has the field, so that `*` is no condition. */
function coversList(
  outer: string | readonly string[] | undefined,
  inner: string | readonly string[] | undefined,
  covers: (outer: string, inner: string) => boolean,
  isAlwaysThere = false,
): boolean {
  if (outer === undefined) return true;
  const all = patternsIn(outer);
  const first = all.slice(0, MAX_COMPARED);
  if (inner === undefined) return isAlwaysThere && first.includes('*');
  return patternsIn(inner).every(
    (each, index) => all[index] === each || first.some((pattern) => covers(pattern, each)),
  );
}

/** Whether a pattern for a URI matches all that another does. */
export function coversUri(outerText: string, innerText: string): boolean {
  const [outer, inner] = [parseRequestUriPattern(outerText), parseRequestUriPattern(innerText)];
  if (outerText === '*') return true;
  // Only `*` and patterns that begin with urn: match a URN.
  if (outer.scheme !== inner.scheme && (outer.scheme !== '' || inner.scheme === 'urn')) return false;
  return (
    coversText(outer.host ?? '*', inner.host ?? '*') &&
    coversText(outer.port ?? '*', inner.port ?? '*') &&
    coversUser(outer, inner)
  );
}

function coversUser(outer: RequestUriPattern, { user }: RequestUriPattern): boolean {
  if (outer.user === '') return outer.host !== undefined;
  return user !== '' && coversText(withoutSeparators(outer.user), withoutSeparators(user));
}

function coversText(outerText: string, innerText: string): boolean {
  const [outer, inner] = [outerText.toLowerCase(), innerText.toLowerCase()];
  const [start = '', end, ...further] = outer.split('*');
  if (end === undefined || further.length > 0) return outer === inner;
  return inner.startsWith(start) && inner.slice(start.length).endsWith(end);
}
