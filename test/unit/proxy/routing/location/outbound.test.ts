import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { buildResponse, H, type HeaderLine } from '../../../../../src/sip/index.ts';
import { CONTACT, FROM_REGISTRAR, newPhonePod, PHONE, REGISTRAR, type PhonePod } from './phone-pod.ts';

const contact = `<${CONTACT}>;reg-id=1;+sip.instance="<urn:uuid:1>"`;
const OVER_TCP: Flow = { ...PHONE, transport: 'TCP' };
const PROXIED = 'Via: SIP/2.0/UDP 192.168.1.6;branch=z9hG4bKphone\r\n';
const SUPPORTED = 'Supported: outbound\r\n';

let pod: PhonePod;

beforeEach(() => {
  pod = newPhonePod({ expires: '30s' });
});

describe('a request for one flow of a phone gets 430 (RFC 5626 §5.3.1)', () => {
  test.each(['INVITE', 'MESSAGE'])('at once if the connection has ended (%s)', (method) => {
    pod.call(pod.registered(OVER_TCP, { contact }), method);
    expect(pod.lines.at(-1)).toBe('SIP/2.0 430 Flow Failed');
  });

  test('if the binding has ended', () => {
    const path = pod.registered(PHONE, { contact });
    pod.clock.advance(70_000);
    pod.call(path);
    expect(pod.finals()).toEqual([430]);
  });

  test('if the phone has not answered another pod a second after its own has died', () => {
    pod.call(pod.registered({ ...PHONE, via: 'b' }, { contact }));
    pod.clock.advance(900);
    expect(pod.finals()).toEqual([]);
    pod.clock.advance(300);
    expect(pod.finals()).toEqual([430]);
  });

  test('and the registrar, which forgets that flow, gets the next refresh', () => {
    pod.call(pod.registered(OVER_TCP, { contact }));
    pod.register(OVER_TCP, { contact });
    expect(pod.sentTo(REGISTRAR, 'REGISTER')).toHaveLength(2);
  });
});

test.each([
  ['a reg-id without an instance', `<${CONTACT}>;reg-id=1`, '', false],
  ['an instance without a reg-id', `<${CONTACT}>;+sip.instance="<urn:uuid:1>"`, '', false],
  ['a flow in its second Contact', `<sip:alice@192.168.1.9>;expires=0, ${contact}`, '', true],
  ['a flow to another proxy', contact, `${PROXIED}${SUPPORTED}Path: <sip:edge.example;lr;ob>\r\n`, false],
  ['a flow that needs no support', contact, PROXIED, false],
])('the Path of a REGISTER with %s has ob only for a flow to the pod', (_what, value, headers, hasOb) => {
  expect(pod.registered(PHONE, { contact: value, headers }).endsWith(';ob')).toBe(hasOb);
});

test.each(['', 'Path: <sip:edge.example;lr>\r\n'])(
  'a REGISTER for a flow gets 439 if it has passed a proxy that keeps no flows (%s)',
  (path) => {
    pod.register(PHONE, { contact, headers: PROXIED + SUPPORTED + path });
    expect(pod.lines).toEqual(['SIP/2.0 439 First Hop Lacks Outbound Support']);
  },
);

test.each<[Flow, string, string, string | undefined]>([
  [PHONE, 'outbound', '', '25'],
  [OVER_TCP, 'outbound', '', '120'],
  [PHONE, 'outbound', '90', '25'],
  [OVER_TCP, 'outbound', '90', '90'],
  [PHONE, 'gruu', '', undefined],
])(
  'over %j, a 2xx that requires %s and has the Flow-Timer "%s" leaves with %s',
  (flow, tag, given, shown) => {
    pod.register(flow, { contact, headers: SUPPORTED });
    const headers: HeaderLine[] = [[H.Require, tag]];
    if (given !== '') headers.push(['Flow-Timer', given]);
    pod.receive(
      buildResponse(pod.lastTo(REGISTRAR, 'REGISTER'), 200, { headers, toTag: 'r' }),
      FROM_REGISTRAR,
    );
    expect(pod.sentTo(PHONE.address, 'SIP/2.0 200')[0]?.named('Flow-Timer')).toBe(shown);
  },
);
