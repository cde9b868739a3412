import { describe, expect, test } from '@jest/globals';
import { parseUri, H, type HeaderLine } from '../../../../../src/sip/index.ts';
import { serversNamedBy } from '../../../../../src/proxy/routing/redirect-contacts.ts';
import { METHODS, RoutedPod } from '../../routed-pod.ts';

const [CARRIER, ONE, TWO, SPARE] = ['10.0.0.9', '10.0.0.21', '10.0.0.22', '10.0.0.30'] as const;
const FIRST_ATTEMPT = `${CARRIER} sip:100@${CARRIER}:5060`;

function newPod({ carrier = {}, gateways = {}, route = {} } = {}): RoutedPod {
  const targets = [
    { name: 'carrier', addresses: [CARRIER, '10.0.0.10'], redirects: { to: ['gateways'] }, ...carrier },
    { name: 'gateways', addresses: [ONE, TWO], ...gateways },
    { name: 'spare', addresses: [SPARE] },
  ];
  return new RoutedPod(targets, route);
}

function contact(value: string): HeaderLine {
  return [H.Contact, value];
}

describe.each(METHODS)('a redirect of %s', (method) => {
  test('is followed to the allowed Contacts by their q, with a higher CSeq', () => {
    const pod = newPod();
    pod.begin(method);
    const { cseq } = pod.last;
    const best = `<sip:9@${SPARE}>, <sip:9@${ONE}:5070>, <tel:9>, <sip:2@${TWO};user=phone?Subject=x>;q=0.9`;
    pod.reply(302, contact(`<sip:1@${ONE}>;q=0.5`), contact(best));
    expect(pod.last.cseq).toBe(cseq + 1);
    pod.reply(404);
    pod.reply(200);
    expect(pod.attempts).toEqual([FIRST_ATTEMPT, `${TWO} sip:2@${TWO};user=phone`, `${ONE} sip:1@${ONE}`]);
    expect(pod.finals).toMatchObject([{ status: 200, cseq: 1 }]);
  });

  test.each([
    [302, SPARE],
    [305, ONE],
    [380, ONE],
  ])('reaches the sender if it is a %i to %s', (status, address) => {
    const pod = newPod();
    pod.begin(method);
    pod.reply(status, contact(`<sip:1@${address}>`));
    expect(pod.attempts).toEqual([FIRST_ATTEMPT]);
    expect(pod.finals.map((each) => [each.status, each.contact?.uri])).toEqual([
      [status, `sip:1@${address}`],
    ]);
  });

  test('ends with 482 if it leads to a Contact again', async () => {
    const pod = newPod();
    pod.begin(method);
    for (const uri of [`sip:a@${ONE}`, `sip:b@${TWO}`, `SIP:%61@${ONE}`]) pod.reply(302, contact(`<${uri}>`));
    expect(pod.attempts).toHaveLength(3);
    expect(pod.statuses).toEqual([482]);
    expect(await pod.metric('rehome_redirects_total{target="gateways",result="loop"}')).toBe(1);
  });
});

