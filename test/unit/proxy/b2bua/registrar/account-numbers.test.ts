import { beforeEach, expect, test } from '@jest/globals';
import { CALLER } from '../../test-pod.ts';
import { AccountPod, AGENT, CARRIER, OFFICE, tableOf } from './account-pod.ts';

const TABLE =
  'username,password,number\noffice,secret,+49 30 123456; 4940555*; 100; 101\nagent,gehéim,\n100,other,\n';

let pod;

beforeEach(async () => {
  pod = new AccountPod(await tableOf(TABLE), {}, { trusted: false, dialing: { country: 'DE' } });
});

function register(number, port, more = {}) {
  const flow = { ...CALLER, port };
  return pod.register({ from: 'office', to: number, flow, ...more }).status;
}

test.each([
  ['office', 200],
  ['4930123456', 200],
  ['004930123456', 200],
  ['030123456', 200],
  ['+494055517', 200],
  ['49301234567', 403],
  ['agent', 403],
])('a login that registers %s gets %s', (number, status) => {
  expect(register(number, 5060)).toBe(status);
});

test.each([
  ['office', '+4930123456', undefined],
  ['office', '100', undefined],
  ['office', 'Anonymous', undefined],
  ['office', '+4989999999', 403],
  ['agent', '+4989999999', undefined],
  ['agent', '101', undefined],
  ['agent', '030123456', 403],
  ['agent', '+49-40-55517', 403],
])('a call of %s from %s gets %s', (name, from, status) => {
  expect(pod.send(pod.authorised({ from }, name === 'office' ? OFFICE : AGENT))?.status).toBe(status);
});

test('a call for a number goes to the device that has registered it, or else to any device of its account', () => {
  register('+4930123456', 6001);
  register('101', 6002);
  for (const user of ['4930123456', '494055517']) pod.send({ flow: CARRIER, user });
  expect(pod.invites).toEqual([
    '192.0.2.1:6001 sip:pbx@192.0.2.1:6001',
    '192.0.2.1:6002 sip:494055517@192.0.2.1:6002',
  ]);
});

test('a number takes no calls from the account with that name', () => {
  expect([register('100', 6001), pod.send({ flow: CARRIER, user: '100' }).status]).toEqual([200, 480]);
});

test('removing all bindings of one number leaves those of another', () => {
  register('+4930123456', 6001);
  register('101', 6002);
  register('101', 6002, { contact: '*', lines: ['Expires: 0'] });
  expect(pod.pod.registrations.all.map(({ flow }) => flow.port)).toEqual([6001]);
});

test.each([
  ['+49301234500-599', '+49301234510', 200],
  ['+49301234500-599', '0301234599', 200],
  ['+49301234500-599', '+49301234600', 403],
  ['+49301234500-599', '+493012345100', 403],
  ['030 4444444', '+49304444444', 200],
  ['030 4444444', '0049304444444', 200],
  ['030 4444444', '+43304444444', 403],
  ['030 4444400 to 499', '+49304444417', 200],
  ['030 44*', '+4930449999', 200],
])('an account with %s that registers %s gets %s', async (cell, number, status) => {
  const table = await tableOf(`username,password,number\noffice,secret,${cell}`);
  pod = new AccountPod(table, {}, { trusted: false, dialing: { country: 'DE' } });
  expect(register(number, 5060)).toBe(status);
});

test('a call for a number in a range goes to the account with the narrowest range', async () => {
  const table = 'username,password,number\nagent,gehéim,+493012*\noffice,secret,030 1234500-599';
  pod = new AccountPod(await tableOf(table), {}, { dialing: { country: 'DE' } });
  register('office', 6001);
  pod.send({ flow: CARRIER, user: '+49301234510' });
  expect(pod.invites).toEqual([expect.stringContaining('192.0.2.1:6001')]);
});
