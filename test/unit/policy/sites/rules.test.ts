import { expect, test } from '@jest/globals';
import { LONGEST_OUTAGE_MS } from '../../../../src/mesh/protocol/index.ts';
import { contactIn, whenHeard, whenSilent } from '../../../../src/policy/sites/outage.ts';
import { isGivenUp, isLeftAlone, silenceCounts, wayTo } from '../../../../src/policy/sites/rules.ts';
import type { Contact, SiteView } from '../../../../src/policy/sites/view.ts';
import { sampleRecord } from '../../dialog/sample-record.ts';

const PRIVATE = '10.0.0.9';
const PUBLIC = '198.51.100.9';

function viewFromAms(fra: Contact): SiteView {
  return {
    pod: 'ams-0',
    own: 'ams',
    siteOf: (pod) => (pod === 'fra-0' ? 'fra' : 'ams'),
    isShared: (address) => address !== PRIVATE,
    contactWith: (site) => (site === 'fra' ? fra : 'heard'),
  };
}

test.each([
  ['heard', 'gateway', false, true],
  ['healing', 'gateway', true, false],
  ['silent', 'wait', true, false],
  ['gone', 'wait', true, false],
  ['givenUp', 'wait', true, true],
] as const)(
  'the way to a private PBX in a site that is %s is: %s',
  (contact, way, isCallerSpared, counts) => {
    const view = viewFromAms(contact);
    const record = sampleRecord();
    const [caller, pbx] = record.legs;
    Object.assign(caller, { site: '', home: { pod: 'fra-0' } });
    Object.assign(pbx, { site: 'fra', home: { pod: 'fra-0' }, peer: { address: PRIVATE, port: 5060 } });
    expect(wayTo(view, pbx)).toBe(way);
    expect(isLeftAlone(view, record, 0)).toBe(isCallerSpared);
    expect(silenceCounts(view, record)).toBe(counts);
    expect(isGivenUp(view, pbx)).toBe(contact === 'givenUp');
  },
);

test.each([{ site: 'fra', address: PUBLIC }, { site: 'ams', address: PRIVATE }, { address: PRIVATE }])(
  'a pod sends to %j itself, also during a network partition',
  (receiver) => {
    expect(wayTo(viewFromAms('gone'), receiver)).toBe('send');
  },
);

test('a site that is heard briefly gets takeoverAfter again, but no further two hours', () => {
  const healing = whenHeard(whenSilent(undefined, 0, 4_000), 10_000, true);
  expect([24_999, 25_000].map((ms) => contactIn(healing, ms))).toEqual(['healing', 'heard']);
  const again = whenSilent(healing, 20_000, 4_000);
  expect([23_999, 24_000, LONGEST_OUTAGE_MS].map((ms) => contactIn(again, ms))).toEqual([
    'silent',
    'gone',
    'givenUp',
  ]);
});

test('a pod that starts waits for the reports of a site only if it has missed that for takeoverAfter', () => {
  const atStart = whenSilent(undefined, 0, 4_000);
  expect(whenHeard(atStart, 500, false)).toBeUndefined();
  expect(contactIn(whenHeard(atStart, 9_000, false), 9_000)).toBe('healing');
});
