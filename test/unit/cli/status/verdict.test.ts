import { expect, test } from '@jest/globals';
import type { Entry } from '../../../../src/cli/status/explained-problems.ts';
import { verdictOf } from '../../../../src/cli/status/verdict.ts';
import { effectOf, KINDS, LEVELS, type Level } from '../../../../src/schema/reports/problem-kinds.ts';
import { streamOf } from '../../../sim/random.ts';
import { IDLE_POD } from '../idle-pod.ts';

const PODS = ['edge-0', 'edge-1', 'edge-2'];
const PROTECTED = 'Calls work, and are protected against the failure of a pod.';

/** Three sound pods, at which a target has just answered a call. */
const podsWith = (more: object = {}) =>
  PODS.map((pod) => ({
    ...IDLE_POD,
    pod,
    roster: { number: 1, majority: 2 },
    members: PODS.filter((each) => each !== pod).map((each) => ({
      pod: each,
      role: 'proxy',
      alive: true,
      voter: true,
    })),
    traffic: [{ target: 'pbx', answeredAt: '2027-01-06T10:00:00.000Z' }],
    ...more,
  }));

const entry = (kind: string, severity: Level, more: object = {}): Entry =>
  ({ kind, severity, subject: 'x', what: '', cost: '', action: '', since: '', pods: PODS, ...more }) as Entry;

/** Each kind at each level, also at those that only a later release could give it. */
const ENTRIES = [...KINDS.keys(), 'OfALaterRelease'].flatMap((kind) =>
  LEVELS.map((level) => entry(kind, level)),
);

/** Whether the pods are ready, and whether each of their relays answers. */
interface Scene {
  readonly isReady: boolean;
  readonly relays: readonly boolean[];
}

const relaysOf = (ups: readonly boolean[]) => ({ mediaRelays: ups.map((up) => ({ target: 'x', up })) });

/** What each claim of a first line needs. */
function falseClaimsIn(text: string, entries: readonly Entry[], { isReady, relays }: Scene): string[] {
  // All shards of a scene have an owner.
  const settled = { ownerless: 'work', needRelay: relays.includes(true) ? 'work' : 'mayFail' };
  const effects = entries.map(effectOf).map((each) => ({
    ...each,
    newCalls: settled[each.newCalls] ?? each.newCalls,
    liveCalls: settled[each.liveCalls] ?? each.liveCalls,
  }));
  const harms = effects
    .flatMap(({ liveCalls, newCalls }) => [liveCalls, newCalls])
    .filter((each) => each !== 'work');
  const isExposed = effects.some(({ protection }) => protection !== 'kept');
  const claims: [RegExp, boolean][] = [
    [/Calls work/, isReady && harms.length === 0],
    [/Other calls work/, isReady && harms.every((each) => each.endsWith('AtTarget'))],
    [/are protected/, isReady && !isExposed && harms.length === 0],
    [/not (all )?protected/, !isReady || isExposed],
    [/keep their audio/, effects.every(({ liveCalls }) => ['work', 'cutOff'].includes(liveCalls))],
    [/Some (other )?calls fail/, harms.includes('someFail')],
    [/may fail/, harms.length > 0],
    [/not work/, harms.includes('failAtTarget')],
    [/cannot call in/, harms.includes('noneFromTarget')],
    [/fail if they are sent/, harms.includes('failAtAddress')],
    [/fail if they need/, harms.includes('failAtRelays')],
    [/cannot be held/, harms.includes('cutOff')],
    [/No pod takes/, !isReady],
    [/CDRs are being lost/, effects.some(({ losesCdrs }) => losesCdrs)],
  ];
  return claims.filter(([claim, isTrue]) => claim.test(text) && !isTrue).map(([claim]) => claim.source);
}

