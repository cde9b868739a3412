import { COUNTRIES } from '../../common/countries.ts';
import type { Dialing } from '../../common/phone-number.ts';
import { object } from '../base/schema.ts';
import { flag, matching, numberLike, text, withoutRule } from '../base/schema-value.ts';
import { defaultCallers } from './default-callers.ts';
import type { DraftRouting } from './routing-draft.ts';

const country = withoutRule(
  text({
    expected: 'the ISO 3166 code of a country, such as DE, GB or US',
    parse: (given) => (COUNTRIES.has(given.toUpperCase()) ? given.toUpperCase() : undefined),
    json: { pattern: '^[A-Za-z]{2}$', maxLength: 2 },
  }),
);

/** Field `dialing` of a listener. */
export const dialing = {
  schema: object({
    country: { schema: country, doc: "ISO 3166 code, such as DE, GB or US. Put 'NO' in quotes." },
    areaCode: {
      schema: numberLike(matching('an area code such as 30 or 212', '^[0-9]{1,6}$', 6)),
      doc: 'Area code of local numbers, in quotes. Without it, they stay as they are.',
      optional: true,
    },
    international: {
      schema: flag,
      doc: 'Whether a public number without `+` or `0` begins with its country code.',
      optional: true,
    },
  }),
  doc: 'How the endpoints write telephone numbers. Routes, tables, hooks, hash keys, searches and CDRs then have their public numbers in E.164. What is sent changes only with `format` in a `rewrite`.',
  optional: true,
} as const;

/** The `dialing` of each kind of sender at a listener, as far as the config shows them. It has undefined if some sender has none. */
export function senderDialings(routing: DraftRouting, name: string): (Dialing | undefined)[] {
  const { accounts, dialing: own, sources } = routing.listeners?.find((each) => each?.name === name) ?? {};
  const targets = (routing.targets ?? []).filter((each) => each !== undefined && !each.mediaRelays);
  if (!targets.some((each) => each?.dialing)) return [own as Dialing | undefined];
  const admitted = defaultCallers(routing).get(name)?.admitted;
  const senders =
    sources?.map((source) =>
      targets.find(
        (each) => each?.sources?.includes(source) ?? each?.addresses?.some((one) => one?.address === source),
      ),
    ) ?? targets.filter((each) => admitted?.has(each?.name) !== false);
  const all = [...senders, ...(accounts || senders.length === 0 ? [undefined] : [])];
  return [...new Set(all.map((sender) => (sender?.dialing ?? own) as Dialing | undefined))];
}
