import { createHash } from 'node:crypto';
import { beforeEach, expect, test } from '@jest/globals';
import { matches, readDialogFilter } from '../../../../../src/proxy/calls/dialog-filter.ts';
import { decodeBinding, encodeBinding } from '../../../../../src/proxy/routing/location/binding.ts';
import { H } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import { AccountPod, AGENT, CARRIER, OFFICE, TABLE, tableOf } from './account-pod.ts';

const CHANGED = 'username,password\noffice,fresh';
const HOUR = { lines: ['Expires: 3600'] };

let pod;

beforeEach(async () => {
  pod = new AccountPod(await tableOf(TABLE));
  pod.register(HOUR);
});

const callOffice = () => pod.send({ flow: CARRIER, user: '+4930123' })?.status ?? 'rings';

test.each([
  ['its password changes', CHANGED],
  ['its account is removed', 'username,password\nagent,other'],
  ['its account is disabled', 'username,password,enabled\noffice,secret,no'],
])('a binding gets no calls, is not listed, and ends when %s', async (_name, text) => {
  pod.table = await tableOf(text);
  expect([callOffice(), pod.pod.registrations.all]).toEqual([480, []]);
  pod.clock.advance(200_000);
  expect(pod.pod.registrations.size).toBe(0);
});

test('the holder of the old password gets no call that the owner fails', async () => {
  pod.table = await tableOf(CHANGED);
  const response = pod.register(
    { flow: { ...CALLER, address: '192.0.2.2' } },
    { ...OFFICE, password: 'fresh' },
  );
  callOffice();
  pod.answer(pod.sentTo('192.0.2.2', 'INVITE')[0], 503);
  expect([response.all(H.Contact).length, pod.invites.length]).toEqual([1, 1]);
});

test('a binding outlasts other changes of the table, and a rotation of the keys', async () => {
  const ha1 = createHash('md5').update('office:rehome:secret').digest('hex');
  pod.table = await tableOf(`username,ha1,maxCalls\noffice,${ha1},5`);
  expect(callOffice()).toBe('rings');
  pod.tokens.replace([{ id: 'next', secret: 'next' }]);
  pod.clock.advance(200_000);
  expect(callOffice()).toBe('rings');
  pod.table = await tableOf(CHANGED);
  expect(callOffice()).toBe(480);
});

test('a pod whose table is a minute late keeps a binding with the new password', async () => {
  const copy = encodeBinding(pod.pod.registrations.all[0]);
  pod = new AccountPod(await tableOf('username,password\noffice,former'));
  pod.pod.registrations.adopt(copy);
  expect(callOffice()).toBe(480);
  pod.clock.advance(60_000);
  pod.table = await tableOf(TABLE);
  pod.clock.advance(200_000);
  expect(callOffice()).toBe('rings');
});

test('a binding of 0.5 gets calls, and ends with the next change of its password', async () => {
  const binding = decodeBinding(encodeBinding(pod.pod.registrations.all[0]));
  pod.pod.registrations.save({ ...binding, flow: { ...binding.flow, passwordStamp: undefined } });
  expect(callOffice()).toBe('rings');
  pod.clock.advance(6_000);
  pod.table = await tableOf(CHANGED);
  expect(callOffice()).toBe(480);
});

test.each([
  ['Office', ['office', 'carrier']],
  ['agent', ['carrier']],
  ['off', []],
  ['', []],
])('the filter account=%s selects the calls from and to that account', (account, targets) => {
  callOffice();
  for (const login of [OFFICE, AGENT]) pod.send(pod.authorised({}, login));
  const filter = readDialogFilter(new URLSearchParams({ account }));
  const selected = [...pod.pod.calls.values()].filter(({ record }) => matches(record, filter, 'a', 0));
  expect(selected.map(({ record }) => record.target)).toEqual(targets);
});
