import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { encodeBinding } from '../../../../../src/proxy/routing/location/binding.ts';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { EPOCH, SHARD, takenOver } from '../../fakes.ts';
import {
  FROM_REGISTRAR,
  newPhonePod,
  PHONE,
  REGISTRAR,
  type PhonePod,
  type Registration,
} from './phone-pod.ts';

const INSTANCE = '<sip:a@192.168.1.5>;+sip.instance="<urn:uuid:1>"';

let pod: PhonePod;

beforeEach(() => {
  pod = newPhonePod();
});

function contactOf(phone: number): string {
  return `<sip:alice@192.168.1.5:${20_000 + phone}>`;
}

/** Returns the status that the phone gets. The registrar lists `listed`, or else the Contact of the request. */
function register(registration: Registration, listed?: string): number | undefined {
  pod.clock.advance(20);
  pod.sent.length = 0;
  pod.register(PHONE, registration);
  if (pod.sentTo(REGISTRAR, 'REGISTER').length > 0) pod.registrarAnswers(200, listed);
  return pod.sentTo(PHONE.address, 'SIP/2.0 ').at(-1)?.status;
}

function phones(count: number): Registration[] {
  return Array.from({ length: count }, (_, phone) => ({ callId: `c${phone}`, contact: contactOf(phone) }));
}

describe('a phone that comes back with a new Contact', () => {
  test('replaces its former binding, unless the registrar lists both', () => {
    for (let port = 0; port < 60; port++) expect(register({ contact: contactOf(port) })).toBe(200);
    expect(pod.bindings()).toHaveLength(1);
    register({ contact: contactOf(60) }, `${contactOf(59)}, ${contactOf(60)}`);
    expect(pod.bindings()).toHaveLength(2);
  });

  test('and a new Call-ID is never locked out by bindings that the registrar does not list', () => {
    for (const phone of phones(60)) expect(register(phone)).toBe(200);
    expect(pod.bindings().map(({ callId }) => callId)).toEqual(
      phones(60)
        .slice(11)
        .map(({ callId }) => callId),
    );
  });

  test('is never locked out by a registrar that lists all its former Contacts', () => {
    const all = phones(60).map(({ contact }) => contact);
    for (const contact of all) expect(register({ contact }, all.join())).toBe(200);
    expect(pod.bindings()).toHaveLength(50);
  });
});

test('an account whose 50 phones are all listed gets 503 for another one, and may remove them', async () => {
  const all = phones(51);
  const listed = all.map(({ contact }) => contact).join();
  expect(all.map((phone) => register(phone, listed)).slice(-2)).toEqual([200, 503]);
  expect(await pod.metric('rehome_drops_total{reason="phone_limit"}')).toBe(1);
  expect(register({ callId: 'new', contact: '*', expires: 0 }, '')).toBe(200);
  expect(pod.pod.registrations.bytes).toBe(0);
});

describe('a pod whose registrations fill their memory', () => {
  const other = (name: string): Registration => ({ account: `${name}@example.com`, callId: name });

  /** Lowers the share to what is taken now, and `bytes` more. */
  function leave(bytes: number): void {
    const { memory } = pod.pod;
    const shares = { ...memory.shares, registrations: pod.pod.registrations.bytes + bytes };
    Object.assign(memory, { shares });
  }

  test('refuses new phones at once, and logs their source', async () => {
    const warn = jest.spyOn(pod.runtime.log, 'warn');
    leave(0);
    expect([register(other('a')), register(other('b'))]).toEqual([503, 503]);
    expect(pod.sentTo(REGISTRAR)).toEqual([]);
    expect(await pod.metric('rehome_drops_total{reason="registration_limit"}')).toBe(2);
    expect(warn.mock.calls).toMatchObject([['limit reached', { source: PHONE.address }]]);
  });

  test('passes on refreshes, new Contacts of known phones, queries and removals', () => {
    register({});
    leave(0);
    const queries = [
      { ...other('a'), contact: '' },
      { ...other('b'), expires: 0 },
    ];
    for (const each of [{}, { contact: contactOf(1) }, ...queries]) expect(register(each)).toBe(200);
  });

  test('does not let a known phone grow far beyond it', () => {
    register({ contact: INSTANCE });
    leave(-1_000);
    expect(register({ contact: INSTANCE, callId: 'x'.repeat(800) })).toBe(503);
    expect(register({ contact: INSTANCE })).toBe(200);
  });

  test('refuses what was still at the registrar when it filled up', () => {
    leave(1);
    for (const name of ['a', 'b', 'c']) pod.register(PHONE, other(name));
    for (const request of pod.sentTo(REGISTRAR, 'REGISTER'))
      pod.receive(buildResponse(request, 200, { toTag: 'r' }), FROM_REGISTRAR);
    expect(pod.finalStatuses).toEqual(['200', '503', '503']);
    expect(pod.pod.registrations.size).toBe(1);
  });
});

describe('accounts (RFC 3261 §19.1.4)', () => {
  const pathOf = (account: string): string => pod.registered(PHONE, { account, contact: INSTANCE });

  test('differ in the case of the user, but not in that of the host or in escapes', () => {
    const path = pathOf('alice@example.com');
    expect(pathOf('ALICE@example.com')).not.toBe(path);
    expect(pathOf('%61lice@EXAMPLE.com')).toBe(path);
    pod.register(PHONE, { account: 'ALICE@example.com', contact: '*', expires: 0 });
    pod.registrarAnswers(200, '');
    expect(pod.bindings()).toMatchObject([{ account: 'alice@example.com' }]);
  });

  test('keep the token of a binding whose release did not store the case', () => {
    const path = pathOf('Alice@example.com');
    const binding = { ...pod.bindings()[0], account: '', version: 2 };
    const copy = { shard: SHARD, id: `phone:${binding.id}`, epoch: EPOCH, version: 2 };
    pod.events.dispatch(takenOver([{ ...copy, bytes: encodeBinding(binding) }]));
    expect(pod.bindings()).toMatchObject([{ account: '' }]);
    expect(pathOf('Alice@example.com')).toBe(path);
  });
});
