import { networkBits } from '../../../../common/network-bits.ts';
import type { Steps } from '../../../../common/steps.ts';
import { MAX_FIXED } from '../../../../numbers/spellings.ts';
import { NetworkList } from '../../../../runtime/network-list.ts';
import { patternsIn, type RouteMatch } from '../../../../schema/routing/match-settings.ts';
import { accountKey } from '../../../base/accounts/accounts.ts';
import { RequestUriMatch, type UriFields } from './request-uri-match.ts';
import type { IndexKey, Condition, Field, NamedCondition } from './index-key.ts';
import { KeyIndex } from './key-index.ts';
import { Glob } from './glob.ts';
import { plainHeaderName, type Party } from './routed-request.ts';

/** A longer list of patterns gets an index of its own. */
const MAX_SCANNED = 8;

const SOURCE: Field = { name: 'source', valuesIn: ({ sourceBits }) => sourceBits };
const ACCOUNT: Field = { name: 'account', valuesIn: ({ login }) => (login ? [login.toLowerCase()] : []) };
const HEADER_NAMES: Field = { name: 'header names', valuesIn: ({ headerNames }) => headerNames };

const URI_FIELDS: Readonly<Record<Party, UriFields>> = {
  requestUri: uriFields('requestUri'),
  from: uriFields('from'),
  to: uriFields('to'),
  assertedIdentity: uriFields('assertedIdentity'),
};

/** The conditions of a `match`, except for its methods. Those of a block hold in every spelling of a number. */
export function* conditionsOf(match: RouteMatch, isBlock: boolean): Steps<NamedCondition[]> {
  const conditions: NamedCondition[] = [];
  if (match.source)
    conditions.push({
      ...(yield* sourceIn(match.source)),
      setting: 'source',
      seenIn: ({ source }) => [source],
    });
  if (match.account !== undefined)
    conditions.push({
      ...(yield* anyOf(patternsIn(match.account), accountLike)),
      setting: 'account',
      seenIn: ({ login }) => [login ?? 'a sender without an account'],
    });
  const uris: [Party, readonly string[]][] = [
    ['requestUri', [match.requestUri ?? [], match.requestUris ?? []].flat()],
    ['from', patternsIn(match.from)],
    ['to', patternsIn(match.to)],
    ['assertedIdentity', patternsIn(match.assertedIdentity)],
  ];
  for (const [party, patterns] of uris) {
    if (patterns.length === 0) continue;
    const seenIn: NamedCondition['seenIn'] = (request) =>
      request.uris(party).flatMap(({ address, users }) => [address, ...users.slice(1)]);
    const like = isBlock ? blockedUriLike : uriLike;
    conditions.push({ ...(yield* anyOf(patterns, (each) => like(party, each))), setting: party, seenIn });
  }
  for (const [name, patterns] of Object.entries(match.headers ?? {})) {
    const plain = plainHeaderName(name);
    const condition = yield* anyOf(patternsIn(patterns), (each) => headerLike(plain, each));
    conditions.push({ ...condition, setting: `headers.${name}`, seenIn: () => [] });
  }
  return conditions;
}

function* sourceIn(networks: readonly string[]): Steps<Condition> {
  const list = new NetworkList();
  const keySets: IndexKey[][] = [];
  for (const network of networks) {
    list.add(network);
    keySets.push([{ field: SOURCE, place: 'start', text: networkBits(network) }]);
    yield;
  }
  return { keySets, holds: ({ source }) => list.has(source) };
}

function* anyOf(patterns: readonly string[], conditionOf: (pattern: string) => Condition): Steps<Condition> {
  const all: Condition[] = [];
  const keySets: (readonly IndexKey[])[] = [];
  for (const pattern of patterns) {
    const condition = conditionOf(pattern);
    all.push(condition);
    keySets.push(...condition.keySets);
    yield;
  }
  if (all.length <= MAX_SCANNED)
    return { keySets, holds: (request) => all.some((each) => each.holds(request)) };
  const index = yield* KeyIndex.of(all.map((each) => [each]));
  return {
    keySets,
    holds: (request) => index.candidatesFor(request).some((at) => all[at]?.holds(request)),
  };
}

function uriLike(party: Party, pattern: string): Condition {
  const match = new RequestUriMatch(pattern);
  return {
    keySets: match.keySetsIn(URI_FIELDS[party]),
    holds: (request) => request.uris(party).some((uri) => match.matches(uri)),
  };
}

function blockedUriLike(party: Party, pattern: string): Condition {
  const match = new RequestUriMatch(pattern);
  const user: Field = {
    name: `${party} spellings`,
    valuesIn: (request) => request.urisForBlock(party, MAX_FIXED).flatMap(({ users }) => users),
  };
  return {
    keySets: match.keySetsIn({ ...URI_FIELDS[party], user }),
    holds: (request) => request.urisForBlock(party, match.fixed).some((uri) => match.matches(uri)),
  };
}

function accountLike(pattern: string): Condition {
  const glob = new Glob(accountKey(pattern).split('*'));
  return {
    keySets: [glob.keysIn(ACCOUNT)],
    holds: (request) => ACCOUNT.valuesIn(request).some((value) => glob.matches(value)),
  };
}

function headerLike(name: string, pattern: string): Condition {
  const field: Field = { name: `${name}:`, valuesIn: (request) => request.header(name) };
  // Messages are read as Latin-1, one character for each byte.
  const glob = new Glob(Buffer.from(pattern.trim()).toString('latin1').toLowerCase().split('*'));
  return {
    keySets: [[{ field: HEADER_NAMES, place: 'start', text: name }, ...glob.keysIn(field)]],
    holds: (request) => request.header(name).some((value) => glob.matches(value)),
  };
}

function uriFields(party: Party): UriFields {
  return {
    address: { name: party, valuesIn: (request) => request.uris(party).map(({ address }) => address) },
    user: { name: `${party} user`, valuesIn: (request) => request.uris(party).flatMap(({ users }) => users) },
    host: { name: `${party} host`, valuesIn: (request) => request.uris(party).map(({ host }) => host) },
  };
}
