import { expect, jest, test } from '@jest/globals';
import type { Leg } from '../../../../../src/dialog/record/record.ts';
import { Forks } from '../../../../../src/proxy/calls/ringing/forks.ts';
import { LateAnswers } from '../../../../../src/proxy/b2bua/requests/late-answers.ts';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { message, requestText, TestPod } from '../../test-pod.ts';

const INVITE = message(requestText('INVITE', 'sip:c@d'));

test.each<[string, Partial<Leg>]>([
  ['at its Contact', { isDirect: false }],
  ['behind a proxy', { routeSet: ['<sip:192.0.2.77;lr>'] }],
  ['behind a NAT', { isDirect: true, peer: { address: '198.51.100.7', port: 40_000 } }],
  ['over TCP', { isDirect: true, transport: 'TCP' }],
])('a callee %s gets the same requests after the end of its call as with the whole record', (_name, leg) => {
  const pod = new TestPod();
  jest.spyOn(pod.runtime.random, 'hex').mockReturnValue('0');
  const { legService } = pod.pod;
  const record = pod.newRecord();
  const { remoteTag } = Object.assign(record.legs[1], leg);
  const repeat = message(buildResponse(INVITE, 200, { toTag: remoteTag }));
  const fork = message(buildResponse(INVITE, 200, { toTag: 'fork' }));
  legService.acknowledge(record, 1, repeat);
  new Forks(legService).end(record, fork);
  const expected = pod.sent.splice(0);

  const late = new LateAnswers(record, legService, new Forks(legService));
  late.response(repeat);
  late.response(fork);

  expect(pod.lines.map((line) => line.slice(0, 3))).toEqual(['ACK', 'ACK', 'BYE']);
  // Each request has its own functions in the list of its paths.
  expect(JSON.stringify(pod.sent)).toBe(JSON.stringify(expected));
});

test('keeps what leases, credentials, rewrites and reconnections need', () => {
  const rewrites = [{ removeHeaders: ['Subject'], setHeaders: [] }];
  const call = { id: 'id', shard: 'shard', target: 'pbx', rewrites };
  const rehomeResult = { state: 'unreached', status: 408, sinceMs: 1, attempts: 1 } as const;
  const callee = {
    account: 'bob@example.com',
    connectedTo: 'b',
    site: 'ams',
    serverName: 'pbx',
    rehomeResult,
  };
  const record = new TestPod().newRecord(call);
  Object.assign(record.legs[1], callee);
  const legService = { acknowledge: jest.fn(), endFork: jest.fn() };

  const late = new LateAnswers(record, legService, new Forks(legService));
  late.response(message(buildResponse(INVITE, 200, { toTag: 'fork' })));

  expect(legService.endFork.mock.calls).toMatchObject([[{ ...call, legs: [{}, callee] }, INVITE.cseq]]);
});
