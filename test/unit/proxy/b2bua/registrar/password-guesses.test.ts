import { beforeEach, expect, test } from '@jest/globals';
import { loginProblems } from '../../../../../src/proxy/admin/problems/login-problems.ts';
import { CALLER } from '../../test-pod.ts';
import { AccountPod, AGENT, OFFICE, TABLE, tableOf } from './account-pod.ts';

const OLD = { ...OFFICE, password: 'old' };

let pod;

beforeEach(async () => {
  pod = new AccountPod(await tableOf(TABLE));
});

function logIn(login, port, address = CALLER.address) {
  return pod.register({ flow: { ...CALLER, address, port } }, login).status;
}

function guessNames() {
  for (let guess = 0; guess < 80; guess++) logIn({ username: `user${guess}`, password: '1234' }, 6000);
}

const checked = () => pod.metric('rehome_drops_total{reason="wrong_password"}');

test('a device that keeps sending an old password costs its neighbours nothing, even those of its own account', () => {
  for (let attempt = 0; attempt < 400; attempt++) {
    logIn(OLD, 6000);
    pod.clock.advance(5_000);
  }
  expect([logIn(AGENT, 6001), logIn(OFFICE, 6002)]).toEqual([200, 200]);
});

test('beyond its allowance, a device learns nothing from the right password until it has waited', async () => {
  for (let guess = 0; guess < 25; guess++) logIn(OLD, 6000);
  expect([await checked(), logIn(OFFICE, 6000)]).toEqual([10, 403]);
  pod.clock.advance(30_000);
  expect(logIn(OFFICE, 6000)).toBe(200);
});

test('other ports and spellings of a name give few further guesses, and lock out neither its device nor other addresses', async () => {
  logIn(OFFICE, 5060);
  for (let guess = 0; guess < 100; guess++) logIn({ ...OLD, username: `Office@${guess}` }, 6000 + guess);
  expect(await checked()).toBe(30);
  expect([logIn(OFFICE, 7000), logIn(OFFICE, 5060), logIn(OFFICE, 7000, '192.0.2.2')]).toEqual([
    403, 200, 200,
  ]);
});

test('a login to its own account gives a guesser no further guesses at another', async () => {
  for (let guess = 0; guess < 50; guess++) {
    logIn(AGENT, 6000 + guess);
    logIn(OLD, 6000 + guess);
  }
  expect(await checked()).toBe(30);
});

test('an address that guesses many names is banned for a time, except for the accounts that have logged in from there', async () => {
  logIn(OFFICE, 5060);
  guessNames();
  expect([await checked(), await pod.metric('rehome_bans_total{cause="password"}')]).toEqual([50, 1]);
  expect([logIn(OFFICE, 7000), logIn(AGENT, 7001)]).toEqual([200, 403]);
  expect(loginProblems(pod.pod)).toMatchObject([
    { kind: 'PasswordGuessing', subject: CALLER.address, isNote: true },
  ]);
  pod.clock.advance(pod.config.bans.durationMs);
  expect([logIn(AGENT, 7001), loginProblems(pod.pod)]).toEqual([200, []]);
});

test('a login at another pod counts, so that a ban does not hit a device after a failover', async () => {
  const other = new AccountPod(await tableOf(TABLE));
  other.mesh.setAlive('b');
  other.register({}, AGENT);
  pod.pod.inbox.deliver('b', other.mesh.sent.find(({ message }) => message.kind === 'digestUsed').message);
  guessNames();
  expect(logIn(AGENT, 7000)).toBe(200);
});

test('the status lists the account and address until that device logs in, and never an unknown name', () => {
  logIn(OLD, 6000);
  logIn({ username: 'a-password-in-the-wrong-field', password: 'office' }, 6001);
  logIn(OFFICE, 6002);
  expect(loginProblems(pod.pod).map(({ what }) => what)).toEqual([
    'a device at 192.0.2.1 sends a wrong password for the account office',
  ]);
  logIn(OFFICE, 6000);
  expect(loginProblems(pod.pod)).toEqual([]);
});

test('wrong passwords are notes, unless several accounts fail and none logs in', () => {
  const fail = (username, address) =>
    pod.register({ flow: { ...CALLER, address } }, { username, password: 'wrong' });
  const areNotes = () => loginProblems(pod.pod).map(({ isNote }) => isNote === true);
  const names = [...pod.pod.accounts.tableAt('public').keys()];
  for (const name of names) fail(name, '192.0.2.7');
  expect(areNotes()).toEqual([true, true, true]);
  fail(names[0], '192.0.2.8');
  expect(areNotes()).toEqual([false, false, false, false]);
  logIn(OFFICE, 6000);
  expect(areNotes()).toEqual([true, true, true, true]);
});
