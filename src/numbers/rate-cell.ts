import { isCurrency } from './currencies.ts';

/** An amount, with a currency or a unit on either side. */
const AMOUNT = /^([^\d.,-]{0,4}) ?((?:\d+(?:[.,]\d*)?|[.,]\d+)(?:e[+-]?\d\d?)?) ?([^\d.,%]{0,12})$/i;
const PER_MINUTE = /(?:\/|per|pro)? ?min(?:ute)?$/i;
/**
 * Words in a header that say that the column has something other than the current price of a minute in whole units of a
 * currency.
 */
const OTHER_UNIT =
  /¢|(?<!\p{L})(?:(?:euro|us)?cents?|cts?|pence|ppm|[cp] ?\/ ?min|se[ck]\p{L}+|sec|hour)(?!\p{L})|(?:\/|per)[ _]?(?:s$|s\)|sec|call|(?!60|1 ?min)\d)|^(?:old|previous)/u;

/** It ends before a remark such as "billed per second", which is about increments. */
const IN_TITLE =
  /(?:(?:rates?|prices?|preise|tariffs?)(?: are| quoted| shown)*(?: in | per |: ?| ?\()|(?:currency|unit)\W{1,4})[^\n,;|\t.]*?(?=bill|charg|increment|[\n,;|\t.]|$)/;

/** The price of a minute in a plain cell, or why it has none. A comma is a decimal comma, since no rate has thousands. */
export function readRate(cell: string): number | 'noRate' | 'unit' {
  const [, before = '', amount, after = ''] = AMOUNT.exec(cell) ?? [];
  if (amount === undefined) return 'noRate';
  const isPlain =
    isCurrencyOrBlank(before) && (after === '' || isCurrencyOrBlank(after.replace(PER_MINUTE, '')));
  return isPlain ? Number(amount.replace(',', '.')) : 'unit';
}

function isCurrencyOrBlank(text: string): boolean {
  return text.trim() === '' || isCurrency(text.trim());
}

/** Whether the name of a column of rates has a unit such as cents or seconds. */
export function namesOtherUnit(name: string): boolean {
  return OTHER_UNIT.test(name);
}

/** What the lines above a header say about the unit of the rates, as in `All rates in pence per minute`; '' for nothing. */
export function unitInTitle(title: string): string {
  return IN_TITLE.exec(title.toLowerCase())?.[0].trim() ?? '';
}
