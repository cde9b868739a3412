import { fieldIn } from '../../common/plain-object.ts';
import { isSecure, type Transport } from '../../common/transport.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { Invalid } from '../base/schema.ts';
import { parseSipAddress } from '../base/sip-address.ts';
import type { DraftRouting } from './routing-draft.ts';

/**
 * Reports a `register.address` that asks for another transport than the addresses of its target have, as `sips:` may. Only `document`,
 * as it was written, still has that transport.
 */
export function checkRecordTransports(
  document: unknown,
  targets: DraftRouting['targets'],
  root: DocumentPosition,
): void {
  const written = fieldIn(document, 'targets');
  if (!Array.isArray(written)) return;
  for (const [index, { addresses = [], tls } = {}] of (targets ?? []).entries()) {
    const asked = transportOf(fieldIn(fieldIn(written[index], 'register'), 'address'));
    // A target with `tls` has a check of its own against plain text.
    if (asked === undefined || (isSecure(asked) && tls !== undefined)) continue;
    // The endpoints of a Service are reached in plain text.
    const isMet =
      addresses.length === 0
        ? !isSecure(asked)
        : addresses.every((each) => (each?.transport ?? asked) === asked);
    if (isMet) continue;
    const message = `asks for ${asked}, but the addresses of the target choose the transport: add ;transport=${asked.toLowerCase()} to each of them, or write only user@domain here`;
    root.key('targets').index(index).key('register.address').conflict(message);
  }
}

function transportOf(given: unknown): Transport | undefined {
  const address = typeof given === 'string' ? parseSipAddress(given) : undefined;
  return address instanceof Invalid ? undefined : address?.transport;
}
