import { isPlainObject } from '../../common/plain-object.ts';
import { cdrSchema, type Cdr } from '../../schema/reports/cdr.ts';
import { audioFault } from '../../schema/reports/packets.ts';
import { REVISIONS } from './revision.ts';

/** The fields that CDRs of all releases have. A stored CDR may lack the others. */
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

/** The only field that a CDR of today may lack. */
const OPTIONAL: keyof Cdr = 'mos';

const TYPES = Object.entries(cdrSchema.json.properties ?? {}).map(([name, { items, type = 'string' }]) => ({
  name,
  type: type === 'array' ? `${String(items?.type)} list` : type.replace('integer', 'number'),
  isRequired: ALWAYS.has(name),
}));

/** The value of a missing field, by its type. */
const EMPTY: Readonly<Record<string, unknown>> = { string: '', number: 0, boolean: false, object: {} };

/** The CDR in a line of the history, with all of today's fields; undefined if the line is damaged. */
export function storedCdr(line: string): Cdr | undefined {
  const value = parsed(line);
  if (!isPlainObject(value)) return undefined;
  value['revision'] ??= REVISIONS.guess;
  for (const { isRequired, name, type } of TYPES) {
    if (value[name] === undefined && name === OPTIONAL) continue;
    if (value[name] === undefined && !isRequired) value[name] = EMPTY[type] ?? [];
    if (!hasType(value[name], type)) return undefined;
  }
  const cdr = withTodaysValues(value as Cdr);
  return Number.isNaN(Date.parse(cdr.start) + Date.parse(cdr.end)) ? undefined : cdr;
}

/** Earlier releases have stored no causes of attempts, or no diagnosis. */
function withTodaysValues(cdr: Cdr): Cdr {
  for (const attempt of cdr.attempts as readonly { cause?: number }[]) attempt.cause ??= 0;
  if ((cdr.diagnosis as string) === '') cdr.diagnosis = diagnosisByPackets(cdr);
  return cdr;
}

/** The diagnosis of a CDR that was stored without one. No packets at all say nothing, since the relay may not have reported them. */
function diagnosisByPackets(cdr: Cdr): Cdr['diagnosis'] {
  const isOneWay = cdr.callerPackets + cdr.calleePackets > 0 && audioFault(cdr, cdr.durationMs) !== '';
  return isOneWay ? 'one_way_audio' : 'normal';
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
