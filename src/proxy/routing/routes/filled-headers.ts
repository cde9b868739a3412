import { flat } from '../../../common/flat.ts';
import { showsParty } from '../../../dialog/privacy/anonymous-message.ts';
import {
  hasPlaceholder,
  withPlaceholders,
  type PlaceholderValues,
} from '../../../dialog/rewriting/placeholders.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import {
  addressesOfSender,
  withholdsByRule,
  withholdsIdentity,
} from '../../../dialog/privacy/withheld-identity.ts';
import type { UserField } from '../../../schema/config/proxy-config.ts';
import { splitUser, H, headerId, type HeaderId, type SipMessage } from '../../../sip/index.ts';
import { uriIn } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';

/** The headers that may show a withheld number, since they do not leave the trust domain with it (RFC 3325 §7). */
const PROTECTED: readonly HeaderId[] = [H.PAssertedIdentity, H.PPreferredIdentity];

/** Whether the config has written a header of this rewrite with a placeholder. The values of a hook are taken as they are. */
export function fillsHeaders({ firstHeaders, setHeaders }: Rewrite): boolean {
  return firstHeaders === undefined && setHeaders.some(({ value }) => hasPlaceholder(value));
}

/**
 * The rules for headers, with the values of one request. A header that cannot be filled in, or would show a withheld number, is removed
 * instead, so that the sender cannot supply it. `all` are the rules of the call.
 */
export function filledHeaders(
  rewrite: Rewrite,
  all: readonly Rewrite[],
  request: RoutedRequest,
): Pick<Rewrite, 'removeHeaders' | 'setHeaders'> {
  const { message } = request;
  const isWithheld = withholdsIdentity(message) || withholdsByRule(all);
  const values = valuesOf(request);
  const setHeaders = rewrite.setHeaders.flatMap(({ name, value: template }) => {
    if (!hasPlaceholder(template)) return { name, value: template };
    const hides = isWithheld && !PROTECTED.includes(headerId(name));
    const value = withPlaceholders(template, hides ? withoutSender(values, message) : values);
    return value === undefined ? [] : { name, value: flat(value) };
  });
  const lacking = rewrite.setHeaders.filter(({ name }) => !setHeaders.some((each) => each.name === name));
  return { setHeaders, removeHeaders: [...rewrite.removeHeaders, ...lacking.map(({ name }) => name)] };
}

function valuesOf({ login, message, numbers }: RoutedRequest): PlaceholderValues {
  const userIn = (field: UserField): string | undefined => splitUser(uriIn(message, field)?.user ?? '')[0];
  return {
    account: login,
    called: numbers?.called ?? userIn('RequestUri'),
    caller: numbers?.calling ?? [userIn('AssertedIdentity'), userIn('From')].find(Boolean),
    header: (name) => {
      const value = message.allNamed(name).join(', ');
      // Diversion and History-Info name other parties, who may withhold their numbers.
      const isHistory = headerId(name) === H.Diversion || headerId(name) === H.HistoryInfo;
      return isHistory && (message.has(H.Privacy) || /privacy(?:=|%3d)(?!"?off)/i.test(value))
        ? undefined
        : value;
    },
  };
}

function withoutSender(values: PlaceholderValues, message: SipMessage): PlaceholderValues {
  const unlessShown = (value: string | undefined): string | undefined =>
    showsParty(value ?? '', addressesOfSender(message)) ? undefined : value;
  return {
    ...values,
    caller: undefined,
    account: unlessShown(values.account),
    header: (name) => unlessShown(values.header(name)),
  };
}
