import { COUNTRIES } from './countries.ts';
import type { Dialing } from './phone-number.ts';

/** Emergency numbers in every country, and those of a phone that does not know its country (3GPP TS 22.101 §10.1.1). */
const EVERYWHERE: readonly string[] = ['112', '911'];
const WITHOUT_COUNTRY: readonly string[] = ['000', '110', '118', '119', '999'];

/** The URN of an emergency service (RFC 5031), without its scheme. */
const SOS = /^service:sos(?:\.[\w.-]+)?$/;

/** Whether a sender calls an emergency service with this number or URN. Some PBXs put `+` and their country code before every number. */
export function isEmergencyNumber(user: string, dialing: Dialing | undefined): boolean {
  if (SOS.test(user)) return true;
  const { code = '', emergency = WITHOUT_COUNTRY } = COUNTRIES.get(dialing?.country ?? '') ?? {};
  const number = user.startsWith(`+${code}`) ? user.slice(1 + code.length) : user;
  return EVERYWHERE.includes(number) || emergency.includes(number);
}
