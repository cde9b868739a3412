import { EXTENSION, PUBLIC_NUMBER } from '../../../common/phone-number.ts';
import { beginningOf } from '../../../common/request-uri-pattern.ts';
import type { RouteConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';

type Target = Pick<TargetConfig, 'name' | 'rewrite'>;
type Rule = NonNullable<NonNullable<RouteConfig['rewrite']>['requestUri']>;
type Prefix = Rule['prefixes'][number];

/** A pattern of a route that rejects, and its text before any wildcard. */
interface Block {
  readonly position: number;
  readonly pattern: string;
  readonly beginning: string;
}

/** A pod does this check at each reload, so a huge config is checked only in part. */
const MAX_COMPARISONS = 200_000;
/** A rewrite that removes fewer digits only strips an outside-line prefix or a country code, and gets no warning. */
const MIN_REMOVED_DIGITS = 3;
/** The beginning of an external number. Blocks of external numbers are meant to apply after a rewrite, too. */
const OUTSIDE = /^(?:\+|0\d)/;

/** One line for each route that turns public numbers into extensions which an earlier route rejects. */
export function blockedRewrites(routes: readonly RouteConfig[], targets: readonly Target[]): string[] {
  const search = new BlockSearch(targets);
  return routes.flatMap((route, position) => {
    const block = search.next(route, position);
    if (!block) return [];
    const [own, other] = [`routes[${position}]`, `routes[${block.position}]`];
    return `${own}: a rewrite can turn its numbers into ${block.pattern}, which ${other} rejects, so these calls are rejected, too: if they should go through, move ${own} before ${other}`;
  });
}

class BlockSearch {
  /** The rules of the targets that have one for the Request-URI, by their names. */
  readonly #ofTargets: ReadonlyMap<string, Rule>;
  /** The blocks of the routes so far, by listener. */
  readonly #blocks = new Map<string, Block[]>();
  #comparisons = 0;

  constructor(targets: readonly Target[]) {
    this.#ofTargets = new Map(
      targets.flatMap(({ name, rewrite }) => (rewrite?.requestUri ? [[name, rewrite.requestUri]] : [])),
    );
  }

  /** Takes the routes in their order, and returns an earlier block into which this route leads. */
  next(route: RouteConfig, position: number): Block | undefined {
    const blocks = this.#blocks.get(route.from) ?? [];
    if (!route.reject)
      return blocks.length === 0 || route.redirect ? undefined : this.#reached(route, blocks);
    for (const pattern of patternsOf(route)) {
      const beginning = beginningOf(pattern);
      if (beginning !== '' && !OUTSIDE.test(beginning)) blocks.push({ position, pattern, beginning });
    }
    this.#blocks.set(route.from, blocks);
    return undefined;
  }

  #reached(route: RouteConfig, blocks: readonly Block[]): Block | undefined {
    if (this.#comparisons > MAX_COMPARISONS) return undefined;
    const patterns = patternsOf(route);
    for (const rule of this.#rulesOf(route))
      for (const block of blocks) {
        this.#comparisons += (rule.prefixes.length + 1) * (patterns.length + 1);
        if (this.#comparisons > MAX_COMPARISONS) return undefined;
        if (leadsInto(block, rule, patterns.length > 0 ? patterns : ['*'])) return block;
      }
    return undefined;
  }

  #rulesOf({ numbers, overflow = [], rewrite, to = '' }: RouteConfig): Rule[] {
    const names = numbers ? [...this.#ofTargets.keys()] : [to, ...overflow];
    return [rewrite?.requestUri, ...names.map((name) => this.#ofTargets.get(name))].filter(
      (rule) => rule !== undefined,
    );
  }
}

function leadsInto(block: Block, { prefixes, user }: Rule, patterns: readonly string[]): boolean {
  if (user === undefined)
    return prefixes.some((prefix) => patterns.some((pattern) => shortensInto(block, prefix, pattern)));
  const isForPublic = patterns.every((pattern) => OUTSIDE.test(pattern) || PUBLIC_NUMBER.test(pattern));
  return rejects(block, user.toLowerCase()) && !(EXTENSION.test(user) && isForPublic);
}

/** Whether an entry of `prefixes` makes a blocked number of some number that this pattern takes, unless that is an assigned extension. */
function shortensInto(block: Block, { add, length, strip }: Prefix, pattern: string): boolean {
  const stripped = strip.replace('+', '').length;
  if (stripped - add.length < MIN_REMOVED_DIGITS) return false;
  const taken = beginningOf(pattern);
  // With `dialing`, a pattern in E.164 also takes the other spellings.
  const isOtherSpelling = taken.startsWith('+') !== strip.startsWith('+') && OUTSIDE.test(taken);
  if (!isOtherSpelling && !overlap(taken, strip)) return false;
  const result = taken.startsWith(strip) ? add + taken.slice(strip.length) : add;
  const isWhole = length === stripped || (PUBLIC_NUMBER.test(pattern) && !isOtherSpelling);
  if (isWhole) return rejects(block, result) && !EXTENSION.test(result);
  return rejects(block, result) || block.beginning.startsWith(result);
}

function rejects({ beginning, pattern }: Block, user: string): boolean {
  return pattern.includes('*') ? user.startsWith(beginning) : user === beginning;
}

function overlap(one: string, other: string): boolean {
  return one.startsWith(other) || other.startsWith(one);
}

/** The patterns of a route for the Request-URI. */
export function patternsOf({ match }: RouteConfig): string[] {
  return [match?.requestUri ?? [], match?.requestUris ?? []].flat();
}
