import { beforeEach, describe, expect, test } from '@jest/globals';
import { sumOf } from '../../../../src/common/sum.ts';
import { afterCrash, MemoryDisk, SavingPod } from './saving-pod.ts';

const SECOND_MS = 1000;
const KILOBYTE = 'x'.repeat(1000);

let disk: MemoryDisk;
let pod: SavingPod;

beforeEach(async () => {
  disk = new MemoryDisk();
  pod = await SavingPod.start(disk);
});

async function save(...keys: string[]): Promise<void> {
  for (const key of keys) pod.put(key);
  await pod.run(SECOND_MS);
}

function putMany(count: number, prefix = 'call-'): void {
  for (let index = 0; index < count; index++) pod.put(prefix + String(index), KILOBYTE);
}

/** Makes writes hang until the returned function is called. */
function hang(): () => void {
  let release = (): void => undefined;
  disk.gate = new Promise((resolve) => (release = resolve));
  return release;
}

async function expectAllSaved(): Promise<void> {
  expect(await afterCrash(disk)).toEqual(Object.fromEntries(pod.records));
}

describe('saving', () => {
  test('new records, changes and ends are on disk within a second', async () => {
    await save('changed', 'ended');
    pod.put('changed', 'newer');
    pod.end('ended');
    await save('new');
    expect(await afterCrash(disk)).toEqual({ changed: 'newer', new: 'new' });
  });

  test('a pod without records writes nothing and has no timer', async () => {
    await pod.run(10 * SECOND_MS);
    expect([disk.files.size, pod.timers]).toEqual([0, []]);
  });

  test('records that do not change cost a small write in 10 s, which shows that they were alive', async () => {
    await save('call');
    const before = { writes: disk.writes.length, size: disk.size('file') };
    await pod.run(60 * SECOND_MS);
    expect(disk.writes.length - before.writes).toBe(6);
    expect(disk.size('file') - before.size).toBeLessThan(600);
  });

  test('a record that ends before its write costs ten bytes, and is not encoded', async () => {
    await save('first');
    const before = { size: disk.size('file'), encodings: pod.encodings };
    putMany(100);
    for (let index = 0; index < 100; index++) pod.end(`call-${String(index)}`);
    await pod.run(SECOND_MS);
    expect(disk.size('file') - before.size).toBeLessThan(100 * 10 + 100);
    expect(pod.encodings).toBe(before.encodings);
  });

  test('the bytes that were encoded for the standbys are saved, unless the record has changed since', async () => {
    await save('first');
    const { encodings } = pod;
    for (const key of ['same', 'changed']) {
      pod.put(key);
      pod.mesh.journal.encoded('T', key, Buffer.from(key));
    }
    pod.put('changed', 'newer');
    await pod.run(SECOND_MS);
    expect(pod.encodings - encodings).toBe(1);
    await expectAllSaved();
  });

  test('a pod that stops saves its last changes', async () => {
    await save('ended');
    pod.end('ended');
    await pod.saved.close();
    expect(await afterCrash(disk)).toEqual({});
  });

  test('a pod that is told not to save removes the files of its former process', async () => {
    await save('call');
    disk.files.set('draft', []);
    pod = await SavingPod.start(disk, { isEnabled: false });
    await save('new');
    expect([disk.files.size, [...pod.records.keys()]]).toEqual([0, ['new']]);
  });

  test('a running pod removes its file when saving is turned off, and saves all records when it is turned on again', async () => {
    await save('before', 'ended');
    const release = hang();
    await save('during');
    pod.saved.setEnabled(false);
    release();
    pod.end('ended');
    await save('off');
    expect(disk.files.size).toBe(0);
    pod.saved.setEnabled(true);
    await save('on');
    await expectAllSaved();
  });
});

