import { describe, expect, test } from '@jest/globals';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { factsOf } from '../../../../../src/proxy/calls/dialog-filter.ts';
import { withTables } from '../../../../../src/proxy/routing/numbers/numbered-routing.ts';
import { sharedKeyOf } from '../../../../../src/proxy/routing/balancer/balance-key.ts';
import { previewInvite } from '../../../../../src/proxy/routing/preview.ts';
import { tableOf } from '../../../numbers/tables.ts';
import { AGENTS, AskingPod, HOOK, PBX, SIGNER } from '../../b2bua/hooks/asking-pod.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, callersRequest, message, requestText, TestPod } from '../../test-pod.ts';

const DE = { country: 'DE', areaCode: '30' };
const ROUTE = { from: 'public', via: 'trunk' };
const SPELLINGS: [string, string, string, string[]][] = [
  [
    'DE',
    '30',
    '+49302345678',
    ['0302345678', '2345678', '0049302345678', '(030)234-5678', '+49(0)302345678', '+490302345678'],
  ],
  [
    'US',
    '212',
    '+12125550100',
    ['2125550100', '1-212-555-0100', '555-0100', '01112125550100', '(212)555.0100'],
  ],
  [
    'GB',
    '20',
    '+442079460000',
    ['02079460000', '79460000', '00442079460000', '2079460000;phone-context=+44'],
  ],
  ['IT', '06', '+390669812345', ['0669812345', '06-6981-2345', '00390669812345']],
  ['AU', '2', '+61298765432', ['0298765432', '98765432', '001161298765432']],
];

function invite(uri: string, ...lines: string[]): string {
  return requestText('INVITE', uri)
    .replace('sip:a@b', 'sip:040654321@b')
    .replace('sip:c@d', 'sip:0900123456@d')
    .replace('Call-ID', [...lines, 'Call-ID'].join('\r\n'));
}

function configOf(dialing: object | undefined, routes: object[], target: object = {}, table?) {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources: ['any'], dialing },
    { name: 'trunk', bind: '10.0.0.1' },
  ];
  const targets = [
    { name: 'pbx', addresses: [PBX], ...target },
    { name: 'second', addresses: [SIGNER] },
    { name: 'last', addresses: [AGENTS[0]] },
  ];
  const config = proxyConfig({ listeners, targets, routes: routes.map((each) => ({ ...ROUTE, ...each })) });
  return { ...config, routes: withTables(config.routes, () => table) };
}

function sentWith(rewrite: object, text: string, dialing?: object) {
  return message(previewInvite(text, configOf(DE, [{ to: 'pbx' }], { rewrite, dialing }), CALLER).sent);
}

describe.each(SPELLINGS)('with dialing %s %s', (country, areaCode, e164, spellings) => {
  const all = SPELLINGS.map(([, , number]) => number);
  const uris = [e164, e164.slice(1), ...spellings].flatMap((user) => [
    `sip:${user}@b`,
    `tel:${user}`,
    `sip:${user.replace(/\d/, '%3$&')};npdi@b`,
  ]);

  test('one block rejects each spelling, also before pauses and keys', () => {
    const config = configOf({ country, areaCode }, [
      { match: { requestUris: all.map((each) => `${each}*`) }, reject: { status: 403 } },
      { to: 'pbx' },
    ]);
    const tried = [...uris, `sip:${spellings[0]},1@b`, `sip:${spellings[0]}%23@b`];
    expect(tried.filter((uri) => previewInvite(invite(uri), config, CALLER).target !== '')).toEqual([]);
  });

  test('one table has each spelling, and all have one hash key', async () => {
    const { table } = await tableOf(`number,target\n*,last\n${all.map((each) => `${each},pbx\n`).join('')}`);
    const { routes } = new TestPod(
      configOf({ country, areaCode }, [{ numbers: { file: 'n' } }], { balance: 'Hash' }, table),
    ).pod;
    const requests = uris.map((uri) => message(invite(uri)));
    expect(
      requests
        .filter((each) => !routes.find(each, CALLER).chosenBy.includes(e164))
        .map(({ requestUri }) => requestUri),
    ).toEqual([]);
    expect(new Set(requests.map((each) => sharedKeyOf(routes.find(each, CALLER), each))).size).toBe(1);
  });

  test('short numbers, feature codes and names stay', () => {
    const config = configOf({ country, areaCode }, [
      { to: 'pbx', rewrite: { requestUri: { format: 'E164' } } },
    ]);
    const users = [
      '112',
      '911',
      '000',
      '0112',
      '116117',
      '11833',
      '200',
      '*98',
      '*31%230302345678',
      'sip200abc',
      '1-800-FLOWERS',
      '0302345678abc',
    ];
    expect(
      users.map((user) => message(previewInvite(invite(`sip:${user}@b`), config, CALLER).sent).target.user),
    ).toEqual(users);
  });
});

