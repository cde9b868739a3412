import { MAX_SHORT_PREFIXES, type AddressRewrite } from '../rewriting/address-rewrite.ts';
import { ADDRESSES, withAddresses, type Rewrite } from '../rewriting/rewrite.ts';

// A record carries the rules of its call to other pods. Thousands of prefixes would make it a hundred times as large, so it leaves long
// lists out, and the pod that takes the call over has them from its own config.

/** The rules as the copy of a record has them. */
export function withoutLongPrefixes(rewrites: readonly Rewrite[]): readonly Rewrite[] {
  if (!rewrites.some((rewrite) => ADDRESSES.some((which) => isLong(rewrite[which])))) return rewrites;
  return rewrites.map((rewrite) =>
    withAddresses(rewrite, (rule) => (isLong(rule) ? { ...rule, prefixes: [], lacksPrefixes: true } : rule)),
  );
}

/** Whether these rules come from a copy that has left out a list. */
export function lackPrefixes(rewrites: readonly Rewrite[]): boolean {
  return rewrites.some((rewrite) => ADDRESSES.some((which) => rewrite[which]?.lacksPrefixes === true));
}

/** The rules of a copy with the lists that its route and its target have now. A list whose route or target is gone stays empty. */
export function withLongPrefixes(
  rewrites: readonly Rewrite[],
  [ofRoute, ofTarget]: readonly [Rewrite | undefined, Rewrite | undefined],
): readonly Rewrite[] {
  // The route's rule comes first and the target's last. The rules of services stand between, and have no long lists.
  return rewrites.map((rewrite, position) =>
    withAddresses(rewrite, (rule, which) => {
      if (rule.lacksPrefixes !== true) return rule;
      const isFirst = position === 0 && rewrites.length > 1;
      const [likely, other] = isFirst ? [ofRoute, ofTarget] : [ofTarget, ofRoute];
      // After a transfer, inherited rules shift these positions, so the other source is tried, too.
      return withListOf([likely?.[which], other?.[which]].find(isLong) ?? likely?.[which], rule);
    }),
  );
}

function withListOf(configured: AddressRewrite | undefined, rule: AddressRewrite): AddressRewrite {
  return configured ? { ...configured, copied: rule.copied } : rule;
}

function isLong(rule: AddressRewrite | undefined): boolean {
  return rule !== undefined && rule.prefixes.length > MAX_SHORT_PREFIXES;
}
