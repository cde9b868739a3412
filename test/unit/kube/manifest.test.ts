import { describe, expect, test } from '@jest/globals';
import { parseManifest, readManifest } from '../../../src/kube/manifest.ts';

describe('readManifest', () => {
  test('returns the objects of all documents and the items of Lists', () => {
    const one = '{ apiVersion: v1, kind: Pod, metadata: { name: a } }';
    const text = `${one}\n---\n# nothing\n---\n{ apiVersion: v1, kind: List, items: [${one}, ${one}] }\n`;
    expect(parseManifest(text, 'f').map(({ metadata }) => metadata.name)).toEqual(['a', 'a', 'a']);
    expect(parseManifest('', 'f')).toEqual([]);
  });

  test('reads YAML 1.1, as kubectl does', () => {
    const text = `
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: a }
      base: &base { port: 5_060, trusted: no }
      data: { <<: *base, day: 2026-12-24, time: 1:30, name: "on" }
    `;
    const [read] = parseManifest(text, 'f') as { data?: unknown }[];
    expect(read?.data).toEqual({
      port: 5060,
      trusted: false,
      day: '2026-12-24',
      time: '1:30',
      name: 'on',
    });
  });

  test.each([
    ['{ apiVersion: v1, kind: Pod }', 'f:1: metadata.name is missing'],
    ['{ apiVersion: v1, kind: List, items: [null] }', 'apiVersion is missing'],
    ['[]', 'apiVersion is missing'],
    ['a: [', 'f:1: '],
    ['roster: {}', 'this is a config file for "rehome proxy"'],
    ['{ apiVersion: v1, kind: Pod, metadata: { name: 49 } }', 'metadata.name must be text'],
    ['a: *nowhere', 'nowhere'],
    ['a: 1\nb: M\ufffdller', 'f:2: the line has a character that is not UTF-8'],
  ])('rejects %j with a message of one line', (text, message) => {
    const refused = expect.objectContaining({
      name: 'ManifestError',
      message: expect.stringMatching(/^.*$/) as unknown,
    });
    expect(() => parseManifest(text, 'f')).toThrow(refused);
    expect(() => parseManifest(text, 'f')).toThrow(message);
  });

  test('leaves a table in a ConfigMap to its own reader, whatever its descriptions have', () => {
    const text =
      'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\ndata:\n  a.csv: |\n    262,R\ufffdunion\n';
    expect(parseManifest(text, 'f')).toMatchObject([{ data: { 'a.csv': '262,R\ufffdunion\n' } }]);
  });

  test('names a file that cannot be read', () => {
    expect(() => readManifest('/none.yaml')).toThrow(/^cannot read \/none\.yaml: .*ENOENT/);
  });
});
