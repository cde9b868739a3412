import { object } from '../base/schema.ts';
import { flag, matching, numberLike, text, withoutRule } from '../base/schema-value.ts';

/**
 * The countries whose numbering plans libphonenumber-js has. They are listed here so that a config can be checked
 * without loading that library.
 */
const COUNTRIES = `
  AC AD AE AF AG AI AL AM AO AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR BS BT BW BY
  BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET FI FJ
  FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GT GU GW GY HK HN HR HT HU ID IE IL IM IN IO IQ IR
  IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH
  MK ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK
  PL PM PR PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TA
  TC TD TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG US UY UZ VA VC VE VG VI VN VU WF WS XK YE YT ZA ZM ZW`;

const country = withoutRule(
  text({
    expected: 'the ISO 3166 code of a country, such as DE, GB or US',
    parse: (given) => COUNTRIES.match(/\w+/g)?.find((code) => code === given.toUpperCase()),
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