describe('rewriting', () => {
  test('the file stays within five times its records and a megabyte, is written in small steps, and shrinks', async () => {
    for (let round = 0; round < 20; round++) {
      putMany(1000);
      await pod.run(SECOND_MS);
      expect(disk.size('file')).toBeLessThan(6_300_000);
    }
    expect(Math.max(...disk.writes)).toBeLessThan(270_000);
    await expectAllSaved();
    for (const key of [...pod.records.keys()]) pod.end(key);
    await pod.run(SECOND_MS);
    expect(disk.size('file')).toBeLessThan(1_100_000);
  });

  test('under a steady load, rewrites encode and write about a quarter of what the changes do', async () => {
    putMany(1000);
    await pod.run(SECOND_MS);
    const before = { encodings: pod.encodings, writes: disk.writes.length };
    for (let round = 0; round < 100; round++) {
      putMany(200);
      await pod.run(SECOND_MS);
    }
    const changes = 100 * 200;
    expect(pod.encodings - before.encodings).toBeLessThanOrEqual(1.25 * changes);
    expect(sumOf(disk.writes.slice(before.writes), Number)).toBeLessThan(1.3 * changes * KILOBYTE.length);
    expect(disk.size('file')).toBeLessThan(6_300_000);
  });

  test('a crash at any step of a rewrite loses no record', async () => {
    putMany(1000);
    await pod.run(SECOND_MS);
    const crashes: MemoryDisk[] = [];
    disk.onChange = () => {
      if (disk.files.has('draft') || crashes.at(-1)?.files.has('draft')) crashes.push(disk.copy());
    };
    for (let round = 0; round < 6; round++) {
      putMany(1000);
      await pod.run(SECOND_MS);
    }
    expect(crashes.length).toBeGreaterThan(5);
    for (const crash of crashes) expect(await afterCrash(crash)).toEqual(Object.fromEntries(pod.records));
  });

  test('after a takeover, changes are saved within a second, and the rewrite waits for 15 s', async () => {
    pod.saved.noteTakeover();
    for (let round = 0; round < 12; round++) {
      putMany(1000);
      await save(`round-${String(round)}`);
    }
    await expectAllSaved();
    expect(disk.size('file')).toBeGreaterThan(12_000_000);
    await pod.run(3 * SECOND_MS);
    await save('later');
    expect(disk.size('file')).toBeLessThan(1_100_000);
  });

  test.each(['disk', 'limit'])(
    'after a takeover, a rewrite does not wait if the %s leaves little room',
    async (what) => {
      if (what === 'disk') disk.capacity = 1_000_000;
      else pod = await SavingPod.start(disk, { maxBytes: 500_000 });
      pod.saved.noteTakeover();
      for (let round = 0; round < 12; round++) {
        putMany(100);
        await pod.run(SECOND_MS);
      }
      expect(pod.errors).toEqual([]);
      await expectAllSaved();
    },
  );

  test('changes that are made during a rewrite are in the new file', async () => {
    putMany(2000);
    await pod.run(SECOND_MS);
    disk = disk.copy();
    let release = hang();
    pod = await SavingPod.start(disk);
    let step = 0;
    // Each round lets one write through.
    for (; disk.files.has('draft'); step++) {
      pod.put(`new-${String(step)}`);
      pod.end(step % 2 === 0 ? `call-${String(step * 100)}` : `new-${String(step - 1)}`);
      const last = release;
      release = hang();
      last();
      await pod.run(SECOND_MS / 2);
    }
    release();
    await pod.run(SECOND_MS);
    expect(step).toBeGreaterThan(8);
    await expectAllSaved();
  });

  test('changes are still saved while a new file cannot be written', async () => {
    await save('first');
    disk.errors = { draft: 'EACCES' };
    putMany(1500);
    await save('last');
    expect([pod.errors, pod.isFailing, disk.files.has('draft')]).toEqual([['write'], false, false]);
    await expectAllSaved();
  });
});

describe('a bad disk', () => {
  test.each([
    ['ENOSPC', 'full'],
    ['EROFS', 'write'],
    ['EIO', 'write'],
  ])(
    'after %s the outdated file is removed, and saving begins again when the disk works',
    async (code, reason) => {
      await save('ended', 'kept');
      disk.errors = { file: code, draft: code };
      pod.end('ended');
      await pod.run(30 * SECOND_MS);
      expect([new Set(pod.errors), pod.isFailing, disk.files.size]).toEqual([new Set([reason]), true, 0]);
      expect(pod.logged).toHaveLength(1);
      await save('meanwhile');
      disk.errors = {};
      await pod.run(5 * SECOND_MS);
      expect([pod.isFailing, pod.logged.at(-1)]).toEqual([false, 'calls are saved again']);
      expect(await afterCrash(disk)).toEqual({ kept: 'kept', meanwhile: 'meanwhile' });
    },
  );

  test.each(['disk', 'limit'])('the files never exceed the room that the %s gives them', async (what) => {
    if (what === 'disk') disk.capacity = 500_000;
    else pod = await SavingPod.start(disk, { maxBytes: 500_000 });
    for (let round = 0; round < 10; round++) {
      putMany(100, `${String(round)}-`);
      await pod.run(SECOND_MS);
      expect(disk.size('file') + disk.size('draft')).toBeLessThanOrEqual(500_000);
    }
    expect([pod.errors[0], pod.isFailing]).toEqual(['full', true]);
    await pod.run(5 * SECOND_MS);
    const { length } = disk.writes;
    await pod.run(20 * SECOND_MS);
    expect(disk.writes).toHaveLength(length);
    for (const key of [...pod.records.keys()].slice(10)) pod.end(key);
    await pod.run(5 * SECOND_MS);
    await expectAllSaved();
  });

  test.each([10, 150_000])(
    'a write that hangs is reported, and %i changes meanwhile are bounded and saved later',
    async (count) => {
      await save('ended', 'kept');
      const release = hang();
      await save('first');
      const { length } = disk.writes;
      pod.end('ended');
      for (let index = 0; index < count; index++) pod.end(String(index));
      await pod.run(3 * SECOND_MS);
      await save('last');
      expect([pod.errors, pod.isFailing, disk.writes.length]).toEqual([['slow'], true, length]);
      expect(pod.mesh.journal.backlog()).toBeLessThan(100);
      release();
      await pod.run(SECOND_MS);
      expect(pod.isFailing).toBe(false);
      expect(await afterCrash(disk)).toEqual({ kept: 'kept', first: 'first', last: 'last' });
    },
  );

  test('a write that hangs does not keep a pod from stopping', async () => {
    hang();
    await save('call');
    const closed = pod.saved.close();
    await pod.run(6 * SECOND_MS);
    await expect(closed).resolves.toBeUndefined();
  });
});

