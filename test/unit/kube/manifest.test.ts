import { describe, expect, test } from '@jest/globals';
import { parseManifest, readManifest } from '../../../src/kube/manifest.ts';

/** Defines a list of ten aliases. */
function lists(name: string, of: string): string {
  return `${name}: &${name} [${Array(10).fill(`*${of}`).join(', ')}]\n`;
}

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
    [`a: &a [x, x]\n${lists('b', 'a')}${lists('c', 'b')}${lists('d', 'c')}`, 'alias'],
  ])('rejects %j with a message of one line', (text, message) => {
    const refused = expect.objectContaining({
      name: 'ManifestError',
      message: expect.stringMatching(/^.*$/) as unknown,
    });
    expect(() => parseManifest(text, 'f')).toThrow(refused);
    expect(() => parseManifest(text, 'f')).toThrow(message);
  });

  test('names a file that cannot be read', () => {
    expect(() => readManifest('/none.yaml')).toThrow(/^cannot read \/none\.yaml: .*ENOENT/);
  });
});
