import { mkdirSync, mkdtempSync, readdirSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { CallFile } from '../../../../src/mesh/node/call-file.ts';

let folder: string;
let path: string;
let file: CallFile;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-'));
  path = join(folder, 'calls');
  file = new CallFile(path);
});

afterEach(async () => {
  await file.close();
  rmSync(folder, { recursive: true, force: true });
});

async function content(): Promise<string> {
  let text = '';
  await file.read((chunk) => (text += Buffer.from(chunk).toString()));
  return text;
}

test('a draft replaces the file only when it is committed, and then takes further bytes', async () => {
  expect(await content()).toBe('');
  writeFileSync(path, 'old');
  await file.begin();
  await file.append('draft', Buffer.from('new'));
  expect(await content()).toBe('old');
  await file.commit();
  await file.append('file', Buffer.from('er'));
  expect([await content(), readdirSync(folder)]).toEqual(['newer', ['calls']]);
});

test('only its owner can read the file, even if a former draft was open to all', async () => {
  writeFileSync(`${path}.new`, 'old', { mode: 0o666 });
  await file.begin();
  await file.commit();
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('the room is less than the size of the file system', async () => {
  const { blocks, bsize } = statfsSync(folder);
  expect(await file.room()).toBeLessThan(blocks * bsize);
});

test('a file that somebody has deleted is noticed', async () => {
  await file.begin();
  await file.commit();
  rmSync(path);
  await expect(file.room()).rejects.toThrow('was deleted');
});

test('anything but a regular file is not read', async () => {
  mkdirSync(path);
  await expect(content()).rejects.toThrow('is not a regular file');
});