test('no set of problems gives a first line with a false claim', () => {
  const random = streamOf(1, 'first lines');
  const any = (): Entry => ENTRIES[Math.floor(random() * ENTRIES.length)];
  const sets = [
    ...ENTRIES.flatMap((one, at) => ENTRIES.slice(at).map((other) => [one, other])),
    ...Array.from({ length: 5_000 }, (_, at) => Array.from({ length: at % 8 }, any)),
  ];
  const scenes = [true, false].flatMap((isReady) =>
    [true, false].map((up) => ({ isReady, relays: [false, up] })),
  );
  const wrong = scenes.flatMap((scene) => {
    const pods = podsWith({ ready: scene.isReady, ...relaysOf(scene.relays) });
    return sets.flatMap((set) => {
      const { text } = verdictOf(pods, set);
      const claims = falseClaimsIn(text, set, scene);
      return claims.length === 0
        ? []
        : { text, claims, set: set.map(({ kind, severity }) => `${kind} ${severity}`) };
    });
  });
  expect(wrong.slice(0, 3)).toEqual([]);
});

test('every critical problem changes the first line, and no note does', () => {
  const isSound = (each: Entry): boolean => verdictOf(podsWith(), [each]).text === PROTECTED;
  expect(ENTRIES.filter((each) => each.severity === 'critical' && isSound(each))).toEqual([]);
  expect(ENTRIES.filter((each) => each.severity === 'note' && !isSound(each))).toEqual([]);
});

test.each([
  ['ContactUnreachable', 'warning', 'Some calls may fail.'],
  ['AddressVacant', 'warning', 'Some calls may fail.'],
  ['LoginFailing', 'warning', 'Some calls fail.'],
  ['TargetUnregistered', 'critical', 'Target x cannot call in.'],
  ['ContactOnOnePod', 'warning', 'Calls work, but are not all protected against the failure of a machine.'],
  ['CdrsWaiting', 'warning', PROTECTED],
  ['CdrsWaiting', 'critical', 'Some calls may fail.'],
  ['OfALaterRelease', 'warning', 'Some calls may fail.'],
])('%s as %s gives the first line "%s"', (kind, severity, text) => {
  expect(verdictOf(podsWith(), [entry(kind, severity)]).text).toBe(text);
});

const NO_RELAY =
  /^New calls fail if they need a media relay of target x, and live calls may have no audio\.$/;

test.each([
  [
    'one relay is left',
    [false, true],
    [],
    /^Calls work, but are not all protected against the failure of a media relay/,
  ],
  ['no pod has a relay', [false, false], [PODS], NO_RELAY],
  ['one pod has no relay', [false, false], [['edge-0']], /^Some calls may fail/],
  ['pods without the kind NoRelay have no relay', [false, false], [], /^Some calls may fail/],
])('the first line says what follows if %s', (_title, relays, reporters, text) => {
  const entries = [
    entry('RelayDown', 'critical'),
    ...reporters.map((pods) => entry('NoRelay', 'critical', { pods })),
  ];
  expect(verdictOf(podsWith(relaysOf(relays)), entries).text).toMatch(text);
});

const CONTACT = { listener: 'public', address: '192.0.2.10:5060', transport: 'UDP', state: 'reached' };

test.each([
  ['silent', '192.0.2.10:5060, and'],
  ['reached', '192.0.2.10:5060 over TCP, and'],
])('of a contact that is %s over UDP and dead over TCP, the first line names "%s"', (state, text) => {
  const contacts = [
    { ...CONTACT, state },
    { ...CONTACT, transport: 'TCP', state: 'silent' },
  ];
  expect(verdictOf(podsWith({ contacts }), [entry('ContactUnreachable', 'critical')]).text).toBe(
    `New calls fail if they are sent to ${text} some calls cannot be held or hung up.`,
  );
});

test.each([
  [[], 'Some calls may fail.'],
  [['edge-2'], PROTECTED],
])(
  'if the only pod with news knows the holders %j of a floating address, the first line is "%s"',
  (holders, text) => {
    const [first, ...others] = podsWith({ contacts: [{ ...CONTACT, holders: [] }] });
    expect(verdictOf([{ ...first, contacts: [{ ...CONTACT, holders }] }, ...others], []).text).toBe(text);
  },
);