test.each([
  [{}, undefined, '2345678;npdi'],
  [{ format: 'E164' }, undefined, '+49302345678;npdi'],
  [{ format: 'International' }, undefined, '0049302345678;npdi'],
  [{ format: 'National' }, undefined, '0302345678;npdi'],
  [{ format: 'National' }, { country: 'US' }, '01149302345678;npdi'],
  [{ format: 'E164', prefixes: [{ strip: '+' }], removeParameters: ['npdi'] }, undefined, '49302345678'],
  [{ setParameters: ['npdi=yes'] }, undefined, '2345678;npdi=yes'],
  [
    {
      prefixes: [
        { length: 10, add: '+1' },
        { length: 7, add: '+1555' },
      ],
    },
    undefined,
    '+15552345678;npdi',
  ],
  [
    {
      prefixes: Array.from({ length: 96 }, (_, at) => ({
        strip: `${at % 3}`,
        length: 1 + (at % 32),
        add: `${at}*`,
      })),
    },
    undefined,
    '38*345678;npdi',
  ],
  [{ copyFrom: 'To', format: 'E164' }, undefined, '+49900123456'],
  [{ copyFrom: 'Diversion' }, undefined, '2345678;npdi'],
])('rules for the Request-URI change its number (%#)', (requestUri, dialing, user) => {
  expect(sentWith({ requestUri }, invite('sip:2345678;npdi@b'), dialing).target.user).toBe(user);
});

test('identities hold for all headers of the caller, and give the history only their format', () => {
  const [callers, others] = [
    ['P-Preferred-Identity', 'Remote-Party-ID'],
    ['Diversion', 'History-Info'],
  ];
  const rewrite = {
    from: { user: 'account' },
    assertedIdentity: { copyFrom: 'From' },
    identities: { format: 'E164', domain: 'c.example' },
  };
  const sent = sentWith(
    rewrite,
    invite('sip:1@b', ...[...callers, ...others, 'Referred-By'].map((name) => `${name}: <sip:040654321@b>`)),
  );
  expect(sent.from).toBe('<sip:account@c.example>;tag=1');
  for (const name of ['P-Asserted-Identity', 'Referred-By', ...callers])
    expect(sent.allNamed(name)).toEqual(['<sip:+4940654321@c.example>']);
  for (const name of others) expect(sent.allNamed(name)).toEqual(['<sip:+4940654321@b>']);
});

test.each([
  ['none', '+4989111111'],
  ['id', '040654321'],
])('with Privacy %s, a From that copies the asserted identity has %s', (privacy, user) => {
  const text = invite(
    'sip:1@b',
    'P-Asserted-Identity: <sip:al@b>, <tel:+49-89-111111>',
    `Privacy: ${privacy}`,
  );
  expect(sentWith({ from: { copyFrom: 'AssertedIdentity' } }, text).from).toBe(`<sip:${user}@b>;tag=1`);
});

test.each([
  ['off', '5'],
  ['full', '040654321'],
])('a From that copies a Diversion with privacy=%s has %s', (privacy, user) => {
  const text = invite('sip:1@b', `Diversion: <sip:5@b>;privacy=${privacy}`);
  expect(sentWith({ from: { copyFrom: 'Diversion' } }, text).from).toBe(`<sip:${user}@b>;tag=1`);
});

test('a call tries the rows for the number in To by their priority, and then the overflow', async () => {
  const { table } = await tableOf('prefix,carrier,priority\n49900,second,2\n49900,pbx,1\n');
  const pod = new TestPod(
    configOf(
      DE,
      [{ numbers: { file: 'n', international: true, lookUp: 'To' }, overflow: ['last'] }],
      {},
      table,
    ),
  );
  pod.receive(invite('sip:2345678@b'));
  for (const address of [PBX, SIGNER, AGENTS[0]]) pod.answer(pod.sentTo(address, 'INVITE')[0], 503);
  expect(pod.cdrs).toMatchObject([
    { target: 'last', calledNumber: '+49302345678', callingNumber: '+4940654321' },
  ]);
});

