import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { AtomicFile } from '../../../../src/mesh/node/atomic-file.ts';

describe('AtomicFile', () => {
  let folder: string;
  let path: string;
  let file: AtomicFile;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'voter-'));
    path = join(folder, 'data', 'voter');
    file = new AtomicFile(path);
  });

  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('returns undefined at the first start, later the last bytes written', async () => {
    expect(await file.read()).toBeUndefined();
    await file.write(Buffer.from('one'));
    await file.write(Buffer.from('two'));
    expect(await new AtomicFile(path).read()).toEqual(Buffer.from('two'));
    expect(readdirSync(join(folder, 'data'))).toEqual(['voter']);
  });

  it('rejects if the file exists but cannot be read', async () => {
    mkdirSync(path, { recursive: true });
    await expect(file.read()).rejects.toThrow('EISDIR');
  });

  it('finds no file if its folder cannot exist, and creates the folder once it can', async () => {
    writeFileSync(join(folder, 'data'), '');
    expect(await file.read()).toBeUndefined();
    await expect(file.write(Buffer.from('one'))).rejects.toThrow('EEXIST');
    rmSync(join(folder, 'data'));
    await file.write(Buffer.from('two'));
    expect(await file.read()).toEqual(Buffer.from('two'));
  });

  it('rejects if the file cannot be written', async () => {
    mkdirSync(path, { recursive: true });
    await expect(file.write(Buffer.from('one'))).rejects.toThrow('EISDIR');
  });
});
