import type { AddressRewrite } from '../../../dialog/rewriting/address-rewrite.ts';
import { ADDRESSES, rulesFor, withAddresses, type Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { isWithheld, withholdsIdentity } from '../../../dialog/privacy/withheld-identity.ts';
import { inFormat } from '../../../numbers/dialing.ts';
import { firstCalledOf } from '../../../policy/replacement/referred-headers.ts';
import type { UserField } from '../../../schema/config/proxy-config.ts';
import { asRequestUri, flat, H, withUser, type SipMessage } from '../../../sip/index.ts';
import { filledHeaders, fillsHeaders } from './filled-headers.ts';
import { e164In, uriIn } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';

// `copyFrom`, `format` and placeholders depend on the first request, its sender and its target. They are resolved when the call begins,
// and the resolved rules are stored in its record, so that another pod can apply them after a failover.

/** The longest URI that `copyFrom` copies, since the record of the call keeps it. */
const MAX_COPIED = 256;
/**
 * The addresses into which a withheld identity may be copied: only these headers are kept from the callee (RFC 3325
 * §7).
 */
const PROTECTED: readonly string[] = ['assertedIdentity', 'preferredIdentity'];

type Source = UserField | 'FirstCalled';
type Configured = AddressRewrite & { readonly copyFrom?: Source };
type Bound = Rewrite & { readonly configured?: Rewrite };

/** Whether a rewrite needs {@link boundRewrites}. */
export function dependsOnRequest(rewrite: Rewrite | undefined): boolean {
  const depends = (rule: Configured | undefined): boolean => (rule?.copyFrom ?? rule?.format) !== undefined;
  return (
    rewrite !== undefined && (ADDRESSES.some((which) => depends(rewrite[which])) || fillsHeaders(rewrite))
  );
}

/** The rules for one request to a target that writes numbers like `receiver`, or else like the sender. */
export function boundRewrites(
  rewrites: readonly Rewrite[],
  request: RoutedRequest,
  receiver = request.dialing,
): readonly Rewrite[] {
  const { dialing: sender, message } = request;
  const bound = rewrites.map((configured): Bound => {
    if (!dependsOnRequest(configured)) return configured;
    const rules = withAddresses(configured, (rule, which) => ({
      ...rule,
      copied: copiedBy(rule, which, message) ?? rule.copied,
    }));
    const headers = fillsHeaders(configured) && filledHeaders(configured, rewrites, request);
    return { ...rules, ...headers, configured, sender, receiver };
  });
  return withFormats(bound);
}

/** Gives each rule that has a `format` the function `formatted`, which applies that format. */
export function withFormats(rewrites: readonly Rewrite[]): readonly Rewrite[] {
  if (!rewrites.some(({ receiver }) => receiver)) return rewrites;
  return rewrites.map((rewrite, position) => {
    const { receiver, sender } = rewrite;
    if (!receiver) return rewrite;
    return withAddresses(rewrite, (rule, which) => {
      const { copied, format } = rule;
      if (format === undefined) return rule;
      const earlier = rulesFor(which === 'identities' ? 'from' : which, rewrites.slice(0, position));
      const writer = copied === undefined && earlier.some((each) => each.format) ? receiver : sender;
      const formatted: AddressRewrite['formatted'] = (uri) => {
        const e164 = e164In(uri, uri.user.startsWith('+') ? (writer ?? receiver) : writer);
        // Only dialling characters are formatted, since a user name may begin like a number.
        return e164 !== undefined && /^[\d+*#,pw]+$/.test(e164)
          ? inFormat(e164, format, receiver)
          : undefined;
      };
      return { ...rule, formatted };
    });
  });
}

/** Whether `rule` is among `rewrites`. Two bound rules are the same if they come from the same rule of the config. */
export function hasRule(rewrites: readonly Bound[], rule: Bound): boolean {
  return rewrites.some((each) => (each.configured ?? each) === (rule.configured ?? rule));
}

function copiedBy({ copyFrom }: Configured, which: string, request: SipMessage): string | undefined {
  const uri = copyFrom && (copyFrom === 'FirstCalled' ? firstCalledOf(request) : uriIn(request, copyFrom));
  if (!copyFrom || !uri || /^(?:anonymous)?$/i.test(uri.user) || uri.text.length > MAX_COPIED)
    return undefined;
  const isHidden = !PROTECTED.includes(which) && wouldReveal(copyFrom, which, request);
  // `withUser` drops any password from the URI.
  return isHidden ? undefined : flat(withUser(asRequestUri(uri.text), uri.user));
}

function wouldReveal(source: Source, which: string, request: SipMessage): boolean {
  if (source === 'RequestUri' || source === 'To' || source === 'FirstCalled') return false;
  if (source === 'Diversion') return isWithheld(request.list(H.Diversion)[0] ?? '', '');
  // What hides From hides the other identities, too.
  return !(source === 'From' && which === 'identities') && withholdsIdentity(request);
}
