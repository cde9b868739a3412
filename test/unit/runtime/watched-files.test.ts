import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { WatchedFiles } from '../../../src/runtime/watched-files.ts';

let folder: string;
let files: WatchedFiles<string[]>;
let events: string[];
let nextPoll: () => void;
let polled: () => void;

/** Replaces the files as the kubelet does: it writes a new folder, and renames a link to it. */
function mount(version: string, texts: Record<string, string>): void {
  mkdirSync(join(folder, version));
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, version, name), text);
  symlinkSync(version, join(folder, 'next'));
  renameSync(join(folder, 'next'), join(folder, 'data'));
}

/** Runs the poll that is due, and resolves when the next one is scheduled. */
function poll(): Promise<void> {
  return new Promise((resolve) => {
    polled = resolve;
    nextPoll();
  });
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'watched-files-'));
  events = [];
  polled = () => undefined;
  mount('1', { crt: 'crt 1', key: 'key 1' });
  files = new WatchedFiles(
    () => Promise.all(['crt', 'key'].map((name) => readFile(join(folder, 'data', name), 'utf8'))),
    { changed: (texts) => events.push(texts.join(', ')), failed: () => events.push('failed') },
    {
      after: (_delayMs, callback) => {
        nextPoll = callback;
        polled();
      },
    },
  );
  await files.start();
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

test('reports the first contents, and nothing while they stay the same', async () => {
  await poll();
  mount('2', { crt: 'crt 1', key: 'key 1' });
  await poll();
  expect(events).toEqual(['crt 1, key 1']);
});

test('reports all files when one of them changes, in a new folder or in place', async () => {
  mount('2', { crt: 'crt 2', key: 'key 1' });
  await poll();
  writeFileSync(join(folder, 'data', 'key'), 'key 2');
  await poll();
  expect(events).toEqual(['crt 1, key 1', 'crt 2, key 1', 'crt 2, key 2']);
});

test('reports a missing file once each time it disappears, and keeps polling', async () => {
  mount('2', { crt: 'crt 2' });
  await poll();
  await poll();
  mount('3', { crt: 'crt 3', key: 'key 3' });
  await poll();
  mount('4', {});
  await poll();
  expect(events).toEqual(['crt 1, key 1', 'failed', 'crt 3, key 3', 'failed']);
});
