import { CONTROL_CODES } from '../../src/schema/reports/control-codes.ts';
import { PROBLEM_CODES } from '../../src/schema/base/problem.ts';
import { markdownTable } from './markdown.ts';
import { readFile } from '../repository.ts';

/** Returns docs/reference/errors.md with the tables that are generated from src/schema. */
export function errorsPage(): string {
  const problems = Object.entries(PROBLEM_CODES).map(([code, meaning]) => [`\`${code}\``, meaning]);
  const control = Object.entries(CONTROL_CODES).map(([code, { status, meaning, action }]) => {
    return [`\`${code}\``, String(status), meaning, action];
  });
  const page = readFile('docs/reference/errors.md');
  const withProblems = replaceTable(page, 'Problems of a config file', ['code', 'meaning'], problems);
  return replaceTable(
    withProblems,
    'Errors of the control API',
    ['code', 'status', 'meaning', 'what to do'],
    control,
  );
}

function replaceTable(page: string, heading: string, columns: string[], rows: string[][]): string {
  const section = page.indexOf(`\n## ${heading}\n`);
  const start = page.indexOf('\n| ', section) + 1;
  const end = page.indexOf('|\n\n', start) + 2;
  if (section < 0 || start === 0 || end === 1) throw new Error(`no table under ${heading}`);
  return page.slice(0, start) + markdownTable(columns, rows) + page.slice(end);
}
