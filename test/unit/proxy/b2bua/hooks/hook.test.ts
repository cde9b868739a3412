import { describe, expect, test } from '@jest/globals';
import { rewriteUri } from '../../../../../src/dialog/rewriting/rewrite.ts';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import {
  failure,
  FAILURES_BEFORE_PAUSE,
  MAX_OPEN_QUESTIONS,
  SERVICE_PAUSE_MS,
} from '../../../../../src/proxy/b2bua/hooks/hook-gate.ts';
import { DocumentPosition } from '../../../../../src/schema/base/document-position.ts';
import { hookRequestSchema } from '../../../../../src/schema/routing/hook-messages.ts';
import { H } from '../../../../../src/sip/index.ts';
import { CALLER, callersRequest } from '../../test-pod.ts';
import { AGENTS, AskingPod, HOOK, PBX } from './asking-pod.ts';

function asked(hook = {}, route = {}, targets = {}): AskingPod {
  const pod = new AskingPod({ hook: { ...HOOK, ...hook }, ...route }, targets);
  pod.call();
  return pod;
}

test('a hook gets the addresses, the source and the named headers, as its schema says', () => {
  const pod = new AskingPod({ hook: { ...HOOK, sendHeaders: ['x-tenant', 'X-Absent'] } });
  const name = Buffer.from('Zoë').toString('latin1');
  pod.call([
    `X-Tenant: ${name}`,
    'X-Tenant: b',
    'X-Other: c',
    'P-Asserted-Identity: <tel:+1-555>, <sip:+1555;cpc=x@h>',
  ]);
  const [{ request }] = pod.posted;
  expect(request).toEqual({
    version: 1,
    method: 'INVITE',
    callId: '1',
    requestUri: { uri: 'sip:030123@203.0.113.1', user: '030123' },
    from: { uri: 'sip:a@b', user: 'a' },
    to: { uri: 'sip:c@d', user: 'c' },
    assertedIdentity: [
      { uri: 'tel:+1-555', user: '+1555' },
      { uri: 'sip:+1555;cpc=x@h', user: '+1555' },
    ],
    source: { address: CALLER.address, port: 5060, transport: 'UDP' },
    listener: 'public',
    target: 'pbx',
    headers: { 'x-tenant': ['Zoë', 'b'] },
  });
  const at = new DocumentPosition();
  hookRequestSchema.read(request, at);
  expect(at.problems).toEqual([]);
  expect(pod.decisions.join()).not.toContain('secret');
});

test.each([
  ['%2B49-(0)900/1', '+499001'],
  ['0900.1', '09001'],
  ['100-1', '100-1'],
  ['01-Ab', '01-Ab'],
])('a hook gets the user %s as %s', (written, user) => {
  const pod = new AskingPod({ hook: HOOK });
  pod.call([], (text) => text.replace('030123', written));
  expect(pod.posted[0].request.requestUri.user).toBe(user);
});

