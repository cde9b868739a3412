import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { CONTROL_CODES } from '../../src/schema/reports/control-codes.ts';
import { firstCells } from '../../scripts/generate/markdown.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';

const page = readFile('docs/reference/errors.md');

/** Returns the members of a union of string literals in a source file. */
function wordsOf(file: string, type: string): string[] {
  const declared = new RegExp(`type ${type} =([^;]*);`).exec(readFile(file))?.[1];
  return [...(declared ?? '').matchAll(/'([^']*)'/g)].map(([, word = '']) => word);
}

/** Returns all matches of the first group in the sources of the proxy and the mesh. */
function inProxy(pattern: RegExp): string[] {
  return inFolders(['src/proxy', 'src/mesh/node'], pattern);
}

function inFolders(folders: readonly string[], pattern: RegExp): string[] {
  const files = folders.flatMap((folder) =>
    readdirSync(`${ROOT}${folder}`, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  );
  const texts = files.filter((file) => file.endsWith('.ts')).map(readFile);
  const found = texts.flatMap((text) => [...text.matchAll(pattern)].map(([, word = '']) => word));
  return [...new Set(found)].sort();
}

describe('docs/reference/errors.md', () => {
  test('lists all errors of the control API with their status', () => {
    const sent = inProxy(/new Refused\((\d+, '\w+')/g);
    const listed = Object.entries(CONTROL_CODES).map(([code, { status }]) => `${status}, '${code}'`);
    expect(sent.length).toBeGreaterThan(1);
    expect(listed).toEqual(expect.arrayContaining(sent));
  });

  test.each([
    ['Invalid SIP datagrams', 'src/sip/parse-failure.ts', 'ParseFailureCode'],
    ['Invalid SIP streams', 'src/sip/stream-framing.ts', 'FramingErrorCode'],
    ['Closed mesh connections', 'src/mesh/node/link.ts', 'LinkEnd'],
    ['Notes of the mesh', 'src/mesh/protocol/effects.ts', 'NoteCode'],
  ])('lists all codes under "%s"', (heading, file, type) => {
    const words = wordsOf(file, type);
    expect(words.length).toBeGreaterThan(1);
    expect(firstCells(page, heading)).toEqual(words);
  });

  test('lists all codes in log lines of the proxy', () => {
    const pattern = /(?:\bcode: |\breportFailure\([\w.#]+, )'([A-Z_]+)'[,) ]/g;
    const ofLogger = [...readFile('src/runtime/logger.ts').matchAll(pattern)].map(([, code = '']) => code);
    expect(firstCells(page, 'Codes in log lines')).toEqual([...inProxy(pattern), ...ofLogger].sort());
  });

  test('lists all codes in log lines of the operator', () => {
    const used = inFolders(['src/operator'], /\bcode: '([A-Z_]+)'[,\s]/g);
    expect(firstCells(page, 'Codes in log lines of the operator')).toEqual(used);
  });

  test('lists all other reasons for drops', () => {
    const counted = inProxy(/(?:\bdrops\.inc\(\{|\bkind: '(?:drop|refuse)',)\s+reason: '([\w-]+)'[ ,]/g);
    const handedOn = inProxy(
      /(?:events\.(?:broken|drop|refused?)|(?<!writer\.)giveUp|#refuse|limitReports\.(?:add|drop|refuse)|this\.drop)\('([\w-]+)'[,)]/g,
    );
    const dropNotes = /DROPS.*=.*\[(.*)\]/.exec(readFile('src/mesh/node/mesh-log.ts'))?.[1] ?? '';
    const noted = [...dropNotes.matchAll(/'([^']*)'/g)].map(([, code = '']) => code.replace('-', '_'));
    const ofCalls = [
      ...wordsOf('src/proxy/routing/routes/call-meter.ts', 'MeterReason'),
      ...wordsOf('src/proxy/b2bua/admission/call-limits.ts', 'LimitReason'),
    ];
    const ofSockets = wordsOf('src/proxy/transport/connection-room.ts', 'RoomReason');
    const ofHeld = wordsOf('src/proxy/b2bua/dispatch/held-requests.ts', 'DropReason');
    const ofRoom = [
      ...inProxy(/\b(?:beyond\(|limitReached(?:\(|\.bind\(source, ))'(\w+)'/g),
      ...wordsOf('src/proxy/routing/location/registration-room.ts', 'RegistrationLimit'),
    ];
    const all = new Set([...ofRoom, ...counted, ...handedOn, ...noted, ...ofCalls, ...ofHeld, ...ofSockets]);
    expect(firstCells(page, 'Other drops')).toEqual([...all].sort());
  });
});

test.each([
  ['Invalid probes', 'src/mesh/node/probe-seal.ts', 'SealFailure'],
  ['Invalid frames', 'src/mesh/protocol/frame.ts', 'BrokenCode'],
])('docs/internals/mesh-codes.md lists all codes under "%s"', (heading, file, type) => {
  const words = wordsOf(file, type);
  expect(words.length).toBeGreaterThan(1);
  expect(firstCells(readFile('docs/internals/mesh-codes.md'), heading)).toEqual(words);
});