describe('a redirected call', () => {
  test('tries 16 Contacts at most', () => {
    const pod = newPod();
    pod.begin('INVITE');
    for (let user = 0; user < 17; user++) pod.reply(302, contact(`<sip:${String(user)}@${ONE}>`));
    expect(pod.attempts).toHaveLength(17);
    expect(pod.statuses).toEqual([482]);
  });

  test('has the rules of its new target, and is counted and recorded there', () => {
    const prefix = (add: string): object => ({ prefixes: [{ add }] });
    const pod = newPod({
      route: { rewrite: { requestUri: prefix('0'), from: { user: 'office' } } },
      carrier: { rewrite: { setHeaders: [{ name: 'Subject', value: 'carrier' }] } },
      gateways: { rewrite: { requestUri: prefix('9'), from: { domain: 'gateways' } } },
    });
    pod.begin('INVITE');
    pod.reply(302, contact(`<sip:0100@${ONE}>`));
    expect(pod.last).toMatchObject({ requestUri: `sip:90100@${ONE}`, from: '<sip:office@gateways>;tag=1' });
    expect(pod.last.text).not.toContain('Subject');
    expect(['carrier', 'gateways'].map((name) => pod.pod.calls.countOf(name))).toEqual([0, 1]);
    pod.reply(486);
    expect(pod.cdrs).toMatchObject([{ target: 'gateways', destination: `${ONE}:5060`, status: 486 }]);
  });

  test('may go to the same target again, where it has been counted', () => {
    const pod = newPod({ carrier: { redirects: { to: ['carrier'] }, maxCalls: 1 } });
    pod.begin('INVITE');
    pod.reply(302, contact(`<sip:200@${CARRIER}>`));
    expect(pod.attempts).toEqual([FIRST_ATTEMPT, `${CARRIER} sip:200@${CARRIER}`]);
  });

  test('gets 503 if the new target is full', () => {
    const pod = newPod({ gateways: { maxCalls: 1 } });
    pod.addCall({ target: 'gateways' });
    pod.begin('INVITE');
    pod.reply(302, contact(`<sip:1@${ONE}>`));
    expect(pod.attempts).toEqual([FIRST_ATTEMPT]);
    expect(pod.statuses).toEqual([503]);
  });

  test('goes on to the next Contact after silence, and then to overflow, even if it rang before the redirect', () => {
    const pod = newPod({ route: { overflow: ['spare'] } });
    pod.begin('INVITE');
    pod.reply(180);
    pod.reply(302, contact(`<sip:1@${ONE}>, <sip:2@${TWO}>`));
    pod.clock.advance(4_100);
    pod.reply(503);
    pod.reply(200, contact(`<sip:${SPARE}>`));
    expect(pod.attempts.map((each) => each.split(' ')[0])).toEqual([CARRIER, ONE, TWO, SPARE]);
    expect(pod.statuses).toEqual([200]);
  });

  test.each([[[603]], [[180, 480]]])('tries no further Contact after %j', (statuses) => {
    const pod = newPod();
    pod.begin('INVITE');
    pod.reply(302, contact(`<sip:1@${ONE}>, <sip:2@${TWO}>`));
    for (const status of statuses) pod.reply(status);
    expect(pod.attempts).toHaveLength(2);
    expect(pod.statuses).toEqual(statuses.slice(-1));
  });

  test('ends if its CANCEL crosses the redirect', () => {
    const pod = newPod();
    pod.begin('INVITE');
    pod.reply(100);
    pod.cancel();
    pod.reply(302, contact(`<sip:1@${ONE}>`));
    expect(pod.attempts).toEqual([FIRST_ATTEMPT]);
    expect(pod.statuses).toEqual([487]);
  });

  test('is cancelled at its new target', () => {
    const pod = newPod();
    pod.begin('INVITE');
    pod.reply(302, contact(`<sip:1@${ONE}>, <sip:2@${TWO}>`));
    pod.cancel();
    pod.reply(100);
    pod.reply(487);
    expect(pod.sentTo(ONE, 'CANCEL')).toHaveLength(1);
    expect(pod.attempts).toHaveLength(2);
    expect(pod.statuses).toEqual([487]);
  });
});

test.each([
  ['sip:a@192.0.2.1', [0]],
  ['sip:a@192.0.2.1:5080', [1]],
  ['sip:a@192.0.2.1;transport=tcp', [1]],
  ['sip:a@192.0.2.1:5090', []],
  ['sips:a@192.0.2.1', []],
  ['sip:a@192.0.2.1;transport=tls', []],
  ['sip:a@192.0.2.1;maddr=192.0.2.99', []],
  ['sip:a@other.example;maddr=192.0.2.1', [0]],
  ['sip:a@GW.example', [2, 3]],
  ['sips:a@[2001:DB8:0::1]', [3]],
])('the Contact %s names the servers %j', (uri, expected) => {
  const servers = [
    { address: '192.0.2.1', port: 5060, transport: 'UDP' },
    { address: '192.0.2.1', port: 5080, transport: 'TCP' },
    { address: '192.0.2.2', port: 5061, transport: 'TLS', serverName: 'gw.example' },
    { address: '2001:db8::1', port: 5071, transport: 'TLS', serverName: 'gw.example' },
  ] as const;
  const parsed = parseUri(uri);
  expect(parsed && serversNamedBy(parsed, servers)).toEqual(expected.map((index) => servers[index]));
});
