import { formatHostPort } from '../../common/host-port.ts';
import { parseHostPort } from '../base/address.ts';
import { parseJson } from '../base/parse-json.ts';
import type { Parsed } from '../base/problem.ts';
import { list, object } from '../base/schema.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import { anyLine, anyText, choice, flag, integer, matching, text } from '../base/schema-value.ts';
import { count } from '../status/status-schema.ts';

const POD_NAME = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;

const destination: Schema<string> = text({
  expected: 'the name of a pod or site, or host:port of a media relay or server',
  parse: (given) => {
    if (POD_NAME.test(given)) return given;
    const parsed = parseHostPort(given);
    return parsed && formatHostPort(parsed.address, parsed.port);
  },
});

const id = {
  schema: matching('a single line of text', '^[^\\r\\n]+$', 200),
  doc: 'Id of the move: any text that the last move did not have.',
} as const;

const fields = {
  id,
  to: {
    schema: destination,
    doc: 'Name of the pod or site that gets the calls, or host:port of the media relay that gets their media.',
  },
  server: {
    schema: flag,
    doc: 'Whether `to` is a server instead of a media relay. It replaces the servers that the calls have, if those consent.',
    optional: true,
  },
  site: {
    schema: flag,
    doc: 'Whether `to` is a site instead of a pod. The calls change to shards whose home it is.',
    optional: true,
  },
  calls: {
    schema: anyLine,
    doc: 'Which calls, as filters of `GET /debug/dialogs`; empty for all.',
    default: '',
  },
  registrations: {
    schema: list(anyText),
    doc: 'The targets whose registration moves to that pod too, as in a drill.',
    optional: true,
  },
  rate: {
    schema: integer(1, 10_000),
    doc: 'Maximum number of calls per second on each pod.',
    optional: true,
  },
  paused: { schema: flag, doc: 'Whether no further calls are moved for now.', optional: true },
} as const;

/** The schema of the annotation that requests a move of calls. */
const callMoveSchema = object(fields);

const startedAtMs = {
  schema: count,
  doc: 'Start, in milliseconds since 1970. Later calls stay where they are.',
} as const;

/** The schema of a move as pods get it. */
export const startedCallMoveSchema = object({ ...fields, startedAtMs });

/** The schema of a move as pods without an operator keep it. */
const orderedCallMoveSchema = object({
  ...fields,
  startedAtMs,
  ended: { schema: choice('Finished', 'Cancelled'), doc: 'How the move has ended.', optional: true },
});

/** Calls that a move has left where they are, or has harmed. */
export const moveFailures = list(
  object({
    callId: { schema: anyText, doc: 'Call-ID of the caller.' },
    reason: { schema: anyText, doc: 'What went wrong.', default: '' },
  }),
);

/** The schema of the progress on one pod. */
export const callMoveReportSchema = object({
  id: { schema: anyText, doc: 'Id of the move.' },
  waiting: {
    schema: count,
    doc: 'Number of selected calls on the pod that have not moved, or whose endpoints have yet to follow.',
    default: 0,
  },
  moved: { schema: count, doc: 'Number of calls that the pod has moved.', default: 0 },
  failed: {
    schema: count,
    doc: 'Number of calls that stay where they are, or whose endpoints have not followed.',
    default: 0,
  },
  failures: {
    schema: moveFailures,
    doc: 'The first of them.',
    default: [],
  },
  problem: {
    schema: anyText,
    doc: 'Why no call can be selected; absent if there is no problem.',
    optional: true,
  },
});

/** A move of calls as it is requested. */
export type CallMove = ValueOf<typeof callMoveSchema>;
/** Where a move takes calls. */
export type MoveDestination = Pick<CallMove, 'server' | 'site' | 'to'>;
/** A move of calls as pods get it. */
export type StartedCallMove = ValueOf<typeof startedCallMoveSchema>;
/** A move of calls as pods without an operator keep it. */
export type OrderedCallMove = ValueOf<typeof orderedCallMoveSchema>;
/** The progress of a move of calls on one pod. */
export type CallMoveReport = ValueOf<typeof callMoveReportSchema>;

/** Reads the annotation that requests a move of calls. */
export function parseCallMove(text: string): Parsed<CallMove> {
  return parseJson(callMoveSchema, text);
}

/** Reads the value of an order to move calls. */
export function parseOrderedCallMove(text: string): Parsed<OrderedCallMove> {
  return parseJson(orderedCallMoveSchema, text);
}
