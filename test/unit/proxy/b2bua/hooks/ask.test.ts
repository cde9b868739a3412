import { describe, expect, test } from '@jest/globals';
import { H } from '../../../../../src/sip/index.ts';
import { AGENTS, AskingPod, HOOK, PBX, SIGNER, SPARE_SIGNER } from './asking-pod.ts';

const SHAKEN = 'a.b.c;info=<https://cert.example/a>;alg=ES256;ppt=shaken';
const DIV = 'd.e.f;info=<https://cert.example/a>;alg=ES256;ppt=div';
const PASSED = 'verstat=TN-Validation-Passed';
const ASSERTED = 'P-Asserted-Identity';

function asking(ask = {}, targets = {}, route = {}): AskingPod {
  return new AskingPod({ ask: { target: 'signer', ...ask }, ...route }, targets);
}

describe('the redirect server', () => {
  test('sees the final numbers, but no SDP, password or header for the target', () => {
    const rewrite = {
      requestUri: { prefixes: [{ strip: '0', add: '+49' }], domain: 'pbx.example' },
      from: { user: '+4989' },
      setHeaders: [{ name: 'X-Key', value: 'k' }],
    };
    const pod = asking({}, { pbx: { rewrite } });
    pod.call(
      ['Authorization: Digest username="a"', 'Content-Type: application/sdp'],
      (text) => `${text.replace('Length: 0', 'Length: 5')}v=0\r\n`,
    );
    const question = pod.inviteAt(SIGNER);
    expect([question.requestUri, question.body, pod.inviteAt(PBX)]).toEqual([
      `sip:+4930123@${SIGNER}:5060`,
      '',
      undefined,
    ]);
    expect(question.from).toContain('<sip:+4989@b>');
    expect(question.text).not.toMatch(/X-Key|Authorization/);
    pod.respond(SIGNER, 302);
    const invite = pod.inviteAt(PBX);
    expect([invite.requestUri, invite.body]).toEqual(['sip:+4930123@pbx.example', 'v=0\r\n']);
    expect(invite.fromTag).not.toBe(question.fromTag);
  });

  test('is asked after the hook, about the number that the hook has chosen', () => {
    const pod = asking({}, {}, { hook: HOOK });
    pod.call();
    expect(pod.inviteAt(SIGNER)).toBeUndefined();
    pod.posted[0].answer({ targets: ['agents'], rewrite: { requestUri: { user: '+1555' } } });
    expect(pod.inviteAt(SIGNER).target.user).toBe('+1555');
    pod.respond(SIGNER, 302, [H.Identity, SHAKEN]);
    expect(pod.inviteAt(AGENTS[0]).target.user).toBe('+1555');
    expect(pod.decisions.join()).toContain('hook chose agents: ask got 302, Identity leads to target agents');
  });

  test('adds no empty Identity to the call', () => {
    const pod = asking();
    pod.call();
    pod.respond(SIGNER, 302, [H.Identity, ''], ['X-Identity', ' ']);
    expect(pod.inviteAt(PBX).all(H.Identity)).toEqual([]);
  });

  test('gets a large INVITE over TCP', () => {
    const pod = asking();
    pod.connections.add(`${SIGNER}:5060`);
    pod.call([`Identity: ${'a'.repeat(1_400)}`]);
    expect(pod.sent.find(({ flow }) => flow.address === SIGNER).flow.transport).toBe('TCP');
  });

  test('gets a CANCEL when the caller hangs up', () => {
    const pod = asking();
    pod.call();
    pod.respond(SIGNER, 100);
    pod.cancel();
    pod.respond(SIGNER, 302);
    expect([pod.sentTo(SIGNER, 'CANCEL').length, pod.statuses, pod.inviteAt(PBX)]).toEqual([
      1,
      [100, 487],
      undefined,
    ]);
  });

  test('leaves half of the time to its next address if it is silent', () => {
    const pod = asking({ onFailure: 'Reject' }, { signer: { addresses: [SIGNER, SPARE_SIGNER] } });
    pod.call();
    pod.clock.advance(1_100);
    pod.respond(SPARE_SIGNER, 302, [H.Identity, SHAKEN]);
    expect(pod.inviteAt(PBX).get(H.Identity)).toBe(SHAKEN);
  });
});

