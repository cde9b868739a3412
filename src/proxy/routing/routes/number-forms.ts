import { uriAfter, type AddressRewrite } from '../../../dialog/rewriting/address-rewrite.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { contextsIn, numberIn, unescaped } from '../../../dialog/addresses/uri-number.ts';
import { parseUri, withDomain, type SipUri } from '../../../sip/index.ts';
import { hasRule } from './bound-rewrites.ts';

/** The user of a Request-URI at one point of its way to a target. */
export interface NumberForm {
  readonly uri: SipUri;
  /** Its number without escapes and separators, or its name. */
  readonly user: string;
  /** The form from which a `format` or `prefixes` of the config have made it. */
  readonly madeFrom?: NumberForm | undefined;
}

/** What makes the Request-URI of a target. */
interface Making {
  readonly rewrites: readonly Rewrite[];
  /** The rewrites among them that come from a hook or a redirect server, and not from the config. */
  readonly ofServices: readonly Rewrite[];
  /** A Contact, and the rules that had made the Request-URI which it answers. */
  readonly redirect: { readonly uri: string; readonly after: readonly Rewrite[] } | undefined;
}

/**
 * The forms of the number that a target gets, the one that leaves last. They begin where the number has come from: the request,
 * `copyFrom`, `user` or a Contact. A target that strips a technical prefix dials an earlier form.
 */
export function formsOf(requestUri: string, { ofServices, redirect, rewrites }: Making): NumberForm[] {
  const way = new Way(requestUri);
  const apply = (rewrite: Rewrite): void => {
    if (rewrite.requestUri) way.apply(rewrite.requestUri, !hasRule(ofServices, rewrite));
  };
  const before = redirect?.after ?? [];
  before.forEach(apply);
  if (redirect) way.replace(redirect.uri);
  rewrites.filter((rewrite) => !hasRule(before, rewrite)).forEach(apply);
  return way.forms;
}

class Way {
  forms: NumberForm[] = [];
  #uri = '';

  constructor(uri: string) {
    // A rule may put a name in place of the number, which a tel URI cannot have.
    this.replace(parseUri(uri)?.scheme === 'tel' ? withDomain(uri, 'tel.invalid') : uri);
  }

  apply({ copied, formatted, ...rule }: AddressRewrite, isConfigured: boolean): void {
    if (copied !== undefined) this.replace(this.#after({ prefixes: [], copied }));
    if (formatted) this.#change(this.#after({ prefixes: [], formatted }), isConfigured);
    if (rule.user === undefined) this.#change(this.#after(rule), isConfigured);
    else this.replace(this.#after(rule));
  }

  replace(uri: string): void {
    const form = this.#moveTo(uri);
    if (form) this.forms = [form];
  }

  #change(uri: string, isConfigured: boolean): void {
    const madeFrom = isConfigured ? this.forms.at(-1) : undefined;
    const form = this.#moveTo(uri);
    if (form) this.forms.push({ ...form, madeFrom });
  }

  #after(rule: AddressRewrite): string {
    return uriAfter(this.#uri, [rule], 'requestUri') ?? this.#uri;
  }

  /** Makes this the current URI. Returns its form if its number or context differs from that of the last form. */
  #moveTo(text: string): NumberForm | undefined {
    const [last, uri] = [this.forms.at(-1), parseUri(text)];
    this.#uri = text;
    const form = uri && formOf(uri);
    const isSame =
      last?.user === form?.user && contextsIn(last?.uri.text ?? '').join() === contextsIn(text).join();
    return isSame ? undefined : form;
  }
}

export function formOf(uri: SipUri): NumberForm {
  return { uri, user: numberIn(uri) ?? unescaped(uri.user) };
}
