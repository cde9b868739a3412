import { describe, expect, test } from '@jest/globals';
import { GRACE_MS } from '../../../../../src/proxy/routing/location/binding.ts';
import { H, uriOf } from '../../../../../src/sip/index.ts';
import { CONTACT, newPhonePod, PHONE, REGISTRAR, type PhonePod } from './phone-pod.ts';

const URI = `${CONTACT};rinstance=ab;transport=UDP`;
const FLOW = ';+sip.instance="<urn:uuid:ab>";reg-id=1';

/** The Contacts that a phone is shown, and for how many seconds the pod keeps its binding. */
function outcome(contact: string, listed: string): { shown: string[]; seconds: number } {
  const pod = newPhonePod({ expires: '30s', registrarExpires: '1h' });
  pod.register(PHONE, { contact });
  pod.registrarAnswers(200, listed);
  const untilMs = pod.bindings()[0]?.untilMs ?? NaN;
  return { shown: shownBy(pod), seconds: (untilMs - GRACE_MS - pod.runtime.wallMs()) / 1000 };
}

function shownBy(pod: PhonePod): string[] {
  return pod.sentTo(PHONE.address, 'SIP/2.0 200')[0]?.list(H.Contact) ?? [];
}

describe('a phone is told the short lifetime of its binding', () => {
  test('if the registrar lists an equivalent URI', () => {
    const listed = `<${CONTACT};transport=udp;rinstance=ab;x=1>`;
    const shown = [`${listed};expires=30`];
    expect(outcome(`<${URI}>`, `${listed};expires=3599`)).toEqual({ shown, seconds: 30 });
  });

  test('with its own URI if the registrar leaves out a default', () => {
    const shown = [`<${URI}>;expires=30`];
    expect(outcome(`<${URI}>`, `<${CONTACT}>;expires=3599`)).toEqual({ shown, seconds: 30 });
  });

  test('in the Contact with its instance and flow, whatever the URIs are', () => {
    const others = [
      `<${URI}>;+sip.instance="<urn:uuid:cd>";reg-id=1;expires=900`,
      `<${URI}>;+sip.instance="<urn:uuid:ab>";reg-id=2;expires=900`,
    ];
    const own = `<sip:alice@198.51.100.7:40000>${FLOW};expires=3599`;
    // A phone may take any Contact with its address for its own.
    const shown = [...others.map((each) => each.replace('900', '30')), `<${URI}>${FLOW};expires=30`];
    expect(outcome(`<${URI}>${FLOW}`, [...others, own].join(', '))).toEqual({ shown, seconds: 30 });
  });

  test('in its current Contact if the registrar still lists a former one', () => {
    const former = `<${CONTACT};rinstance=00;transport=UDP>${FLOW};expires=900`;
    const own = `<${CONTACT};transport=UDP;rinstance=ab>${FLOW}`;
    const { shown } = outcome(`<${URI}>${FLOW}`, `${former}, ${own};expires=3599`);
    expect(shown).toEqual([former.replace('900', '30'), `${own};expires=30`]);
  });
});

test.each([
  ['<sip:alice@192.0.2.8>;expires=90, <sip:alice@198.51.100.7>;expires=3599', 3599],
  ['<sip:alice@192.0.2.8>;expires=90', 600],
  ['', 600],
])('a binding lasts as long as the phone may think if the registrar lists only "%s"', (listed, seconds) => {
  expect(outcome(`<${URI}>`, listed).seconds).toBe(seconds);
});

test('the URI of a Contact is replaced, and not a display name that repeats it', () => {
  const pod = newPhonePod({ header: 'Contact' });
  pod.register(PHONE, { contact: `"<${CONTACT}>" <${CONTACT}>` });
  const relayed = pod.lastTo(REGISTRAR, 'REGISTER').get(H.Contact) ?? '';
  expect(relayed).toBe(`"<${CONTACT}>" <${uriOf(relayed)}>`);
  expect(uriOf(relayed)).toMatch(/^sip:alice@10\.0\.0\.1:5060;user=ip;rh=/);
  pod.registrarAnswers(200);
  expect(shownBy(pod)).toEqual([`"<${CONTACT}>" <${CONTACT}>;expires=60`]);
});
