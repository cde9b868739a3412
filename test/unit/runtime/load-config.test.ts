import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { loadDocuments, type Loaded } from '../../../src/runtime/load-config.ts';

let dir = '';
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'rehome-test-'));
});
afterAll(() => {
  rmSync(dir, { recursive: true });
});

function load(text: string): Loaded<unknown[]> {
  const file = join(dir, 'config');
  writeFileSync(file, text);
  const loaded = loadDocuments(file);
  return loaded.ok ? { ok: true, value: loaded.value.map(({ value }) => value) } : loaded;
}

function codes(loaded: Loaded<unknown>): string[] {
  return loaded.ok ? [] : loaded.problems.map(({ code }) => code);
}

describe('loadDocuments', () => {
  test.each([
    ['YAML', 'a: [1, 2]\nb: {c: text}\n'],
    ['JSON', '{"a": [1, 2], "b": {"c": "text"}}'],
  ])('reads %s', (_what, text) => {
    expect(load(text)).toEqual({ ok: true, value: [{ a: [1, 2], b: { c: 'text' } }] });
  });

  test('finds no document in an empty file', () => {
    expect(load('')).toEqual({ ok: true, value: [] });
  });

  test.each([
    ['an unclosed bracket', 'a: [1, 2\n'],
    ['a duplicate key', 'a: 1\na: 2\n'],
    ['an undefined alias', 'a: *b\n'],
    ['an alias inside its anchor', 'a: &a [*a]\n'],
    ['a merge key without a map', '<<: 5\n'],
  ])('reports %s as a syntax error', (_what, text) => {
    expect(codes(load(text))).toContain('CONFIG_SYNTAX');
  });

  test('names the line of a syntax error, but quotes nothing of the file', () => {
    const loaded = load('a: 1\nsecret: "not for a log');
    expect(loaded).toMatchObject({ problems: [{ line: 2 }] });
    expect(JSON.stringify(loaded)).not.toContain('not for a log');
  });

  test('reports a missing file and a folder', () => {
    expect(codes(loadDocuments(join(dir, 'none')))).toEqual(['CONFIG_UNREADABLE']);
    expect(codes(loadDocuments(dir))).toEqual(['CONFIG_UNREADABLE']);
  });
});
