import { expect, test } from '@jest/globals';
import { decodeRecord, encodeRecord } from '../../../../src/dialog/record/snapshot.ts';
import { ANSWER, sampleRecord } from '../../dialog/sample-record.ts';
import { RehomedCall } from './rehomed-call.ts';

const FREESWITCH = 'FreeSWITCH-mod_sofia/1.10.12';
const RELAY = { target: 'relays', relay: { address: '10.0.0.31', port: 2223 } };

/** Both endpoints allow UPDATE, and the callee belongs to the target `pbx`. */
function begin({
  callee = {},
  media = undefined,
  ofTarget = undefined,
  owner = {},
  policy = {},
}): RehomedCall {
  const record = { ...sampleRecord(), media };
  for (const leg of record.legs) leg.allow = 'INVITE, ACK, BYE, UPDATE';
  Object.assign(record.legs[1], { target: 'pbx', userAgent: FREESWITCH }, callee);
  const methodOf = (target: string) => (target === 'pbx' ? ofTarget : undefined);
  return new RehomedCall(record, owner, { methodOf, ...policy }).begin();
}

function methods(call: RehomedCall, leg = 1): string[] {
  return call
    .of('request')
    .filter((request) => request.leg === leg)
    .map(({ method }) => method);
}

test.each([
  ['FreeSWITCH', {}, 'UPDATE'],
  ['FreeSWITCH with a relay', { media: RELAY }, 'UPDATE'],
  ['FreeSWITCH that does not allow UPDATE', { callee: { allow: 'INVITE, BYE' } }, 'INVITE'],
  ['FreeSWITCH whose target says Reinvite', { ofTarget: 'Reinvite' }, 'INVITE'],
  ['FreeSWITCH with body None', { policy: { body: 'None' } }, 'INVITE'],
  ['a server that has yet to accept its relay', { media: RELAY, callee: { isOfferDue: true } }, 'INVITE'],
  ['a server with a relay, if the copy is behind,', { media: RELAY, owner: { inSync: false } }, 'INVITE'],
  ['Asterisk', { callee: { userAgent: 'Asterisk PBX 22.10.1' } }, 'INVITE'],
  ['a nameless server whose target says Update', { callee: { userAgent: '' }, ofTarget: 'Update' }, 'UPDATE'],
  [
    'drachtio, whose target says Update,',
    { callee: { userAgent: 'drachtio' }, ofTarget: 'Update' },
    'INVITE',
  ],
])('%s is re-homed by its own method, and the caller by re-INVITE', (_who, setup, method) => {
  const call = begin(setup);
  expect([methods(call, 0), methods(call)]).toEqual([['INVITE'], [method]]);
});

test.each(['Reinvite', 'Auto'])(
  'with %s, no re-INVITE follows an UPDATE that FreeSWITCH accepts',
  (method) => {
    const call = begin({ policy: { method } });
    call.answer(1, '200 OK', { method: 'UPDATE' });
    call.runUntil(60_000);
    expect([methods(call), call.job.legs[1].phase]).toEqual([['UPDATE'], 'home']);
  },
);

test('FreeSWITCH gets a re-INVITE if it rejects the UPDATE', () => {
  const call = begin({});
  call.answer(1, '405 Method Not Allowed', { method: 'UPDATE' });
  expect(methods(call)).toEqual(['UPDATE', 'INVITE']);
});

test('while a call waits for another relay, FreeSWITCH gets its UPDATE, and later the offer', () => {
  const call = begin({ media: RELAY, owner: { awaitsRelay: true } });
  expect([methods(call, 0), methods(call)]).toEqual([[], ['UPDATE']]);
  call.answer(1, '200 OK', { method: 'UPDATE' });
  call.event({ type: 'relay', reoffers: [0, 1] });
  expect([methods(call, 0), methods(call)]).toEqual([['INVITE'], ['UPDATE', 'INVITE']]);
});

test('the next owner repeats an offer until the server has accepted it', () => {
  const nextMethods = ({ record }: RehomedCall) =>
    methods(new RehomedCall(decodeRecord(encodeRecord(record)), { pod: 'edge-2', epoch: 5 }).begin());
  const call = begin({});
  call.answer(1, '200 OK', { method: 'UPDATE' });
  call.accept(0, ANSWER.replace('5000', '6000'));
  expect(nextMethods(call)).toEqual(['INVITE']);
  call.accept(1);
  expect(nextMethods(call)).toEqual(['UPDATE']);
});
