import { isGroupAddress } from './host.ts';
import type { SipMessage } from './message.ts';
import { responseFault, type Fault } from './syntax.ts';
import { parseVia } from './via.ts';

/** Whether a response is valid; an invalid one is dropped. */
export type ResponseVerdict = { readonly ok: true } | { readonly ok: false; readonly reason: string };

/** Role of the receiver. */
export interface ResponseRules {
  /** Whether the response must have exactly one Via (RFC 3261 §8.1.3.3); false by default. */
  isUserAgent?: boolean;
}

const ACCEPTED: ResponseVerdict = { ok: true };

/** Validates a response; the reason names the first violation. */
export function validateResponse(response: SipMessage, rules: ResponseRules = {}): ResponseVerdict {
  const reason = versionFault(response) ?? responseFault(response) ?? viaFault(response, rules);
  return reason === undefined ? ACCEPTED : { ok: false, reason };
}

function versionFault({ version }: SipMessage): Fault {
  return version === 'SIP/2.0' || version.toUpperCase() === 'SIP/2.0' ? undefined : 'Version Not Supported';
}

function viaFault(response: SipMessage, { isUserAgent = false }: ResponseRules): Fault {
  const vias = response.vias;
  if (isUserAgent && vias.length > 1) return 'More Than One Via';
  const isToGroup = vias.some((via, at) =>
    isGroupAddress((at === 0 ? response.via : parseVia(via))?.host ?? ''),
  );
  return isToGroup ? 'Via Names A Group Address' : undefined;
}
