import { describe, expect, test } from '@jest/globals';
import { blockOfAddress } from '../../../../../src/proxy/routing/passed-addresses.ts';
import { RouteTable } from '../../../../../src/proxy/routing/routes/routes.ts';
import { CARRIER, HOOK } from '../../b2bua/transfers/transferring-pod.ts';
import { CALLER, message, requestText } from '../../test-pod.ts';
import { atCarrier, called, inviteTo } from './dialling-ways.ts';
import { DECK, LIST, loadedPlan, TO_CARRIER } from './loaded-plan.ts';

const reject = (match?: object) => ({ match, reject: { status: 403 } });
const INVALID = { targets: ['unknown'] };

/** Whether the carrier gets a second call, while it has not responded to a first. */
function isOffered(config, user: string, answer?: object): boolean {
  const pod = called(config, inviteTo('+33123456789'), answer);
  const before = pod.sentTo(CARRIER, 'INVITE').length;
  const invite = user.startsWith('urn:') ? requestText('INVITE', user) : inviteTo(user);
  pod.receive(invite.replace(/branch=z9hG4bK/, '$&2').replace(/Call-ID: /, '$&2'));
  return pod.sentTo(CARRIER, 'INVITE').length > before;
}

describe.each([
  [undefined, '112', '113'],
  ['US', '911', '411'],
  ['US', '+1911', '+1411'],
  ['GB', '999', '998'],
  ['FR', '18', '19'],
  ['AU', '000', '999'],
  ['IN', '100', '110'],
  ['AT', '144', '145'],
  ['DE', 'urn:service:sos.fire', '11833'],
])('with the country %s, %s goes out, and %s does not, despite', (country, emergency, other) => {
  const [first, second] = [emergency, other].map((each) => (/^\+?\d/.exec(each) ?? ['urn:'])[0]);
  const prefixes = [...new Set([first, second])].filter((each) => each !== 'urn:');
  const dialing = country && { country };
  const asDialled = { numbers: { file: 'list', international: false } };

  test.each<[string, object[], object?, object?]>([
    ['a block of its prefix', [reject({ requestUris: [`${first}*`, `${second}*`] }), TO_CARRIER]],
    ['a block of all calls', [reject(), TO_CARRIER]],
    ['a block of its caller', [reject({ from: 'a' }), TO_CARRIER]],
    [
      'a list',
      [asDialled, TO_CARRIER],
      { files: { list: `prefix,reject\n${prefixes.map((each) => `${each},yes\n`).join('')}` } },
    ],
    [
      'a blocked row of a deck',
      [{ ...DECK, numbers: { ...DECK.numbers, international: false } }, TO_CARRIER],
      { files: { deck: 'prefix,rate,status\n+33,1,\n*,0,Blocked' } },
    ],
    ['a missing table', [LIST, TO_CARRIER]],
    ['a failing hook', [{ ...TO_CARRIER, hook: { ...HOOK, onFailure: 'Reject' } }], {}, INVALID],
    ['a hook with an invalid limit', [{ ...TO_CARRIER, hook: HOOK }], {}, { maxDuration: 0 }],
    ['a full route', [{ ...TO_CARRIER, maxCalls: 1 }]],
    ['a full target', [TO_CARRIER], { carrier: { maxCalls: 1 } }],
    ['the rate of a target', [TO_CARRIER], { carrier: { callsPerSecond: 1 } }],
    ['a full server', [TO_CARRIER], { carrier: { maxCallsPerAddress: 1 } }],
  ])('%s', async (_, routes, plan = {}, answer = {}) => {
    const { config, problems } = await loadedPlan(routes, { dialing, ...plan });
    expect([problems, isOffered(config, emergency, answer), isOffered(config, other, answer)]).toEqual([
      '',
      true,
      false,
    ]);
  });
});

test.each<[string, object[], string, object?, object?]>([
  ['a block that names it', [reject({ requestUris: ['11*', '112'] }), TO_CARRIER], '403'],
  ['a row that names it', [LIST, TO_CARRIER], '603', { files: { list: 'number,reject\n112,603' } }],
  ['the rejection of a hook', [{ ...TO_CARRIER, hook: HOOK }], '603', {}, { reject: { status: 603 } }],
  ['the lack of a route', [{ match: { requestUri: '+*' }, ...TO_CARRIER }], '404'],
  ['the sources of its listener', [TO_CARRIER], '403', { listener: { sources: ['192.0.2.250'] } }],
])('an emergency call is stopped by %s', async (_, routes, status, ...[plan = {}, answer = {}]) => {
  const pod = called((await loadedPlan(routes, plan)).config, inviteTo('112'), answer);
  expect([atCarrier(pod), pod.finalStatuses]).toEqual([undefined, [status]]);
});

test('an emergency number takes no other number past a block', async () => {
  const copying = { ...TO_CARRIER, rewrite: { requestUri: { copyFrom: 'To' } } };
  const { config } = await loadedPlan([reject(), copying]);
  const invites = [
    inviteTo('112', '112'),
    inviteTo('112', '+88213456789'),
    inviteTo('112;phone-context=+8821345678', '112'),
  ];
  expect(invites.map((each) => atCarrier(called(config, each)))).toEqual(['112', undefined, undefined]);
});

test('the config may turn an emergency number into a blocked one, but no public number into an emergency', async () => {
  const sent = async (blocked, rule, user) => {
    const { config } = await loadedPlan([
      reject({ requestUri: blocked }),
      { ...TO_CARRIER, rewrite: { requestUri: rule } },
    ]);
    return atCarrier(called(config, inviteTo(user)));
  };
  expect(await sent('+49*', { user: '+4930110110' }, '112')).toBe('+4930110110');
  expect(await sent('1*', { prefixes: [{ strip: '+4930123' }] }, '+4930123112')).toBeUndefined();
});

test('an emergency call waits for a missing table only if no other route takes it', async () => {
  const routes = new RouteTable((await loadedPlan([{ ...LIST, via: 'trunk' }])).config);
  expect(routes.find(message(inviteTo('112')), CALLER)).toMatchObject({ rule: 'no_number_table' });
});

test('an overloaded pod takes an emergency call first', async () => {
  const routes = new RouteTable((await loadedPlan([TO_CARRIER])).config);
  expect(['112', '113'].map((user) => routes.isAdmittedFirst(message(inviteTo(user)), CALLER))).toEqual([
    true,
    false,
  ]);
});

test.each([
  ['<sip:112@b>', true],
  ['<sip:11833@b>', false],
  ['<sip:200@b?Replaces=abc@pbx.example%3Bto-tag%3D1%3Bfrom-tag%3D2>', true],
  ['<sip:11833@b?Replaces=abc@pbx.example%3Bto-tag%3D1%3Bfrom-tag%3D2>', false],
])('beside a block of 11*, the Refer-To %s is passed on: %s', async (address, isPassed) => {
  const routes = new RouteTable((await loadedPlan([reject({ requestUri: '11*' }), TO_CARRIER])).config);
  const passing = { request: message(inviteTo('1')), sender: CALLER, recipient: { listener: 'trunk' } };
  expect(blockOfAddress(routes, address, passing) === undefined).toBe(isPassed);
});
