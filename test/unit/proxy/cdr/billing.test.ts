import { expect, test } from '@jest/globals';
import { readTable } from '../../../../src/numbers/read-table.ts';
import { storedCdr } from '../../../../src/proxy/cdr/stored-cdr.ts';
import { withTables } from '../../../../src/proxy/routing/numbers/numbered-routing.ts';
import { H } from '../../../../src/sip/index.ts';
import { AGENTS, AskingPod, HOOK, PBX, SIGNER } from '../b2bua/hooks/asking-pod.ts';
import { proxyConfig } from '../fakes.ts';

function configure(pod: AskingPod, settings: object): void {
  pod.pod.live.replace({ ...pod.pod.live.current, ...settings });
  pod.clock.advance(100);
}

async function withTable(routes: object[], csv: string, order?: 'Rate'): Promise<AskingPod> {
  const pod = new AskingPod({});
  const { table } = await readTable([{ name: 'rates.csv', bytes: Buffer.from(csv) }], order);
  const targets = pod.config.targets.map(({ name }) => ({ name, addresses: [PBX] }));
  const config = proxyConfig({
    targets,
    routes: routes.map((each) => ({ from: 'public', via: 'trunk', ...each })),
  });
  configure(pod, { routes: withTables(config.routes, () => table) });
  return pod;
}

function dial(pod: AskingPod, user: string): void {
  pod.call([], (text) => text.replace('sip:030123@', `sip:${user}@`));
}

test('a CDR lists each address that was tried, and the row of the target that had the call last', async () => {
  const csv = 'prefix,target,rate\n49,pbx,0.02\n4930,signer,0.01\n';
  const pod = await withTable([{ numbers: { file: 'rates.csv', order: 'Rate' } }], csv, 'Rate');
  dial(pod, '+4930123456');
  pod.clock.advance(200);
  pod.respond(SIGNER, 503);
  pod.clock.advance(300);
  pod.respond(PBX, 486);
  const [cdr] = pod.cdrs;
  expect(cdr).toMatchObject({ target: 'pbx', row: 'rates.csv:2', prefix: '49*', rate: '0.02' });
  expect(cdr.attempts).toEqual([
    {
      target: 'signer',
      address: `${SIGNER}:5060`,
      status: 503,
      cause: 0,
      outcome: 'rejected',
      start: cdr.start,
      durationMs: 200,
    },
    {
      target: 'pbx',
      address: `${PBX}:5060`,
      status: 486,
      cause: 0,
      outcome: 'rejected',
      start: new Date(Date.parse(cdr.start) + 200).toISOString(),
      durationMs: 300,
    },
  ]);
  expect(storedCdr(JSON.stringify(cdr))).toEqual(cdr);
});

test('a silent address and a cancelled attempt are listed', () => {
  const pod = new AskingPod({ overflow: ['signer'], timeouts: { ringing: '2s' } });
  pod.call();
  pod.clock.advance(2_500);
  pod.cancel();
  expect(pod.cdrs[0].attempts.map(({ outcome, status }) => `${outcome} ${status}`)).toEqual([
    'timeout 408',
    'cancelled 487',
  ]);
});

test('the list is bounded, and ends with the last attempt', () => {
  const addresses = Array.from({ length: 30 }, (_, host) => `10.0.1.${host}`);
  const pod = new AskingPod({}, { pbx: { addresses } });
  pod.call();
  for (const address of addresses) pod.respond(address, 503);
  const { attempts } = pod.cdrs[0];
  expect([attempts.length <= 16, attempts.at(-1)?.address]).toEqual([true, '10.0.1.29:5060']);
});

test('a fraud list blocks a number that a rewrite has made', async () => {
  const rewrite = { requestUri: { prefixes: [{ strip: '9', add: '+' }] } };
  const pod = await withTable(
    [{ numbers: { file: 'fraud.csv', international: true } }, { to: 'pbx', rewrite }],
    'prefix,reject\n882,603\n',
  );
  for (const user of ['+8821234567', '98821234567', '94930123456']) dial(pod, user);
  expect(pod.cdrs.map(({ rule, status }) => `${status} ${rule}`)).toEqual([
    '603 route_reject',
    '603 route_reject',
  ]);
  expect(pod.sentTo(PBX, 'INVITE')).toHaveLength(1);
});

