import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { COMMANDS } from '../../src/cli/command-table.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';

const PAGES = [
  ...readdirSync(ROOT),
  ...['docs', 'src'].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  ),
].filter((file) => file.endsWith('.md'));

/** A quoted text that starts with a top-level folder of the repository. */
const PATH = /`((?:src|test|docs|scripts|examples|bin|\.ci)\/[\w./-]+)`/g;
/** A command line of the program, quoted or at the start of a line. */
const COMMAND = /(?:`|^|\$ |kubectl |bin\/)rehome (?!--)([a-z_-]+)/gm;
const LINK = /\]\((?!https?:|#)([^)#]+)(?:#[^)]*)?\)/g;

const ANCHOR = /\]\((?!https?:)([^)#]*\.md)?#([^)]+)\)/g;

/** Returns the anchors that GitHub creates for the headings of a page. */
function anchorsOf(text: string): string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function found(pattern: RegExp, text: string): string[] {
  return [...text.matchAll(pattern)].map(([, path = '']) => path);
}

describe.each(PAGES)('%s', (page) => {
  const text = readFile(page);

  test('names only existing paths', () => {
    expect(found(PATH, text).filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  test('names only existing commands', () => {
    expect(found(COMMAND, text).filter((name) => !Object.hasOwn(COMMANDS, name))).toEqual([]);
  });

  test('links only to existing files', () => {
    expect(found(LINK, text).filter((path) => !existsSync(join(ROOT, dirname(page), path)))).toEqual([]);
  });

  test('links only to existing headings', () => {
    const links = [...text.matchAll(ANCHOR)].map(([, path = '', anchor = '']) => ({ path, anchor }));
    const missing = links.filter(({ path, anchor }) => {
      const target = path === '' ? page : join(dirname(page), path);
      return !anchorsOf(readFile(target)).includes(anchor);
    });
    expect(missing).toEqual([]);
  });
});

test('the indexes list every page of the manual', () => {
  const listed = ['docs', 'docs/internals', 'docs/internals/decisions'].flatMap((folder) =>
    found(LINK, readFile(`${folder}/README.md`)).map((path) => join(folder, path)),
  );
  expect(PAGES.filter((page) => /^docs\/.+\//.test(page) && !listed.includes(page))).toEqual([]);
});

test('ARCHITECTURE.md maps every folder of src', () => {
  const mapped = found(/^\| \[?`src\/([\w-]+)/gm, readFile('ARCHITECTURE.md'));
  const folders = readdirSync(join(ROOT, 'src'), { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  expect(folders.map(({ name }) => name).filter((name) => !mapped.includes(name))).toEqual([]);
});

test('package.json has all npm commands in the documentation', () => {
  const { scripts } = JSON.parse(readFile('package.json')) as { scripts: Record<string, string> };
  const named = PAGES.flatMap((page) => found(/npm run (?:--silent )?([\w:]+)/g, readFile(page)));
  expect(named.length).toBeGreaterThan(5);
  expect(named.filter((name) => !(name in scripts))).toEqual([]);
});
