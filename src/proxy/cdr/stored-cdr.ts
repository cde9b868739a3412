import { isPlainObject } from '../../common/plain-object.ts';
import { cdrSchema, type Cdr } from '../../schema/reports/cdr.ts';

/** The fields that CDRs of all releases have. Readers know that the others may be missing. */
const ALWAYS: ReadonlySet<string> = new Set<keyof Cdr>([
  'cdr',
  'start',
  'answer',
  'end',
  'durationMs',
  'status',
  'cause',
  'endedBy',
  'reason',
  'from',
  'to',
  'requestUri',
  'assertedIdentity',
  'callId',
  'calleeCallId',
  'source',
  'destination',
  'listener',
  'target',
  'via',
  'shard',
  'pods',
  'mediaRelay',
]);

const TYPES = Object.entries(cdrSchema.json.properties ?? {}).map(([name, { items, type = 'string' }]) => ({
  name,
  type: type === 'array' ? `${String(items?.type)} list` : type.replace('integer', 'number'),
  isRequired: ALWAYS.has(name),
}));

/** The CDR in a line of the history; undefined if the line is damaged. */
export function storedCdr(line: string): Cdr | undefined {
  const value = parsed(line);
  if (!isPlainObject(value)) return undefined;
  for (const { isRequired, name, type } of TYPES)
    if (value[name] === undefined ? isRequired : !hasType(value[name], type)) return undefined;
  const cdr = value as Cdr;
  return Number.isNaN(Date.parse(cdr.start) + Date.parse(cdr.end)) ? undefined : cdr;
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function hasType(value: unknown, type: string): boolean {
  if (!Array.isArray(value)) return value !== null && typeof value === type;
  return type.endsWith(' list') && value.every((each) => hasType(each, type.slice(0, -' list'.length)));
}
