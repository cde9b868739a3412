import { describe, expect, test } from '@jest/globals';
import {
  bytes,
  decode,
  encode,
  flag,
  list,
  oneOf,
  optional,
  record,
  sharedText,
  struct,
  text,
  uint,
  union,
  type Fields,
  type MessageType,
} from '../../../src/common/codec.ts';
import fc from '../../fast-check.ts';

interface Point {
  x: number;
  label: string;
}

interface Sample {
  count: number;
  isOpen: boolean;
  name: string;
  first: string;
  second: string;
  data: Uint8Array;
  mode: 'on' | 'off';
  point: Point;
  maybe: Point | undefined;
  names: string[];
  points: Point[];
}

const point: Fields<Point> = { x: [1, uint], label: [2, text] };
const FIELDS: Fields<Sample> = {
  count: [1, uint],
  isOpen: [2, flag],
  name: [3, text],
  first: [4, sharedText],
  second: [5, sharedText],
  data: [6, bytes],
  mode: [7, oneOf('on', 'off')],
  point: [8, struct(point)],
  maybe: [9, optional(struct(point))],
  names: [10, list(text)],
  points: [20, list(struct(point))],
};
const sample: MessageType<Sample> = record(FIELDS);
const EMPTY: Sample = {
  count: 0,
  isOpen: false,
  name: '',
  first: '',
  second: '',
  data: new Uint8Array(0),
  mode: 'on',
  point: { x: 0, label: '' },
  maybe: undefined,
  names: [],
  points: [],
};

const anyText = fc.string({ unit: 'grapheme', maxLength: 40 });
const anyPoint = fc.record({ x: fc.maxSafeNat(), label: anyText });
const anySample: fc.Arbitrary<Sample> = fc.record({
  count: fc.maxSafeNat(),
  isOpen: fc.boolean(),
  name: anyText,
  first: anyText,
  second: anyText,
  data: fc.uint8Array(),
  mode: fc.constantFrom('on', 'off'),
  point: anyPoint,
  maybe: fc.option(anyPoint, { nil: undefined }),
  names: fc.array(anyText),
  points: fc.array(anyPoint),
});

