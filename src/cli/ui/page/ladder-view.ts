import { h, type ComponentChild } from 'preact';
import { formatHostPort } from '../../../common/host-port.ts';
import { printable } from '../../../common/printable.ts';
import {
  toneOf,
  type Ladder,
  type LadderColumn,
  type LadderDecision,
  type LadderMessage,
  type LadderRow,
} from '../../../schema/reports/ladder.ts';
import { counted, secondsSince } from './wording.ts';

/** How to read a ladder. */
export const LEGEND = 'Click on an arrow to see its message. A pod has written the dashed ones itself.';

interface Props {
  ladder: Ladder;
  /** Writes a date and time, with its zone. */
  timeText: (ms: number) => string;
}

/** A ladder. It needs no script: each arrow is a `details` element, which opens to show its message. */
export function LadderView({ ladder, timeText }: Props): ComponentChild {
  const { method, from, to, callId, startMs, columns, rows, outcome } = ladder;
  return h(
    'article',
    { class: 'ladder', style: { '--columns': String(columns.length) } },
    h('h2', null, `${printable(method)} from `, isolated(from), ' to ', isolated(to)),
    h('p', { class: 'dim' }, `${timeText(startMs)} · Call-ID `, isolated(callId)),
    h(
      'div',
      { class: 'sheet' },
      h('div', { class: 'parties' }, columns.map(party)),
      h(
        'ol',
        null,
        rows.map((row) => h('li', { key: keyOf(row), class: row.kind }, rowView(row, { ladder, timeText }))),
      ),
    ),
    h(
      'p',
      { class: `outcome ${toneOf(outcome)}` },
      printable(outcome.text),
      outcome.hints?.map((hint) => h('span', null, printable(hint))),
    ),
  );
}

/** Text from the network, which cannot change the direction of the text around it. */
export function isolated(text: string): ComponentChild {
  return h('bdi', null, printable(text));
}

/** The key of a row. It does not depend on the position, so a message stays open while rows are added before it. */
function keyOf(row: LadderRow): string {
  return `${row.atMs} ${row.text}`;
}

function party({ role, name, address, transport }: LadderColumn): ComponentChild {
  return h(
    'div',
    { class: role },
    h('b', null, printable(name)),
    h('small', null, printable(`${address} ${transport ?? ''}`)),
  );
}

function rowView(row: LadderRow, { ladder, timeText }: Props): ComponentChild {
  const time = h('time', { title: timeText(row.atMs) }, secondsSince(ladder.startMs, row.atMs));
  switch (row.kind) {
    case 'message':
      return h(
        'details',
        null,
        h('summary', { class: 'row' }, time, arrow(row, ladder)),
        messageText(row, timeText),
      );
    case 'decision':
      return h('div', { class: 'row' }, time, decision(row, ladder));
    case 'gap':
      return h('div', { class: 'row' }, time, h('p', null, printable(row.text)));
  }
}

function arrow(message: LadderMessage, { columns }: Ladder): ComponentChild {
  const { from, to, label, status, cseq, repeatsAtMs, marks, isOwn } = message;
  const classes = ['arrow', from < to ? 'right' : 'left', kindOf(status), isOwn ? 'own' : ''];
  return h(
    'span',
    { class: classes.join(' '), style: between(lineOf(Math.min(from, to)), lineOf(Math.max(from, to))) },
    h(
      'span',
      { class: 'shaft' },
      h('b', null, isolated(label)),
      status > 0 && h('small', null, isolated(cseq.replace(/^\d+ /, ''))),
      repeatsAtMs.length > 0 && h('small', { class: 'repeats' }, `sent ${repeatsAtMs.length + 1} times`),
    ),
    h(
      'span',
      { class: 'unseen' },
      printable(`from ${columns[from]?.name ?? ''} to ${columns[to]?.name ?? ''}`),
    ),
    marks.map((mark) => h('small', { class: 'mark' }, isolated(mark))),
  );
}

function kindOf(status: number): string {
  if (status === 0) return 'request';
  if (status < 200) return 'provisional';
  return status < 300 ? 'success' : 'failure';
}

function decision({ column, text }: LadderDecision, { columns }: Ladder): ComponentChild {
  const pod = h('span', { class: 'unseen' }, printable(`${columns[column]?.name ?? ''}: `));
  const reach = column > 0 && column < columns.length - 1 ? 2 : 1;
  return h('p', { style: between(lineOf(column) - reach, lineOf(column) + reach) }, pod, printable(text));
}

/** The grid line in the middle of a column. The grid has one track for the time, and then two for each column. */
function lineOf(column: number): number {
  return 2 * column + 3;
}

function between(leftLine: number, rightLine: number): { gridColumn: string } {
  return { gridColumn: `${leftLine} / ${rightLine}` };
}

function messageText(message: LadderMessage, timeText: Props['timeText']): ComponentChild {
  const { atMs, transport, source, destination, repeatsAtMs, text } = message;
  const way = [source, destination].map(({ address, port }) => formatHostPort(address, port)).join(' → ');
  const repeats = repeatsAtMs.map((ms) => `${secondsSince(atMs, ms)} s`).join(', ');
  return h(
    'div',
    { class: 'text' },
    h('p', { class: 'dim' }, printable(`${timeText(atMs)} · ${transport} · ${way}`)),
    repeats !== '' &&
      h('p', { class: 'dim' }, `${counted(repeatsAtMs.length, 'retransmission')}: ${repeats}`),
    h('pre', null, text.trimEnd().split('\r\n').map(printable).join('\n')),
  );
}
