import { describe, expect, test } from '@jest/globals';
import { buildResponse, H, uriOf } from '../../../../../src/sip/index.ts';
import { requestText } from '../../test-pod.ts';
import { FROM_REGISTRAR, newPhonePod, PHONE, REGISTRAR, type PhonePod } from './phone-pod.ts';

const [ONE, TWO] = ['sip:alice@192.168.1.5;line=1', 'sip:alice@192.168.1.5:5062;line=2'];
const INSTANCE = ';+sip.instance="<urn:uuid:ab>"';

function relayed(pod: PhonePod): string[] {
  return pod.lastTo(REGISTRAR, 'REGISTER').list(H.Contact);
}

/** The registrar accepts the last REGISTER, and lists its Contacts after `others`. Returns the Contacts that the phone sees. */
function accept(pod: PhonePod, others: string[] = []): string[] {
  const kept = relayed(pod).filter((each) => !each.endsWith('expires=0'));
  const headers = [...others, ...kept.map((each) => `${each};expires=3600`)].map(
    (each) => [H.Contact, each] as const,
  );
  pod.receive(buildResponse(pod.lastTo(REGISTRAR, 'REGISTER'), 200, { headers, toTag: 'r' }), FROM_REGISTRAR);
  return pod.sentTo(PHONE.address, 'SIP/2.0 200').at(-1)?.list(H.Contact) ?? [];
}

function register(pod: PhonePod, contact: string, others: string[] = []): string[] {
  pod.register(PHONE, { contact });
  return accept(pod, others);
}

function contactsOf(pod: PhonePod): string[] {
  return pod.bindings().map(({ contact }) => contact);
}

describe.each(['Path', 'Contact'])('with registrations.header %s', (header) => {
  test('each Contact gets a binding, and its short lifetime in the response', () => {
    const pod = newPhonePod({ header, expires: '30s' });
    expect(register(pod, `<${ONE}>, <${TWO}>;q=0.5`)).toEqual([
      `<${ONE}>;expires=30`,
      `<${TWO}>;q=0.5;expires=30`,
    ]);
    expect(contactsOf(pod)).toEqual([ONE, TWO]);
  });

  test.each([`<${TWO}>, <${ONE}>;expires=0`, `<${ONE}>;expires=0, <${TWO}>`])(
    '"%s" replaces a Contact here and at the registrar',
    (contact) => {
      const pod = newPhonePod({ header });
      register(pod, `<${ONE}>`);
      const [former] = relayed(pod);
      register(pod, contact);
      expect(relayed(pod)).toContain(`${former};expires=0`);
      expect(contactsOf(pod)).toEqual([TWO]);
    },
  );

  test('an instance that replaces its Contact stays registered', () => {
    const pod = newPhonePod({ header });
    const [former, current] = ['<sip:alice@192.168.1.5>', '<sip:alice@198.51.100.7>'];
    register(pod, former + INSTANCE);
    const shown = register(pod, `${current}${INSTANCE}, ${former}${INSTANCE};expires=0`);
    expect(shown).toEqual([`${current}${INSTANCE};expires=3600`]);
    expect(relayed(pod)).toHaveLength(header === 'Path' ? 2 : 1);
    expect(contactsOf(pod)).toEqual([uriOf(current)]);
  });

  test('Expires: 0 removes only the Contacts without a lifetime of their own', () => {
    const pod = newPhonePod({ header, expires: '30s' });
    pod.register(PHONE, { contact: `<${ONE}>;expires=60, <${TWO}>`, expires: 0 });
    expect(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Expires)).toBe('0');
    expect(relayed(pod)).toEqual([expect.stringMatching(/;expires=3600$/), `<${TWO}>`]);
  });

  test.each([
    ['<sip:alice@phone.example;a=1;transport=udp>', '<sip:%61lice@PHONE.example;transport=UDP;a=1>'],
    [`<${ONE}>${INSTANCE};reg-id=1`, `<${TWO}>;reg-id=1${INSTANCE.replace('ab', 'AB')}`],
  ])('%s is removed as %s', (registered, removed) => {
    const pod = newPhonePod({ header });
    register(pod, registered);
    register(pod, `${removed};expires=0`);
    expect(pod.bindings()).toEqual([]);
  });

  test('a query shows each Contact as its phone has registered it', () => {
    const pod = newPhonePod({ header });
    register(pod, `<${ONE}>, <${TWO}>`);
    expect(register(pod, '', relayed(pod))).toEqual([`<${ONE}>`, `<${TWO}>`]);
  });
});

test('a Path leads to the phone for as long as one Contact of its REGISTER is left', () => {
  const pod = newPhonePod();
  register(pod, `<${ONE}>, <${TWO}>`);
  const path = uriOf(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Path) ?? '');
  register(pod, `<${ONE}>;expires=0`, [`<${TWO}>`]);
  pod.call(path, 'MESSAGE');
  expect(pod.sentTo(PHONE.address, 'MESSAGE ')).toHaveLength(1);
  register(pod, `<${TWO}>;expires=0`);
  pod.call(path);
  expect(pod.finals()).toEqual([480]);
});

test('an instance stays registered if it removes a former Contact, and the registrar keeps the current one', () => {
  const pod = newPhonePod();
  register(pod, `<${TWO}>${INSTANCE}`);
  register(pod, `<${ONE}>${INSTANCE};expires=0`, relayed(pod));
  expect(contactsOf(pod)).toEqual([TWO]);
});

test('each Contact that names the pod keeps its own parameters, and leads to its phone', () => {
  const pod = newPhonePod({ header: 'Contact' });
  register(pod, `<${ONE};transport=udp;ob>, <${TWO}>`);
  expect(relayed(pod).map((each) => each.replace(/rh=\w+/, 'rh'))).toEqual([
    '<sip:alice@10.0.0.1:5060;line=1;user=ip;rh>',
    '<sip:alice@10.0.0.1:5060;line=2;user=ip;rh>',
  ]);
  pod.receive(requestText('INVITE', uriOf(relayed(pod)[1] ?? '')), FROM_REGISTRAR);
  expect(pod.lastTo(PHONE.address, 'INVITE').requestUri).toBe(TWO);
});

test.each([
  ['* beside another Contact', `<${ONE}>, *`],
  ['a second Contact that is too long', `<${ONE}>, <sip:${'a'.repeat(1_000)}@b>`],
  ['51 Contacts', Array.from({ length: 51 }, (_, at) => `<sip:${String(at)}@b>`).join()],
])('a REGISTER with %s gets 400', (_what, contact) => {
  const pod = newPhonePod();
  pod.register(PHONE, { contact, expires: 0 });
  expect(pod.finalStatuses).toEqual(['400']);
});
