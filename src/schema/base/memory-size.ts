import { Invalid, quoted, value, type Schema } from './schema.ts';

const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** The pattern of a size. */
export const SIZE = '^(0|[0-9]{1,4}[MG]i)$';

/** An amount of memory in bytes; written as `64Mi`, `1Gi` or 0. */
export const memorySize: Schema<number> = value(
  {
    oneOf: [
      { type: 'integer', minimum: 0, maximum: 0 },
      { type: 'string', pattern: SIZE, maxLength: 6 },
    ],
  },
  (given) => {
    if (given === 0) return 0;
    if (typeof given === 'string' && new RegExp(SIZE).test(given))
      return parseInt(given, 10) * (given.endsWith('Gi') ? GIB : MIB);
    return new Invalid('CONFIG_VALUE', `must be a size such as 64Mi or 1Gi, or 0, is ${quoted(given)}`);
  },
  (bytes) => (bytes > 0 && bytes % GIB === 0 ? `${String(bytes / GIB)}Gi` : `${String(bytes / MIB)}Mi`),
);