describe('a 302', () => {
  test('is acknowledged and hidden, and its Identity headers replace those of their type', () => {
    const pod = asking(
      { copyHeaders: ['X-Attest', 'X-Score'] },
      {},
      { rewrite: { removeHeaders: ['X-A*'] } },
    );
    pod.call(['Identity: old;ppt=shaken', 'Identity: kept;ppt=rcd', 'X-Score: forged']);
    pod.respond(SIGNER, 302, [H.Identity, SHAKEN], ['X-Identity', DIV], ['X-Attest', 'A'], ['X-Other', 'b']);
    const invite = pod.inviteAt(PBX);
    expect(invite.all(H.Identity)).toEqual(['kept;ppt=rcd', SHAKEN, DIV]);
    expect(['X-Attest', 'X-Score', 'X-Other'].map((name) => invite.named(name))).toEqual([
      'A',
      undefined,
      undefined,
    ]);
    expect([pod.sentTo(SIGNER, 'ACK').length, pod.statuses]).toEqual([1, [100]]);
  });

  test.each([
    ['<sip:+1555@b;user=phone>', `<sip:+1555;${PASSED}@x>`, `<sip:+1555;${PASSED}@b;user=phone>`],
    ['"A" <tel:+1555;verstat=No-TN-Validation>', `<sip:+1555@x;${PASSED}>`, `"A" <tel:+1555;${PASSED}>`],
    ['<sip:alice@b>', `<tel:+1555>;${PASSED}`, `<sip:alice@b;${PASSED}>`],
    [undefined, `<tel:+1555;${PASSED}>`, `<tel:+1555;${PASSED}>`],
  ])('gives the asserted identity %s the verstat of %s', (own, answered, expected) => {
    const pod = asking();
    pod.call(own ? [`${ASSERTED}: ${own}`] : []);
    pod.respond(SIGNER, 302, [ASSERTED, answered]);
    expect(pod.inviteAt(PBX).all(H.PAssertedIdentity)).toEqual([expected]);
  });

  test('leads to its Contacts at listed targets in the order of q, and no further', () => {
    const pod = asking({ targets: ['agents'] }, { agents: { redirects: { to: ['pbx'] } } });
    pod.call();
    const contacts = `<sip:1@192.0.2.66>, <sip:2@${PBX}>, <sip:4@${AGENTS[0]}>;q=0.1, <sip:3;rn=9@${AGENTS[2]}>;q=0.5`;
    pod.respond(SIGNER, 302, [H.Contact, contacts], [H.Identity, SHAKEN]);
    pod.respond(AGENTS[2], 503);
    pod.respond(AGENTS[0], 302, [H.Contact, `<sip:5@${PBX}>`]);
    const invites = pod.sent.filter(({ text }) => text.startsWith('INVITE')).slice(1);
    expect(invites.map(({ text }) => text.split(' ')[1])).toEqual([
      `sip:3;rn=9@${AGENTS[2]}`,
      `sip:4@${AGENTS[0]}`,
    ]);
    expect(pod.inviteAt(AGENTS[0]).get(H.Identity)).toBe(SHAKEN);
  });

  test('keeps the target of the route without ask.targets', () => {
    const pod = asking();
    pod.call();
    pod.respond(SIGNER, 302, [H.Contact, `<sip:1@${AGENTS[0]}>`]);
    expect([pod.inviteAt(PBX).target.user, pod.inviteAt(AGENTS[0])]).toEqual(['030123', undefined]);
  });
});

test.each([302, 404, 403])(
  'the verstat of the caller reaches neither the service nor, after %i, the target',
  (status) => {
    const pod = asking();
    const forged = [`<sip:+1;VerStat=x@b;${PASSED}>;${PASSED}`, `<tel:+1;%76erstat=x>`];
    pod.call(
      forged.map((value) => `${ASSERTED}: ${value}`),
      (text) => text.replace('<sip:a@b>', `<sip:a@anonymous.invalid;${PASSED}>`),
    );
    pod.respond(SIGNER, status);
    for (const address of [SIGNER, PBX]) {
      expect(pod.inviteAt(address).text).not.toMatch(/erstat/i);
      expect(pod.inviteAt(address).all(H.PAssertedIdentity)).toEqual(['<sip:+1@b>', '<tel:+1>']);
    }
  },
);

test.each([
  [404, 'routed', []],
  [503, 'routed', []],
  [603, 'rejected', [603]],
  [608, 'rejected', [608]],
  [403, 'invalid', [503]],
  [407, 'invalid', [503]],
  [500, 'error', [503]],
])('with onFailure Reject, %i counts as %s', async (status, result, finals) => {
  const pod = asking({ onFailure: 'Reject' });
  pod.call();
  pod.respond(SIGNER, status);
  expect([pod.statuses, pod.sentTo(PBX, 'INVITE').length]).toEqual([[100, ...finals], 1 - finals.length]);
  expect(await pod.questions('ask', result)).toBe(1);
});

describe('a service that takes the call', () => {
  test('gets an ACK for each 200 and one BYE, and the call goes to its target', () => {
    const pod = asking();
    pod.call();
    for (let sent = 0; sent < 2; sent++) pod.respond(SIGNER, 200, [H.Contact, `<sip:${SIGNER}>`]);
    expect([pod.sentTo(SIGNER, 'ACK').length, pod.sentTo(SIGNER, 'BYE').length]).toEqual([2, 1]);
    expect([pod.statuses, pod.sentTo(PBX, 'INVITE').length]).toEqual([[100], 1]);
  });

  test('rings unheard until the timeout, and is then cancelled', () => {
    const pod = asking();
    pod.call();
    pod.respond(SIGNER, 180);
    pod.clock.advance(2_100);
    expect([pod.sentTo(SIGNER, 'CANCEL').length, pod.statuses, pod.sentTo(PBX, 'INVITE').length]).toEqual([
      1,
      [100],
      1,
    ]);
  });
});
