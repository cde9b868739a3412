import type { Dialing } from '../../../common/phone-number.ts';
import { rewriteUri, rulesFor, withoutRemoved, type Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { dialledIn } from '../../../numbers/number-keys.ts';
import { parseUri } from '../../../sip/index.ts';
import { e164In, uriIn } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';

/** An international number. Without + or 00 it needs eleven digits, since ten may be a national number of North America. */
const INTERNATIONAL = /^(?:\+|00|(?=\d{11}))([1-9]\d+)$/;

/**
 * The digits of the calling number that a target gets after these rules, from its country code on; empty if it has none. A carrier prices a
 * call by this number, and not by the extension that has placed it. `dialing` is that of the target.
 */
export function presentedCaller(
  request: RoutedRequest,
  rules: readonly Rewrite[],
  dialing: Dialing | undefined,
): string {
  const message = withoutRemoved(request.message, rules);
  const isAsserted = request.uris('assertedIdentity').length > 0;
  const copied = rulesFor('assertedIdentity', rules).find((rule) => rule.copied)?.copied;
  const asserted = isAsserted ? uriIn(message, 'AssertedIdentity')?.text : undefined;
  const digitsIn = (given: string | undefined, which: 'assertedIdentity' | 'from'): string | undefined => {
    const uri = given === undefined ? undefined : parseUri(rewriteUri(given, rules, which) ?? '');
    return uri && INTERNATIONAL.exec(e164In(uri, dialing ?? request.dialing) ?? dialledIn(uri.user))?.[1];
  };
  return (
    digitsIn(asserted ?? copied, 'assertedIdentity') ?? digitsIn(uriIn(message, 'From')?.text, 'from') ?? ''
  );
}
