import { describe, expect, test } from '@jest/globals';
import type { RouteConfig } from '../../../../../src/schema/config/proxy-config.ts';
import { H } from '../../../../../src/sip/index.ts';
import { copyOfRecord, proxyConfig, takenOver } from '../../fakes.ts';
import { BOB, CALLER, requestText, TestPod } from '../../test-pod.ts';

const TO_PBX: RouteConfig = { from: 'public', to: 'pbx', via: 'trunk' };

function podWith(route: Partial<RouteConfig>): TestPod {
  return new TestPod(
    proxyConfig({ routes: [{ from: 'public', ...route }, ...(route.match ? [TO_PBX] : [])] }),
  );
}

describe('a route with reject', () => {
  const route = { match: { requestUri: '0900*' }, reject: { status: 403, reason: 'Gesperrt für Sie' } };

  test('answers with its status and phrase, which the CDR and a metric show', async () => {
    const pod = podWith(route);
    pod.receive(requestText('INVITE', 'sip:09001@b'));
    expect(pod.sent.map(({ text }) => Buffer.from(text, 'latin1').toString().split('\r\n')[0])).toEqual([
      'SIP/2.0 403 Gesperrt für Sie',
    ]);
    expect(pod.cdrs).toMatchObject([
      {
        statusLine: '403 Gesperrt für Sie',
        cause: 'refused',
        rule: 'route_reject',
        chosenBy: 'routes[0] (from public, requestUri 0900*)',
      },
    ]);
    expect(await pod.metric('rehome_route_answers_total{status="403"}')).toBe(1);
  });

  test.each(['MESSAGE', 'NOTIFY', 'OPTIONS', 'PUBLISH', 'REFER', 'REGISTER', 'SUBSCRIBE'] as const)(
    'answers %s if it names that method',
    (method) => {
      const pod = podWith({ match: { methods: [method] }, reject: { status: 603 } });
      const headers = 'Event: presence\r\nRefer-To: <sip:1@b>\r\nContact:';
      pod.receive(
        requestText(method, method === 'REGISTER' ? 'sip:b' : 'sip:1@b').replace('Contact:', headers),
      );
      expect(pod.sentTo(CALLER.address).map(({ status }) => status)).toEqual([603]);
    },
  );

  test.each(['+49/9001', '+49(0)9001', '%20+499001', '-+499001', '+49-9001%23', '0-900-1', '(0900)1'])(
    'is not passed by the separators in %s',
    (user) => {
      const pod = podWith({ ...route, match: { requestUris: ['+49900*', '0900*'] } });
      pod.receive(requestText('INVITE', `sip:${user}@b`));
      expect(pod.finalStatuses).toEqual(['403']);
    },
  );

  test('takes the dash of an extension as it is', () => {
    const pod = podWith({ ...route, match: { requestUri: '1001' } });
    pod.receive(requestText('INVITE', 'sip:100-1@b'));
    expect(pod.sentTo('10.0.0.9', 'INVITE')).toHaveLength(1);
  });

  test.each([
    ['', [], [`sip:${BOB}`]],
    ['0301@', [], [`sip:0301@${BOB}`]],
    ['09001@', ['403'], []],
  ])(
    'judges a call to "%s" with the token of a call to 0301 only if it has another number',
    (user, statuses, uris) => {
      const pod = podWith(route);
      const { record } = pod.addCall({ requestUri: 'sip:0301@b', rewrites: [], target: 'pbx' });
      record.legs[1].remoteTarget = `sip:${BOB}`;
      pod.receive(requestText('INVITE', `sip:${user}203.0.113.1;rh=${record.id}b`));
      expect(pod.finalStatuses).toEqual(statuses);
      expect(pod.sentTo(BOB, 'INVITE').map(({ requestUri }) => requestUri)).toEqual(uris);
    },
  );

  test('leaves other calls to the next route, which the CDR names after a failover', () => {
    const pod = podWith(route);
    pod.receive(requestText('INVITE', 'sip:0301@b'));
    pod.answer(pod.sentTo('10.0.0.9', 'INVITE')[0], 200);
    const copies = [...pod.pod.calls.values()].map(({ record }) => copyOfRecord(record));
    const next = new TestPod();
    next.events.dispatch(takenOver(copies, { reason: 'dead' }));
    next.clock.advance(100);
    for (const call of next.pod.calls.values()) next.pod.closer.close(call, 'bye');
    expect(next.cdrs).toMatchObject([{ target: 'pbx', chosenBy: 'routes[1] (from public)' }]);
  });
});

describe('a route with redirect', () => {
  function contactsFor(uri: string, route: Partial<RouteConfig>): string[] | undefined {
    const pod = podWith(route);
    pod.receive(requestText('INVITE', uri));
    expect(pod.cdrs).toMatchObject([{ status: 302, rule: 'route_redirect' }]);
    return pod.sentTo(CALLER.address)[0]?.all(H.Contact);
  }

  test('lists its Contacts in order, and gives the dialled user to those without one', () => {
    const contacts = ['sip:a.example:5070;transport=tcp', 'sip:desk@b.example', 'tel:+4989'];
    expect(contactsFor('tel:+49-30', { redirect: { contacts } })).toEqual([
      '<sip:+4930@a.example:5070;transport=tcp>;q=1.0',
      '<sip:desk@b.example>;q=0.9',
      '<tel:+4989>;q=0.8',
    ]);
  });

  test('rewrites the dialled user first', () => {
    const rewrite = {
      requestUri: { prefixes: [{ strip: '0', add: '+49' }] },
      removeHeaders: [],
      setHeaders: [],
    };
    expect(contactsFor('sip:030@b', { redirect: { contacts: ['sip:a.example'] }, rewrite })).toEqual([
      '<sip:+4930@a.example>',
    ]);
  });
});