describe('a disk that is too small for the waiting CDRs', () => {
  const rankOf = (key: string) => ({ a: 'wanted', u: 'spare' })[key[0]] ?? 'needed';
  const countOn = async (prefix: string): Promise<number> =>
    Object.keys(await afterCrash(disk)).filter((key) => key.startsWith(prefix)).length;

  beforeEach(async () => {
    disk.capacity = 1_000_000;
    pod = await SavingPod.start(disk, { rankOf });
    putMany(20);
    await pod.run(SECOND_MS);
  });

  test.each(['disk', 'limit'])(
    'has the calls at every moment, whatever the %s, and reports the rest',
    async (what) => {
      if (what === 'limit') disk.capacity = Infinity;
      pod = await SavingPod.start(disk, { rankOf, maxBytes: what === 'limit' ? 500_000 : 1e9 });
      for (let round = 0; round < 30; round++) {
        putMany(100, `answered-${round}-`);
        putMany(20);
        await pod.run(SECOND_MS / 2);
        expect(await countOn('call')).toBe(20);
      }
      expect(await countOn('answered')).toBeGreaterThan(300);
      expect([pod.isFailing, pod.logged]).toEqual([
        true,
        expect.arrayContaining([expect.stringContaining('CDRs')]),
      ]);
      expect(pod.logged).not.toContain('no room to save calls');
    },
  );

  test('gives the room of unanswered calls to answered ones', async () => {
    putMany(2_000, 'unanswered-');
    await pod.run(SECOND_MS);
    expect(await countOn('unanswered')).toBeGreaterThan(300);
    putMany(350, 'answered-');
    putMany(2_000, 'unanswered-later-');
    await pod.run(5 * SECOND_MS);
    expect([await countOn('call'), await countOn('answered')]).toEqual([20, 350]);
  });

  test('gives the room of CDRs to new calls', async () => {
    putMany(2_000, 'answered-');
    for (let round = 0; round < 8; round++) {
      putMany(50, `call-${round}-`);
      await pod.run(SECOND_MS);
      expect(await countOn('call')).toBe(70 + 50 * round);
    }
  });

  test('keeps the calls when other files take its room', async () => {
    putMany(2_000, 'answered-');
    await pod.run(SECOND_MS);
    disk.capacity = 200_000;
    await pod.run(10 * SECOND_MS);
    await save('call-new');
    await pod.run(5 * SECOND_MS);
    expect(await countOn('call')).toBe(21);
  });

  test.each(['they are delivered', 'the disk grows'])('has all records again when %s', async (how) => {
    putMany(2_000, 'answered-');
    await pod.run(5 * SECOND_MS);
    const { length } = disk.writes;
    await pod.run(20 * SECOND_MS);
    // Only the two signs of life.
    expect([pod.isFailing, disk.writes.length]).toEqual([true, length + 2]);
    if (how === 'the disk grows') disk.capacity = Infinity;
    else for (let index = 0; index < 1_900; index++) pod.end(`answered-${index}`);
    await pod.run(10 * SECOND_MS);
    expect([pod.isFailing, pod.logged.at(-1)]).toEqual([false, 'calls are saved again']);
    await expectAllSaved();
  });

  test('tells a pod that stops which records it has', async () => {
    putMany(2_000, 'answered-');
    await pod.saved.close();
    const saved = [...pod.records.keys()].filter((key) => pod.saved.has('T', key));
    expect(saved.sort()).toEqual(Object.keys(await afterCrash(disk)).sort());
    expect(saved.length).toBeLessThan(500);
  });
});

describe('restoring', () => {
  test('a file that is cut off at any byte gives the records of some earlier moment', async () => {
    await save('a', 'b');
    pod.end('a');
    await save('c');
    const file = Buffer.concat(disk.files.get('file') ?? []);
    const seen = new Set<string>();
    for (let length = 0; length <= file.length; length++) {
      disk.files.set('file', [file.subarray(0, length)]);
      seen.add(Object.keys(await afterCrash(disk)).join());
    }
    expect([...seen]).toEqual(['', 'a,b', 'b,c']);
  });

  test.each([
    ['version', Buffer.from('RHCF\u0002 whatever a later release writes')],
    ['damaged', Buffer.alloc(5000, 7)],
  ])('a file with the problem "%s" is reported and replaced', async (reason, file) => {
    disk.files.set('file', [file]);
    pod = await SavingPod.start(disk);
    await save('call');
    expect(pod.errors).toEqual([reason]);
    expect(await afterCrash(disk)).toEqual({ call: 'call' });
  });
});