describe('the answer of a hook', () => {
  test.each(['', '{}', '\uFEFF{ "version": 1, "reject": null, "targets": null }'])(
    '%j keeps the target',
    (body) => {
      const pod = asked({ onFailure: 'Reject' });
      pod.posted[0].answer(body);
      expect(pod.inviteAt(PBX)).toBeDefined();
    },
  );

  test('rejects with its status, phrase and headers, which the CDR names', async () => {
    const pod = asked();
    pod.posted[0].answer({ reject: { status: 486, reason: 'No agent' }, headers: { 'Retry-After': '30' } });
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 486 No agent')[0].named('Retry-After')).toBe('30');
    expect(pod.cdrs).toMatchObject([
      { rule: 'service_reject', chosenBy: expect.stringMatching(/: hook rejected with 486$/) },
    ]);
    expect(await pod.questions('hook', 'rejected')).toBe(1);
  });

  test('rewrites between route and target for the whole call, and sets its headers in the INVITE only', () => {
    const pod = asked(
      {},
      { rewrite: { removeHeaders: ['X-*'], requestUri: { user: '7' } } },
      { agents: { rewrite: { requestUri: { prefixes: [{ add: '9' }] } } } },
    );
    pod.posted[0].answer({
      targets: ['agents'],
      rewrite: { requestUri: { user: '100' }, setHeaders: [{ name: 'X-Always', value: 'a' }] },
      headers: { 'X-First': 'b' },
    });
    const invite = pod.inviteAt(AGENTS[0]);
    expect([invite.target.user, invite.named('X-Always'), invite.named('X-First')]).toEqual([
      '9100',
      'a',
      'b',
    ]);
    pod.answer(invite, 200);
    const [call] = pod.pod.calls.values();
    // As the next owner has it.
    pod.pod.writer.adopt(call, decodeRecord(encodeRecord(call.record)));
    pod.receive(callersRequest(call, 'BYE', 2));
    const [bye] = pod.sentTo(AGENTS[0], 'BYE');
    expect([bye.named('X-Always'), bye.named('X-First'), pod.posted.length]).toEqual(['a', undefined, 1]);
    pod.answer(bye, 200);
    pod.clock.advance(1_000);
    expect(pod.cdrs[0].chosenBy).toBe('routes[0] (from public): hook chose agents');
    expect(pod.decisions).toContain('routes[0] (from public): hook chose agents leads to target agents');
  });

  test('is sent as UTF-8, so that no character becomes a line break', () => {
    const pod = asked();
    pod.posted[0].answer({ headers: { 'X-Name': 'a\u010D\u010Ab' } });
    expect(Buffer.from(pod.inviteAt(PBX).named('X-Name'), 'latin1').toString()).toBe('a\u010D\u010Ab');
  });

  test('sends calls with one hashKey to one address, and spreads the keys', () => {
    const pod = new AskingPod({ hook: HOOK });
    const addressOf = (hashKey) => {
      pod.call();
      pod.posted.at(-1).answer({ targets: ['agents'], hashKey });
      return pod.sent.at(-1).flow.address;
    };
    const keys = [...'abcdefghij'];
    const first = keys.map(addressOf);
    expect(keys.map(addressOf)).toEqual(first);
    expect(new Set(first).size).toBe(AGENTS.length);
  });

  test.each([
    ['<html>', 'not JSON'],
    ['null', 'must be an object'],
    [[], 'must be an object'],
    [{ target: 'agents' }, 'did you mean targets?'],
    [{ version: 2 }, 'version'],
    [{ targets: [] }, 'at least 1'],
    [{ targets: ['agents', 'nobody'] }, 'nobody is not in hook.targets'],
    [{ targets: ['signer'] }, 'signer is not in hook.targets'],
    [{ targets: ['sip:192.0.2.66'] }, 'name of a target'],
    [{ allow: false }, 'unknown setting'],
    [{ maxDuration: 60, Reject: { status: 603 } }, 'did you mean reject?'],
    [{ headers: { 'X-A': 'a\nVia: b' } }, 'one line'],
    [{ headers: { 'X-A': 'a\0' } }, 'one line'],
    [{ headers: { 'X-A\r\nVia': 'a' } }, 'name of a header'],
    [{ headers: { v: 'a' } }, 'written by the pod'],
    [{ rewrite: { setHeaders: [{ name: 'Call-ID', value: 'a' }] } }, 'written by the pod'],
    [{ rewrite: { setHeaders: [{ name: 'X-A', value: '\u001b' }] } }, 'one line'],
    [{ rewrite: { from: { user: 'a>;tag=1' } } }, 'user part'],
    [
      { rewrite: { to: { prefixes: Array.from({ length: 65 }, (_, at) => ({ strip: `${at + 10}` })) } } },
      'at most 64',
    ],
  ])('%j is invalid: nothing of it counts, and the trace says why', async (answer, why) => {
    const pod = asked({ targets: ['agents'], onFailure: 'Default' });
    pod.posted[0].answer(answer);
    expect(pod.inviteAt(PBX).has(H.CallId)).toBe(true);
    expect(pod.decisions.find((text) => text.includes('hook failed'))).toContain(why);
    expect(await pod.questions('hook', 'invalid')).toBe(1);
  });
});

describe('whatever else an answer has, and even with onFailure Default,', () => {
  const withStatus = (status, answer) => ({
    ...failure('invalid', `HTTP status ${status}`),
    status,
    body: JSON.stringify(answer),
  });

  test.each([
    [{ reject: { status: 603 }, message: 'no credit' }, 603],
    [{ reject: { status: 603, code: 7 }, version: 2 }, 603],
    [{ reject: { status: 486, reason: 'a\r\nVia: b' } }, 486],
    [{ reject: { status: 486 }, targets: ['nobody'], headers: { v: 'a' }, fields: [] }, 486],
    [{ reject: 603 }, 603],
    [{ reject: { status: 200 } }, 403],
    [{ reject: { status: 407 } }, 403],
    [{ reject: true }, 403],
    [withStatus(402, { reject: { status: 603 } }), 603],
    [{ maxDuration: 0 }, 503],
    [{ maxDuration: 'soon' }, 503],
  ])('%j rejects the call with %i', (answer, status) => {
    const pod = asked({ onFailure: 'Default' });
    pod.posted[0].answer(answer);
    expect([pod.statuses, pod.inviteAt(PBX)]).toEqual([[100, status], undefined]);
  });

  test.each([
    { maxDuration: 5, targets: ['nobody'] },
    { maxDuration: 5, headers: { v: 'a' } },
    withStatus(404, { maxDuration: 5 }),
  ])('%j ends the call after 5 s', async (answer) => {
    expect(await byesAfterFourAndSixSeconds({ onFailure: 'Default' }, answer)).toEqual([0, 1]);
  });
});

async function byesAfterFourAndSixSeconds(hook, answer) {
  const pod = new AskingPod({ hook: { ...HOOK, ...hook } });
  await pod.pod.start();
  pod.clock.advance(100);
  pod.call();
  pod.posted[0].answer(answer);
  pod.respond(PBX, 200, [H.Contact, `<sip:${PBX}>`]);
  return [4_000, 2_100].map((ms) => {
    pod.clock.advance(ms);
    return pod.sentTo(PBX, 'BYE').length;
  });
}

