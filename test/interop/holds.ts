import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { directionOf, type MediaDirection } from '../../workbench/phones/phone-sdp.ts';
import { until } from '../../workbench/until.ts';
import type { Endpoint } from './endpoint.ts';

export type Holder = 'PBX' | 'stack';
export type HoldFault = 'hold lifted' | 'not resumed';

/** Longer than a transaction. */
const REQUEST_MS = 35_000;

/** The directions in the descriptions that the PBX has got. */
function directionsAt({ ledger }: PhoneCall): MediaDirection[] {
  return ledger.entries
    .filter(({ repeat, text, way }) => way === 'received' && !repeat && text.includes('\r\nm='))
    .map(({ text }) => directionOf(text));
}

function isSettled({ ledger }: PhoneCall): boolean {
  return (
    ledger.entries.findLast(({ method, repeat }) => !repeat && ['INVITE', 'ACK'].includes(method)).method ===
    'ACK'
  );
}

/** `call` is the PBX's end of the endpoint's call. */
export async function holdBy(holder: Holder, endpoint: Endpoint, call: PhoneCall): Promise<void> {
  if (holder === 'PBX') await call.hold();
  else endpoint.perform('hold');
  const isHeld = (): boolean => isSettled(call) && directionsAt(call).at(-1) !== 'sendrecv';
  await until(isHeld, REQUEST_MS, `the hold in the call of ${endpoint.account.user}`);
}

/** Until the resume, the PBX must not have learnt of an end of the stack's hold. Afterwards, both sides must send and receive. */
export async function resumeBy(
  holder: Holder,
  endpoint: Endpoint,
  call: PhoneCall,
): Promise<HoldFault | undefined> {
  const before = directionsAt(call);
  const sinceHold = before.slice(before.findIndex((direction) => direction !== 'sendrecv'));
  if (holder === 'stack' && sinceHold.includes('sendrecv')) return 'hold lifted';
  if (holder === 'PBX') await call.resume();
  else endpoint.perform('resume');
  const isResumed = (): boolean =>
    directionsAt(call).slice(before.length).at(-1) === 'sendrecv' && isSettled(call);
  return until(isResumed, REQUEST_MS, 'the resume').then(
    () => undefined,
    () => 'not resumed',
  );
}
