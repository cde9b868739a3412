import { h } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { printable } from '../../../common/printable.ts';
import type { Ladder } from '../../../schema/reports/ladder.ts';
import { LadderView, LEGEND } from './ladder-view.ts';
import { utcTime } from './wording.ts';

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** The text of an HTML file with these ladders and this style sheet. */
export function ladderDocument(
  ladders: readonly Ladder[],
  failures: readonly string[],
  style: string,
): string {
  const head = h(
    'head',
    null,
    h('meta', { charset: 'utf-8' }),
    h('meta', { 'http-equiv': 'Content-Security-Policy', content: POLICY }),
    h('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    h('title', null, 'SIP trace'),
    h('style', { dangerouslySetInnerHTML: { __html: style } }),
  );
  const body = h(
    'body',
    { class: 'document' },
    h('h1', null, 'SIP trace'),
    h('p', { class: 'dim' }, ladders.length > 0 ? LEGEND : 'No call matches.'),
    failures.map((failure) => h('p', { class: 'notice' }, printable(failure))),
    ladders.map((ladder) => h(LadderView, { ladder, timeText: utcTime })),
  );
  return `<!doctype html>\n${renderToString(h('html', { lang: 'en' }, head, body))}\n`;
}
