// Recognises the currencies that rate decks name. Rates are never converted, so those of one table must be in one.

/** Words and signs that are neither a code of ISO 4217 nor the usual symbol of a currency. */
const WORDS: readonly (readonly [RegExp, RegExp])[] = [
  [/^euros?$/, /^EUR$/],
  [/^dollars?$/, /D$/],
  [/^(?:pounds?|sterling)$/, /^GBP$/],
  [/^(?:rs|rupees?)$/, /^(?:INR|LKR|MUR|NPR|PKR)$/],
  [/^(?:fr|francs?)$/, /F$/],
];
/** A word, or a symbol with the letters before it, as in `US$`. */
const TOKEN = /[a-z]{0,2}\p{Sc}|\p{L}+/gu;
/** What may be joined to a currency in a header, as in `RateUSD`. The code ALL is more likely the English word. */
const FILLER = /rates?|prices?|costs?|tariff?|preis|(?:per|pro)?min(?:ute)?s?|\ball\b/g;
const IN_TITLE =
  /(?:currency|w[äa\u{fffd}]e?hrung|(?:rates?|prices?|preise)(?: are| quoted| shown)* in)\b[^\p{L}\p{Sc}\u{fffd}\n]*([^\n,;|\t.]+)/u;

/** The codes that each known word or symbol may stand for. It is filled at first use. */
const codesByMark = new Map<string, readonly string[]>();
const symbols = new Map<string, string>();

/** A symbol is looked up only when it occurs, since that takes a formatter for each currency. */
function codesOf(mark: string): readonly string[] {
  if (codesByMark.size === 0)
    for (const code of Intl.supportedValuesOf('currency')) codesByMark.set(code.toLowerCase(), [code]);
  const known = codesByMark.get(mark);
  if (known) return known;
  const byWord = WORDS.find(([word]) => word.test(mark))?.[1];
  if (!byWord && !/^[a-z]{0,2}\p{Sc}$|^(?:kr|zł|kč|ft|r)$/u.test(mark)) return [];
  const country = /^[a-z]*(?=\p{Sc})/u.exec(mark)?.[0] ?? '';
  const codes = Intl.supportedValuesOf('currency').filter(
    (code) => byWord?.test(code) ?? symbolOf(code).endsWith(mark.slice(country.length)),
  );
  const ofCountry = codes.filter((code) => code.startsWith(country.toUpperCase()));
  const found = ofCountry.length > 0 ? ofCountry : codes;
  codesByMark.set(mark, found);
  return found;
}

/** The words and symbols for currencies in a text. */
export function currenciesIn(text: string): string[] {
  const tokens = text.toLowerCase().replace(FILLER, ' ').match(TOKEN) ?? [];
  return tokens.filter((mark) => codesOf(mark).length > 0);
}

function symbolOf(currency: string): string {
  const known = symbols.get(currency);
  if (known !== undefined) return known;
  const format = new Intl.NumberFormat('en', {
    style: 'currency',
    currency,
    currencyDisplay: 'narrowSymbol',
  });
  const symbol =
    format
      .formatToParts(1)
      .find(({ type }) => type === 'currency')
      ?.value.toLowerCase() ?? '';
  symbols.set(currency, symbol);
  return symbol;
}

/** Whether a text is the code, symbol or name of a currency. A cent is only a part of one. */
export function isCurrency(text: string): boolean {
  return !text.includes('¢') && (/^[a-z]{0,2}\p{Sc}$/iu.test(text) || codesOf(text.toLowerCase()).length > 0);
}

/** What the lines above a header say about the currency, as in `Currency: EUR`; '' for nothing. */
export function currencyInTitle(title: string): string {
  return IN_TITLE.exec(title.toLowerCase())?.[1] ?? '';
}

/** The currency of one table, as far as its files have named it. */
export class TableCurrency {
  /** The codes that fit all texts so far, and the text that has narrowed them last. */
  #known: { readonly codes: readonly string[]; readonly where: string } | undefined;
  #lastText = '';

  /** Takes a header or a cell of a file. Returns a problem if it names another currency than an earlier one. */
  conflictWith(text: string, file: string): string | undefined {
    if (text === this.#lastText) return undefined;
    this.#lastText = text;
    for (const mark of currenciesIn(text)) {
      const named = codesOf(mark);
      const known = this.#known;
      const codes = known?.codes.filter((code) => named.includes(code)) ?? named;
      if (known && codes.length === 0)
        return `has rates in ${mark.toUpperCase()}, but ${known.where}: rates are not converted, so give all in one currency`;
      if (codes.length !== known?.codes.length)
        this.#known = { codes, where: `${file} has rates in ${mark.toUpperCase()}` };
    }
    return undefined;
  }
}
