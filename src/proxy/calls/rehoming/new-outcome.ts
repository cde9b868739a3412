import { formatHostPort } from '../../../common/host-port.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { DialogRecord, LegIndex } from '../../../dialog/record/record.ts';
import type { RehomeOutcome } from '../../../schema/reports/rehome-outcome.ts';

/** The outcome of a leg's planned move before its endpoint has responded to `pod`. */
export function newOutcome({ id, legs, version }: DialogRecord, index: LegIndex, pod: string): RehomeOutcome {
  const leg = legs[index];
  return {
    peer: peerOf(leg),
    call: publicPartOf(id),
    leg: index,
    address: formatHostPort(leg.peer.address, leg.peer.port),
    pod,
    attempt: version,
    version: 0,
    isPlanned: true,
    isReturn: false,
    result: 'unreachable',
    status: 0,
    sentThrough: '',
    hasStableContact: false,
    byeTo: '',
    requestTo: '',
  };
}
