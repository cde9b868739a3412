import type { NamedColumns } from './table-columns.ts';

/** The names of the columns for each term, without separators without what stands in brackets, and without an umlaut that did not decode. */
const NAMES = {
  firstDay:
    /^(?:date)?(?:effective(?:from|start)?|eff|valid(?:ity)?(?:from|since|start)|start|begin|from|first(?=da)|activation|since|g[uü]?e?ltigab)(?:date|day|time|datetime|s?at|s?on)?(?:utc|gmt)?$/,
  lastDay:
    /^(?:date)?(?:expir(?:y|es?|ation)|exp|(?:valid(?:ity)?|effective)(?:to|until|till|thru|through|end)|end|stop|to|until|last(?=da)|g[uü]?e?ltigbis)(?:date|day|time|datetime|s?at|s?on)?(?:utc|gmt)?$/,
  weight: /^(?:weight|share|gewicht)$/,
  reject: /^reject$/,
  state:
    /^(?:(?:rate|code|prefix|route|account|user|line|number)?(?:status|state|change(?!d?by)|indicator)\p{L}*|action)$/u,
  comment: /^(?:comments?|remarks?|notes?)$/,
  blocked: /^(?:is)?(?:blocked|barred|disabled?|inactive|locked|suspended|deleted)$/,
  enabled: /^(?:is)?(?:enabled?|active|aktiv)$/,
  callers: /^originationprefix(?:es)?$/,
  exact: /^exactmatch$/,
  currency: /^(?:(?:rate|price|cost|billing)?(?:currency|ccy)(?:code|name|iso)?|curr?|w[äa]?e?hrung)$/,
  rate: /^(?:new|current|old|previous|peak|offpeak)?(?:rate|price|cost|tariff?|preis)(?!stat|chan|date|id$|cent|type|name|plan|code|indic|currency|ccy)|^(?:usd|eur|gbp)(?:per)?min/,
} as const;

/** A column that says when and how a row applies. */
export type Term = keyof typeof NAMES;

export type TermPositions = Readonly<Record<Term, readonly number[]>>;

/** Where a file has each term: in the column that the config names, or else in those with a known name. */
export function termPositions(
  names: readonly string[],
  named: NamedColumns & Partial<Record<Term, number>>,
): TermPositions {
  const bare = names.map((name) => name.replace(/[([].*|[^\p{L}\d]/gu, ''));
  const find = (term: Term, isBest: (at: number) => boolean = () => true): number[] => {
    const given = named[term];
    if (given !== undefined) return [given];
    const all = bare.flatMap((name, at) => (NAMES[term].test(name) ? at : []));
    return all.some(isBest) ? all.filter(isBest) : all;
  };
  return {
    firstDay: find('firstDay'),
    lastDay: find('lastDay'),
    weight: find('weight'),
    reject: find('reject', (at) => names[at] === 'reject').slice(0, 1),
    state: find('state'),
    comment: find('comment'),
    blocked: find('blocked'),
    enabled: find('enabled'),
    callers: find('callers').slice(0, 1),
    exact: find('exact').slice(0, 1),
    currency: find('currency').slice(0, 1),
    rate: find('rate', (at) => /^(?:new)?(?:rate|price)$/.test(bare[at] ?? '')),
  };
}
