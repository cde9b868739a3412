import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { GENERATED } from '../../scripts/generate/generated.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';

// Moving text between pages saves nothing. Say a thing once, and leave constants to the code.

const MAX_WORDS = 66_000;

const docs = readdirSync(`${ROOT}docs`, { recursive: true, encoding: 'utf8' }).map((file) => `docs/${file}`);
const isGenerated = (page) => page.startsWith('docs/reference/') && page in GENERATED;
const pages = [...readdirSync(ROOT), ...docs].filter((file) => file.endsWith('.md') && !isGenerated(file));

test(`the hand-written docs, with their reference, have at most ${MAX_WORDS} words`, () => {
  // As `wc -w` counts.
  const words = pages.reduce((sum, page) => sum + readFile(page).match(/\S+/g).length, 0);
  expect(pages).toEqual(expect.arrayContaining(['ARCHITECTURE.md', 'docs/reference/call-rules.md']));
  expect(words).toBeLessThanOrEqual(MAX_WORDS);
});
