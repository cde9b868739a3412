import { beforeEach, expect, test } from '@jest/globals';
import { CheckedStore } from '../../../../src/mesh/node/voter-check.ts';
import { ManualClock } from '../../proxy/fakes.ts';

let clock: ManualClock;
let disk: { error: string; delayMs: number; writing: number; written: string[] };
let changes: string[];
let announced: number;
let store: CheckedStore;

async function pass(seconds: number): Promise<void> {
  for (let step = 0; step <= seconds * 2; step++) {
    clock.advance(step === 0 ? 0 : 500);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function write(bytes: Uint8Array): Promise<void> {
  if (++disk.writing > 1) changes.push('writes overlap');
  await new Promise<void>((resolve) => {
    clock.after(disk.delayMs, resolve);
  });
  disk.writing--;
  if (disk.error) throw new Error(disk.error);
  disk.written.push(Buffer.from(bytes).toString());
}

async function start(seconds = 0): Promise<void> {
  await store.read();
  store.start((hasTrouble) => (announced += Number(hasTrouble)));
  await pass(seconds);
}

beforeEach(() => {
  clock = new ManualClock();
  disk = { error: '', delayMs: 0, writing: 0, written: [] };
  changes = [];
  announced = 0;
  const read = (): Promise<Uint8Array> => Promise.resolve(Buffer.from('old'));
  store = new CheckedStore({ read, write }, clock, (trouble) => changes.push(trouble));
});

test('the file is written at the start and every five seconds, always with the newest vote', async () => {
  disk.delayMs = 1_000;
  await start();
  void store.write(Buffer.from('new'));
  await pass(14);
  expect(disk.written).toEqual(['old', 'new', 'new', 'new']);
  expect(changes).toEqual([]);
});

test('a disk that is full from the start is noticed at the first write', async () => {
  disk.error = 'ENOSPC';
  await start();
  expect([store.trouble, store.hasWritten]).toEqual(['ENOSPC', false]);
});

test('a disk that fails later is noticed and announced without any vote, until it works again', async () => {
  await start(1);
  disk.error = 'EROFS';
  await pass(10);
  expect(store.trouble).toBe('EROFS');
  expect(announced).toBeGreaterThan(2);
  disk.error = '';
  await pass(3);
  expect(changes).toEqual(['EROFS', '']);
});

test('a single failure changes nothing', async () => {
  await start(1);
  disk.error = 'EIO';
  const failed = store.write(Buffer.from('new')).catch(String);
  await pass(0);
  disk.error = '';
  await pass(10);
  expect([await failed, changes]).toEqual(['Error: EIO', []]);
});

test('a slow disk is no trouble', async () => {
  disk.delayMs = 8_000;
  await start(60);
  expect(changes).toEqual([]);
});

test('a disk that hangs again and again is trouble until it is quick', async () => {
  await start(1);
  disk.delayMs = 12_000;
  await pass(60);
  expect(changes).toEqual(['the disk has not answered for 10 s']);
  disk.delayMs = 0;
  await pass(15);
  expect(store.trouble).toBe('');
});