test('an unknown field beside maxDuration is ignored', async () => {
  expect(await byesAfterFourAndSixSeconds({}, { maxDuration: 5, credit: 0.25 })).toEqual([0, 1]);
});

test.each([
  [{}, {}, [100, 503]],
  [{}, { admitFirst: true }, [100]],
  [{ onFailure: 'Reject' }, { admitFirst: true }, [100, 503]],
])('if the hook %j of the route %j fails, the caller gets %j', (hook, route, statuses) => {
  const pod = asked(hook, route);
  pod.posted[0].answer(failure('unreachable', 'refused'));
  expect([pod.statuses, pod.sentTo(PBX, 'INVITE').length]).toEqual([statuses, 2 - statuses.length]);
});

describe('a hook that does not answer', () => {
  test.each([
    ['Default', [100], 1],
    ['Reject', [100, 503], 0],
  ])('is given up after 2 s, and onFailure %s applies', async (onFailure, statuses, calls) => {
    const pod = asked({ onFailure });
    pod.clock.advance(1_980);
    expect([pod.statuses, pod.inviteAt(PBX)]).toEqual([[100], undefined]);
    pod.clock.advance(60);
    pod.posted[0].answer({ targets: ['agents'] });
    expect([pod.statuses, pod.sentTo(PBX, 'INVITE').length, pod.inviteAt(AGENTS[0])]).toEqual([
      statuses,
      calls,
      undefined,
    ]);
    expect([pod.posted[0].isStopped, await pod.questions('hook', 'timeout')]).toEqual([true, 1]);
    expect(pod.decisions.join()).toContain('hook failed (no answer within 2000 ms)');
  });

  test('loses the request of a call that is cancelled', async () => {
    const pod = asked();
    pod.cancel();
    pod.clock.advance(1_000);
    expect([pod.statuses, pod.posted[0].isStopped, pod.inviteAt(PBX)]).toEqual([[100, 487], true, undefined]);
    expect([await pod.questions('hook', 'cancelled'), await pod.questions('hook', 'timeout')]).toEqual([
      1, 0,
    ]);
  });

  test('has a bounded number of open requests', async () => {
    const pod = new AskingPod({ hook: HOOK });
    for (let call = 0; call <= MAX_OPEN_QUESTIONS; call++) pod.call();
    expect([pod.posted.length, await pod.questions('hook', 'overloaded')]).toEqual([MAX_OPEN_QUESTIONS, 1]);
  });
});

describe('after five failures in a row', () => {
  function failing(reply): AskingPod {
    const pod = new AskingPod({ hook: { ...HOOK, onFailure: 'Default' } });
    for (let call = 0; call < FAILURES_BEFORE_PAUSE; call++) {
      pod.call();
      pod.posted[call].answer(reply);
    }
    pod.posted.length = 0;
    return pod;
  }

  test('a hook is paused, then tried by one call, and used again once it answers', async () => {
    const pod = failing(failure('unreachable', 'refused'));
    pod.call();
    expect([pod.posted.length, pod.sentTo(PBX, 'INVITE').length]).toEqual([0, 6]);
    pod.clock.advance(SERVICE_PAUSE_MS);
    pod.call();
    pod.call();
    expect([pod.posted.length, await pod.questions('hook', 'paused')]).toEqual([1, 2]);
    pod.posted[0].answer({});
    pod.call();
    pod.call();
    expect(pod.posted).toHaveLength(3);
  });

  test('timeouts do not pause it, since it may only be slow', () => {
    const pod = failing(failure('timeout', 'no answer'));
    pod.call();
    pod.call();
    expect(pod.posted).toHaveLength(2);
  });

  test('wrong answers do not pause it, since a caller might provoke them', () => {
    const pod = failing('wrong');
    pod.call();
    expect(pod.posted).toHaveLength(1);
  });
});

test('a call that a limit refuses is not asked about', () => {
  const pod = asked({}, { maxCalls: 1 });
  pod.posted[0].answer({});
  pod.call();
  expect([pod.posted.length, pod.statuses.at(-1)]).toEqual([1, 503]);
});

test('long prefix lists of a route and a target come back around the rewrite of a hook after a failover', () => {
  const long = (add) => ({
    assertedIdentity: { prefixes: Array.from({ length: 65 }, (_, at) => ({ strip: `${at + 10}`, add })) },
  });
  const pod = asked({}, { rewrite: long('20') }, { pbx: { rewrite: long('+1') } });
  pod.posted[0].answer({ rewrite: { from: { user: 'hook' } } });
  const [{ record }] = pod.pod.calls.values();
  const copy = pod.pod.calls.add({ ...decodeRecord(encodeRecord(record)), id: 'copy' }, { name: 'up' });
  expect(rewriteUri('sip:10555@a', copy.record.rewrites, 'assertedIdentity')).toBe('sip:+1555@a');
});