test('a hook and the trace get the numbers by the dialing of the target that calls', () => {
  const pod = new AskingPod(
    { hook: HOOK },
    { agents: { addresses: [CALLER.address], dialing: { country: 'at' } } },
  );
  pod.receive(invite('sip:012345678@b'));
  expect(pod.posted[0].request).toMatchObject({
    requestUri: { user: '+4312345678' },
    from: { user: '+4340654321' },
  });
  pod.posted[0].answer({ rewrite: { requestUri: { format: 'International' } } });
  expect(pod.decisions).toContain('dialing AT reads 012345678 as +4312345678, and the caller as +4340654321');
  expect(pod.decisions).toContain(
    'the rewrite of a service changes 012345678 to 004312345678 in Request-URI',
  );
});

test('a reload changes the dialing, also in the CDR of a refused call', () => {
  const routes = [{ reject: { status: 403 } }];
  const pod = new TestPod(configOf(undefined, routes));
  pod.receive(invite('sip:2345678@b'));
  pod.pod.live.replace(configOf(DE, routes));
  pod.receive(invite('sip:2345678@b').replace('z9hG4bK', 'z9hG4bK2'));
  expect(pod.cdrs.map(({ calledNumber }) => calledNumber)).toEqual(['', '+49302345678']);
});

test('a pod that takes a call over finds it by its number, and formats a new identity, whatever its own config is', () => {
  const [first, next] = [
    new TestPod(configOf(DE, [{ to: 'pbx' }], { rewrite: { identities: { format: 'E164' } } })),
    new TestPod(),
  ];
  first.receive(invite('sip:2345678@203.0.113.1'));
  first.answer(first.sentTo(PBX, 'INVITE')[0], 200);
  const [{ record }] = first.pod.calls.values();
  const call = next.pod.calls.add(decodeRecord(encodeRecord(record)), { name: 'up' });
  next.receive(
    callersRequest(call, 'BYE', 2).replace('Call-ID', 'P-Asserted-Identity: <sip:7654321@b>\r\nCall-ID'),
  );
  expect(next.sentTo(PBX, 'BYE')[0].allNamed('P-Asserted-Identity')).toEqual(['<sip:+49307654321@b>']);
  expect(factsOf(call.record).to).toContain('+49302345678');
});

test.each([
  [
    [
      { match: { requestUri: '+33*' }, to: 'pbx' },
      { match: { requestUri: '+4940*' }, to: 'pbx' },
    ],
    'routes[1] (from public, requestUri +4940*): match.requestUri does not take 2345678@b or +49302345678',
  ],
  [[{ match: { source: ['10.0.0.0/8'] }, to: 'pbx' }], 'match.source does not take 192.0.2.1'],
  [[{ match: { methods: ['REGISTER'] }, to: 'pbx' }], 'match.methods lacks INVITE'],
  [[{ numbers: { file: 'n' } }], 'n has no row for 2345678'],
  [[{ from: 'trunk', to: 'pbx' }], 'no route from listener public leads to a target'],
])('without a route, plan and trace name the nearest one (%#)', async (routes, why) => {
  const config = configOf(DE, routes, {}, (await tableOf('number,target\n1,pbx')).table);
  const [pod, decisions] = [new TestPod(config), []];
  pod.runtime.decisions.tap = { aboutRequest: (_request, _code, text) => decisions.push(text) };
  pod.receive(invite('sip:2345678@b'));
  expect(decisions.join()).toContain(why);
  expect(previewInvite(invite('sip:2345678@b'), config, CALLER)).toContain(why);
});

test.each([
  [{ country: 'UK' }, {}, 'such as DE, GB or US'],
  [undefined, { format: 'E164' }, 'set dialing'],
  [DE, { user: 'a', copyFrom: 'To' }, 'user replaces the number'],
  [DE, { prefixes: [{ add: '1' }, { length: 7 }] }, 'never applies'],
])('dialing %j with the rule %j is refused', (dialing, from, why) => {
  expect(() => configOf(dialing, [{ to: 'pbx', rewrite: { from } }])).toThrow(why);
});
