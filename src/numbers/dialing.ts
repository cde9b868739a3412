import { MIN_PUBLIC_DIGITS, type Dialing, type NumberFormat } from '../common/phone-number.ts';
import { planOf, type NumberingPlan } from './numbering-plan.ts';

/** Shorter numbers are extensions or services. Pauses and keys may follow. */
const DIALLED = /^(\+?\d{6,})(\D.*)?$/s;
/** Those that begin with 11 are services. */
const LOCAL = /^(?!0|11)\d{6,10}$/;
/** With its area code, a local number has at least so many digits. */
const MIN_WITH_AREA = 9;
/** Only with so many digits is a number that begins like its country's code too long for a local one. */
const MIN_WITH_CODE = 10;

/** A number without separators in E.164; undefined unless it is a public one. It need not exist: such facts age. */
export function e164Of(number: string, dialing: Dialing): string | undefined {
  const [, digits, rest = ''] = DIALLED.exec(number) ?? [];
  const plan = planOf(dialing.country);
  if (digits === undefined || !plan) return undefined;
  const global = digits.length < MIN_PUBLIC_DIGITS ? undefined : globalIn(digits, plan, dialing);
  if (global !== undefined) return `+${global}${rest}`;
  const local = localIn(digits, plan, dialing);
  return local === undefined ? undefined : `+${plan.code}${local}${rest}`;
}

/** A number of E.164 as these endpoints dial it. One of another country has no national form. */
export function inFormat(e164: string, format: NumberFormat, { country }: Dialing): string {
  const plan = planOf(country);
  const [, digits, rest = ''] = DIALLED.exec(e164) ?? [];
  if (format === 'E164' || !plan || digits === undefined) return e164;
  if (format === 'International' || !digits.startsWith(plan.code, 1)) return plan.exit + e164.slice(1);
  const national = digits.slice(1 + plan.code.length);
  const usual = plan.formats.find(({ groups }) => groups.test(national));
  return (
    (usual ? national.replace(usual.groups, usual.layout).replace(/\D/g, '') : plan.trunk + national) + rest
  );
}

/** The digits from the country code on, unless the number is a local one. */
function globalIn(digits: string, plan: NumberingPlan, { international }: Dialing): string | undefined {
  const { code, exits, numbers, trunk } = plan;
  if (international === true && /^[1-9]/.test(digits)) return digits;
  const abroad = digits.replace(exits, '');
  // Many write the trunk prefix after their country code.
  if (abroad !== digits)
    return trunk === '0' && abroad.startsWith(`${code}0`) ? code + abroad.slice(code.length + 1) : abroad;
  const national = afterTrunk(digits, plan) ?? withoutTrunk(digits, plan);
  if (national !== undefined) return code + national;
  const hasCode =
    digits.length >= MIN_WITH_CODE && digits.startsWith(code) && numbers.test(digits.slice(code.length));
  return hasCode ? digits : undefined;
}

function afterTrunk(digits: string, { insteadOfTrunk, numbers, trunks }: NumberingPlan): string | undefined {
  const isReplaced = trunks.exec(digits)?.slice(1).at(-1) !== undefined;
  const national = digits.replace(trunks, isReplaced ? insteadOfTrunk : '');
  // A prefix such as 1 or 8 may also be the first digit of a number.
  return national !== digits && (/^0[1-9]/.test(digits) || numbers.test(national)) ? national : undefined;
}

function withoutTrunk(digits: string, { formats, numbers, trunk }: NumberingPlan): string | undefined {
  if (!numbers.test(digits)) return undefined;
  if (trunk === '') return digits;
  const isWhole =
    digits.length > MIN_PUBLIC_DIGITS &&
    formats.find(({ groups }) => groups.test(digits))?.needsTrunk === false;
  return isWhole ? digits : undefined;
}

function localIn(digits: string, plan: NumberingPlan, { areaCode }: Dialing): string | undefined {
  if (areaCode === undefined || !LOCAL.test(digits)) return undefined;
  const dialled = (areaCode.startsWith('0') ? '' : plan.trunk) + areaCode + digits;
  const national = afterTrunk(dialled, plan) ?? dialled;
  const isLong = digits.length >= MIN_PUBLIC_DIGITS || national.length >= MIN_WITH_AREA;
  return isLong && plan.numbers.test(national) ? national : undefined;
}
