import type { EarlyDialog } from './early-dialogs.ts';
import type { DialogRecord, Leg, OpenRequest, Replacement } from './record.ts';
import type { Rewrite } from '../rewriting/rewrite.ts';
import type { KeptHeader, Transfer } from './transfer-record.ts';

/** Memory of a record besides the strings that are counted. */
const RECORD_BYTES = 1_400;
/** Memory of a value in a list besides its characters. */
const VALUE_BYTES = 40;

/** Estimated memory of a record, with every string that an endpoint can make long. */
export function recordBytes(record: DialogRecord): number {
  const { legs, open, reasonPhrase, requestUri, sentRequestUri, subscription } = record;
  let bytes = RECORD_BYTES + reasonPhrase.length + requestUri.length + sentRequestUri.length;
  bytes += legBytes(legs[0]) + legBytes(legs[1]);
  for (const rewrite of record.rewrites) bytes += answeredBytes(rewrite);
  for (const request of open) bytes += openBytes(request);
  if (record.replacement) bytes += replacementBytes(record.replacement);
  if (record.callerReplacement) bytes += replacementBytes(record.callerReplacement);
  if (record.transfer) bytes += transferBytes(record.transfer);
  if (record.passed) bytes += listBytes(record.passed.map(({ response }) => response));
  bytes += billingBytes(record);
  return subscription ? bytes + subscription.event.length + subscription.accept.length : bytes;
}

function billingBytes({ attempts, cdrHeaders, terms }: DialogRecord): number {
  if (!attempts && !cdrHeaders && !terms) return 0;
  return (
    headerBytes(cdrHeaders) + headerBytes(terms?.fields) + 4 * VALUE_BYTES * (1 + (attempts?.length ?? 0))
  );
}

/** By how much an encoded record is smaller than `recordBytes`: it has no objects, and a session description of both legs only once. */
export function uncopiedBytes({ legs: [caller, callee] }: DialogRecord): number {
  const offer = caller.sdpReceived === callee.sdpSent ? callee.sdpSent.length : 0;
  const answer = callee.sdpReceived === caller.sdpSent ? caller.sdpSent.length : 0;
  return RECORD_BYTES + offer + answer;
}

/** Estimated memory of an early dialog that the record does not describe at the moment. */
export function earlyDialogBytes({ remoteTarget, routeSet, sdpOriginal, sdpReceived }: EarlyDialog): number {
  // What one endpoint has sent, the other one has received: the same text.
  const received = sdpReceived[1].length;
  const original = sdpOriginal[1].length;
  return VALUE_BYTES + remoteTarget.length + listBytes(routeSet) + received + original;
}

/**
 * The memory of rules that a service has returned for this call. Rules of the config, which lack `firstHeaders`, are
 * shared.
 */
function answeredBytes({ firstHeaders, setHeaders }: Rewrite): number {
  if (!firstHeaders) return 0;
  return listBytes([...firstHeaders.map(([, value]) => value), ...setHeaders.map(({ value }) => value)]);
}

function legBytes(leg: Leg): number {
  return (
    leg.sdpOriginal.length +
    leg.sdpReceived.length +
    leg.sdpSent.length +
    leg.callId.length +
    leg.local.length +
    leg.remote.length +
    leg.remoteTag.length +
    leg.remoteTarget.length +
    leg.contactParams.length +
    leg.allow.length +
    leg.supported.length +
    leg.userAgent.length +
    leg.assertedIdentity.length +
    leg.remotePartyId.length +
    leg.privacy.length +
    leg.aliases.length +
    leg.firstContact.length +
    leg.registeredAs.length +
    listBytes(leg.routeSet)
  );
}

function replacementBytes(replacement: Replacement): number {
  const { calling, consent, firstCallId, formerServers, keptHeaders, leaving, switched } = replacement;
  let bytes = listBytes([consent?.key ?? '', firstCallId, calling?.cancel ?? '', ...formerServers]);
  const { original = '', received = '' } = replacement.otherFormats ?? {};
  bytes += headerBytes(keptHeaders) + headerBytes(replacement.userToUser) + original.length + received.length;
  for (const leg of switched?.former ? [switched.former.leg, ...leaving] : leaving) bytes += legBytes(leg);
  bytes += billedBytes(replacement);
  return switched ? bytes + switched.ack.length + switched.callerSdp.length : bytes;
}

function billedBytes({ dialled, first }: Replacement): number {
  return (first ? legBytes(first) : 0) + (dialled?.call.length ?? 0);
}

function transferBytes({ acceptance, dialling, headers, referredBy, referTo }: Transfer): number {
  let bytes = listBytes([acceptance, referredBy, referTo, dialling?.cancel ?? '']) + headerBytes(headers);
  for (const { remoteTag, remoteTarget, routeSet } of dialling?.branches ?? [])
    bytes += listBytes([remoteTag, remoteTarget, ...routeSet]);
  return bytes + (dialling?.call.length ?? 0);
}

function headerBytes(headers: readonly KeptHeader[] = []): number {
  return listBytes(headers.flatMap(({ name, value }) => [name, value]));
}

function openBytes({ answer, offer, recordRoutes, vias }: OpenRequest): number {
  return answer.length + offer.length + listBytes(recordRoutes) + listBytes(vias);
}

function listBytes(values: readonly string[]): number {
  if (values.length === 0) return 0;
  let bytes = 0;
  for (const value of values) bytes += VALUE_BYTES + value.length;
  return bytes;
}