describe('decode', () => {
  test('returns the encoded message', () => {
    fc.assert(
      fc.property(anySample, (message) => {
        expect(decode(sample, encode(sample, message))).toEqual(message);
      }),
    );
  });

  test('does not depend on the order of the members', () => {
    const reversed = Object.fromEntries(Object.entries({ ...EMPTY, count: 1, name: 'a' }).reverse());
    expect(decode(sample, encode(sample, reversed as unknown as Sample))).toEqual({
      ...EMPTY,
      count: 1,
      name: 'a',
    });
  });

  test('returns long texts, byte arrays and lists', () => {
    const message = {
      ...EMPTY,
      name: 'ü'.repeat(40_000),
      data: new Uint8Array(70_000).fill(7),
      names: Array.from({ length: 20_000 }, String),
    };
    expect(decode(sample, encode(sample, message))).toEqual(message);
  });

  test('gives each message lists and structs of its own', () => {
    const encoded = encode(sample, EMPTY);
    const first = decode(sample, encoded);
    if (typeof first !== 'string') first.names.push('a');
    expect(decode(sample, encoded)).toEqual(EMPTY);
  });

  test('skips fields of a newer version, nested ones included', () => {
    const newer = record<Sample & { more: Sample; note: string; copy: string }>({
      ...FIELDS,
      more: [11, struct(FIELDS)],
      note: [12, sharedText],
      copy: [13, sharedText],
    });
    fc.assert(
      fc.property(anySample, anySample, anyText, (message, more, note) => {
        const encoded = encode(newer, { more, note, copy: note, ...message });
        expect(decode(sample, encoded)).toEqual(message);
      }),
    );
  });

  test('reads missing fields of an older version as empty', () => {
    const older = record<Pick<Sample, 'count'>>({ count: [1, uint] });
    expect(decode(sample, encode(older, { count: 5 }))).toEqual({ ...EMPTY, count: 5 });
  });

  test('rejects truncated messages and additional bytes', () => {
    const encoded = encode(sample, {
      ...EMPTY,
      name: 'name',
      data: Uint8Array.of(1, 2, 3),
      names: ['a', 'b'],
    });
    for (let length = 0; length < encoded.length; length++)
      expect(decode(sample, encoded.subarray(0, length))).toBe('malformed');
    expect(decode(sample, Uint8Array.from([...encoded, 0]))).toBe('malformed');
  });

  test('rejects another version of the layout', () => {
    const encoded = encode(sample, EMPTY).slice();
    encoded[0] = 2;
    expect(decode(sample, encoded)).toBe('version');
  });

  test('rejects a list with more than 65,536 items', () => {
    const names = Array.from({ length: 65_537 }, () => '');
    expect(decode(sample, encode(sample, { ...EMPTY, names }))).toBe('malformed');
  });

  test('rejects a field with a value of another type', () => {
    const other = record<{ count: string }>({ count: [1, text] });
    expect(decode(sample, encode(other, { count: 'five' }))).toBe('malformed');
  });

  test('never throws on damaged messages', () => {
    fc.assert(
      fc.property(
        anySample,
        fc.nat(),
        fc.nat(255),
        fc.uint8Array({ maxLength: 100 }),
        (message, at, value, noise) => {
          const damaged = encode(sample, message).slice();
          damaged[at % damaged.length] = value;
          expect(() => decode(sample, damaged)).not.toThrow();
          expect(() =>
            decode(sample, Uint8Array.from([1, 0, 0, 0, at % 90, 0, 0, 0, value % 10, ...noise])),
          ).not.toThrow();
        },
      ),
      { numRuns: 1000 },
    );
  });
});

describe('encode', () => {
  test('writes a shared text only once', () => {
    const long = 'x'.repeat(500);
    expect(encode(sample, { ...EMPTY, first: long, second: long }).length).toBeLessThan(540);
  });

  test('leaves room for a prefix', () => {
    const encoded = encode(sample, { ...EMPTY, count: 5 }, 4);
    expect(decode(sample, encoded.subarray(4))).toEqual({ ...EMPTY, count: 5 });
  });

  test('never changes earlier messages', () => {
    const messages = Array.from({ length: 2000 }, (_, count) => ({
      ...EMPTY,
      count,
      name: `message ${String(count)}`,
    }));
    const encoded = messages.map((message) => encode(sample, message));
    expect(encoded.map((each) => decode(sample, each))).toEqual(messages);
  });

  test('does not keep anything of a message that it failed to encode', () => {
    const invalid = { ...EMPTY, name: 'partial', names: [undefined] } as unknown as Sample;
    expect(() => encode(sample, invalid)).toThrow(TypeError);
    expect(decode(sample, encode(sample, EMPTY))).toEqual(EMPTY);
  });
});

describe('struct', () => {
  test('rejects a field id that is used twice', () => {
    expect(() => struct<Point>({ x: [1, uint], label: [1, text] })).toThrow(RangeError);
  });
});

describe('union', () => {
  const animal = union({ cat: [1, { lives: [1, uint] }], dog: [2, { name: [1, text] }] });

  test.each<{ kind: 'cat'; lives: number } | { kind: 'dog'; name: string }>([
    { kind: 'cat', lives: 9 },
    { kind: 'dog', name: 'Rex' },
  ])('returns the kind of the message: $kind', (message) => {
    expect(decode(animal, encode(animal, message))).toEqual(message);
  });

  test('reports a kind of a newer version', () => {
    const newer = union({
      cat: [1, { lives: [1, uint] }],
      dog: [2, { name: [1, text] }],
      fish: [3, {}],
    });
    expect(decode(animal, encode(newer, { kind: 'fish' }))).toBe('kind');
  });
});
