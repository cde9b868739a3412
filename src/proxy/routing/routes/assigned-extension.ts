import { EXTENSION, PUBLIC_NUMBER } from '../../../common/phone-number.ts';
import { contextsIn } from '../../../dialog/addresses/uri-number.ts';
import { patternsOf } from '../../base/config-warnings/blocked-rewrites.ts';
import { formOf, type NumberForm } from './number-forms.ts';
import type { Route } from './routes.ts';

/**
 * Whether the config itself maps the dialled public number to the extension that the target gets. The caller has then
 * chosen none of the extension's digits, so cannot use it to get past a block. A range is different: stripping +496221
 * may leave an extension, or a costly local short code.
 */
export function isAssignedExtension(forms: readonly NumberForm[], { origin, rewrites }: Route): boolean {
  const [leaving, dialled] = [forms.at(-1), origin.request?.message.target];
  if (
    !leaving ||
    !dialled ||
    !EXTENSION.test(leaving.user) ||
    [dialled, leaving.uri].some(({ text }) => contextsIn(text).length > 0)
  )
    return false;
  return (
    PUBLIC_NUMBER.test(formOf(dialled).user) &&
    isMadeByConfig({ origin, rewrites }) &&
    isWrittenOut(formOf(dialled).user, { origin, rewrites })
  );
}

function isMadeByConfig({ origin, rewrites }: Pick<Route, 'origin' | 'rewrites'>): boolean {
  const isAnswered = origin.answered?.rewrites.some(({ requestUri }) => requestUri !== undefined) === true;
  return !isAnswered && rewrites.every(({ requestUri }) => requestUri?.copied === undefined);
}

/** Whether the config names the whole extension, or the whole number that was dialled. */
function isWrittenOut(dialled: string, { origin, rewrites }: Pick<Route, 'origin' | 'rewrites'>): boolean {
  const { config, request, rows = [] } = origin;
  // With `dialing`, the spellings include the number in E.164.
  const spellings = request?.uris('requestUri')[0]?.users ?? [];
  const isDialled = (written: string): boolean => written === dialled || spellings.includes(written);
  return (
    patternsOf(config).some(isDialled) ||
    rows.some(({ pattern }) => isDialled(pattern)) ||
    rewrites.some(
      ({ requestUri: rule }) =>
        rule?.user !== undefined || rule?.prefixes.some(({ strip }) => isDialled(strip)),
    )
  );
}