test.each([{ targets: ['signer'] }, { reject: { status: 402 } }])(
  'a CDR keeps headers and the fields of a hook that answers %j',
  (answer) => {
    const pod = new AskingPod({ hook: HOOK });
    configure(pod, { cdr: { headers: ['P-Charge-Info', 'Authorization', 'X-Missing'] } });
    pod.call(['p-charge-info: <sip:4711@pbx>', 'Authorization: Digest username="a", response="0123abcd"']);
    pod.posted[0].answer({ ...answer, fields: { customer: 'Müller\n"1"', credit: 1.5, answer: '' } });
    if (pod.inviteAt(SIGNER)) pod.respond(SIGNER, 486);
    const [{ fields, headers }] = pod.cdrs;
    expect(fields).toEqual({ customer: 'Müller\n"1"', credit: '1.5' });
    expect(headers).toEqual({
      'P-Charge-Info': '<sip:4711@pbx>',
      Authorization: expect.not.stringContaining('0123abcd'),
    });
  },
);

test.each([
  ['its route', '20s', {}, 20_000],
  ['its hook', '20s', { maxDuration: 5 }, 5_000],
])('a call ends after the maxDuration of %s', async (_name, maxDuration, answer, afterMs) => {
  const pod = new AskingPod({ hook: HOOK, maxDuration });
  await pod.pod.start();
  pod.clock.advance(100);
  pod.call();
  pod.posted[0].answer(answer);
  pod.respond(PBX, 200, [H.Contact, `<sip:${PBX}>`]);
  pod.clock.advance(afterMs - 100);
  expect(pod.sentTo(PBX, 'BYE')).toEqual([]);
  pod.clock.advance(1_200);
  expect(pod.sentTo(PBX, 'BYE')).toHaveLength(1);
});

test.each([
  ['{caller} to {called}', [], 'a to 030123'],
  ['<sip:{caller}@x>', ['P-Asserted-Identity: <tel:+4930999999>'], '<sip:+4930999999@x>'],
  ['{header:X-In}', ['X-In: "A" <sip:a@b>;x=1'], '"A" <sip:a@b>;x=1'],
  ['"{header:X-In}" <sip:{header:X-In}@x>', ['X-In: a">;b'], '"a\\">;b" <sip:a%22%3E%3Bb@x>'],
  ['{header:X-In}', ['X-In: one\r\n Via: two {caller}'], 'one Via: two (caller)'],
  ['{"other": 1}', [], '{"other": 1}'],
  ['{account}', ['X-Out: forged'], undefined],
  ['{caller}', ['Privacy: id'], undefined],
  ['{header:X-In}', ['Privacy: id', 'P-Asserted-Identity: <tel:+4930999999>', 'X-In: 030 999999'], undefined],
  ['{header:X-In}', ['Privacy: id', 'X-In: tenant'], 'tenant'],
  ['{header:Diversion}', ['Diversion: <sip:1@x>;privacy=full'], undefined],
])('setHeaders makes of %s with %j: %s', (value, lines, sent) => {
  const pod = new AskingPod({ rewrite: { setHeaders: [{ name: 'X-Out', value }] } });
  pod.call(lines);
  expect(pod.inviteAt(PBX)?.named('X-Out')).toBe(sent);
});

test.each([
  [{ prefixes: [{ add: '123#' }] }, '030123', '123%23030123'],
  [{ prefixes: [{ strip: '#31#' }] }, '%2331%23030123', '030123'],
  [{ user: '7#1' }, '030123', '7%231'],
])('%j writes # as an escape, also from a hook', (requestUri, dialled, sent) => {
  const pod = new AskingPod({ hook: HOOK });
  dial(pod, dialled);
  pod.posted[0].answer({ rewrite: { requestUri }, targets: ['agents'] });
  expect(pod.inviteAt(AGENTS[0])?.requestUri).toBe(`sip:${sent}@${AGENTS[0]}:5060`);
});

test('the domain of identities holds for Referred-By', () => {
  const pod = new AskingPod({ rewrite: { identities: { domain: 'out.example' } } });
  pod.call(['Referred-By: <sip:7@10.0.0.5>']);
  expect(pod.inviteAt(PBX)?.get(H.ReferredBy)).toBe('<sip:7@out.example>');
});
