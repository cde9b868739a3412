import { formatHostPort } from '../../../common/host-port.ts';
import type { DialogRecord, LegIndex } from '../../../dialog/record/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Path, PathFailure, PathKind } from '../../transport/path.ts';

/** `remembered`: better paths have failed before. `ended`: the leg has no flow of its own. */
type Cause = PathFailure | 'remembered' | 'ended';

const KINDS: Readonly<Record<PathKind, string>> = {
  own: 'over its own flow',
  peer: 'over another flow of the same peer',
  server: 'at its Route or Contact',
  contact: 'at its Contact',
  source: 'at its source address',
  listed: 'at the address in its target',
  datagram: 'over UDP instead of TCP',
};

const CAUSES: Readonly<Record<Cause, string>> = {
  error: 'the request could not be sent on the previous path',
  silence: 'the previous path has brought no response',
  denial: 'the previous path has led to a host that does not know the call',
  doubt: 'the response on the previous path may be that of another host',
  remembered: 'the usual path has failed before',
  ended: 'the leg has no living flow of its own',
};

/** Tells the trace of a call that a request takes another path than the usual one, and counts that. */
export function notePath(
  { decisions, metrics }: Runtime,
  { index, record }: { readonly index: LegIndex; readonly record: DialogRecord },
  { address, kind = 'contact', port, transport, via }: Path,
  cause: Cause,
): void {
  const place = `${transport} ${formatHostPort(address, port)}${via === undefined ? '' : ` from ${via}`}`;
  const side = index === 0 ? 'caller' : 'callee';
  metrics.otherPaths.inc({ cause });
  decisions.aboutCall(record, 'path', `tries the ${side} ${KINDS[kind]} (${place}): ${CAUSES[cause]}`);
}
