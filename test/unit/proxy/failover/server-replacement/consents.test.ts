import { beforeEach, describe, expect, test } from '@jest/globals';
import { H, type HeaderLine } from '../../../../../src/sip/index.ts';
import { copyOfRecord, takenOver } from '../../fakes.ts';
import { METHODS, RoutedPod } from '../../routed-pod.ts';
import { CALLER, requestText } from '../../test-pod.ts';
import { ONE, PLAIN, ReplacingPod, STATE, takingCalls, THREE, TWO } from './replacing-pod.ts';

const FORGED: HeaderLine[] = [
  [STATE, 'forged'],
  ['x-rEHOME-attempt', 'forged'],
  ['X-REHOME-Other \t', 'forged'],
];
const NO_CONSENT = 'SIP;cause=503;text="Server lost: the server has not consented"';

let pod: ReplacingPod;

function keyAfterLoss(): string | undefined {
  pod.kill(ONE);
  return pod.callsAt(TWO)[0]?.named(STATE);
}

beforeEach(() => {
  pod = new ReplacingPod();
});

describe('the consent of a server', () => {
  test('is the last key that it has sent, and the pod answers its INFO', () => {
    pod.talk();
    expect(pod.serverSends(ONE, 'INFO', { headers: [['x-rehome-state', 'step 2']] })).toBe(200);
    expect([keyAfterLoss(), pod.sentTo(CALLER.address, 'INFO')]).toEqual(['step 2', []]);
  });

  test('may come first in an INFO', () => {
    pod.behaviours.set(ONE, PLAIN);
    pod.talk();
    pod.serverSends(ONE, 'INFO', { headers: [[STATE, 'k'.repeat(256)]] });
    expect(keyAfterLoss()).toBe('k'.repeat(256));
  });

  test.each([
    ['an empty value', 'WithState', '', 200],
    ['an empty value', 'All', '', 200],
    ['a key that is too long', 'All', 'k'.repeat(257), 400],
  ])('ends with %s, with calls: %s', (_, calls, value, status) => {
    pod = new ReplacingPod({ replacement: { calls } });
    pod.talk();
    expect(pod.serverSends(ONE, 'INFO', { headers: [[STATE, value]] })).toBe(status);
    pod.kill(ONE);
    expect([pod.callsAt(TWO), pod.reasons]).toEqual([[], [NO_CONSENT]]);
  });

  test('stays withdrawn if an earlier key arrives late', () => {
    pod.talk();
    pod.serverSends(ONE, 'INFO', { headers: [[STATE, '']] }, 2);
    pod.serverSends(ONE, 'INFO', { headers: [[STATE, 'late']] }, 1);
    expect([keyAfterLoss(), pod.reasons]).toEqual([undefined, [NO_CONSENT]]);
  });

  test('is not needed with calls: All', () => {
    pod = new ReplacingPod({ replacement: { calls: 'All' } });
    pod.behaviours.set(ONE, PLAIN);
    pod.talk();
    expect([keyAfterLoss(), pod.callsAt(TWO).length, pod.reasons]).toEqual([undefined, 1, []]);
  });

  test('does not pass to the next server', () => {
    pod.behaviours.set(TWO, PLAIN);
    pod.talk();
    pod.kill(ONE);
    pod.kill(TWO);
    expect([pod.callsAt(THREE), pod.reasons]).toEqual([[], [NO_CONSENT]]);
  });

  test('lets the call of a draining server go as soon as it is given', () => {
    pod.behaviours.set(ONE, PLAIN);
    pod.talk();
    pod.drain(ONE);
    pod.run(2_000);
    expect([pod.callsAt(TWO), pod.reasons]).toEqual([[], []]);
    pod.serverSends(ONE, 'INFO', { headers: [[STATE, 'now']] });
    pod.run(500);
    expect(pod.callsAt(TWO)).toHaveLength(1);
  });

  test('keeps its key while a new server rings, so that a busy server cannot hold up its own drain', () => {
    pod.behaviours.set(TWO, takingCalls({ status: 180 }));
    pod.talk();
    pod.drain(ONE);
    pod.run(500);
    const statusOf = (key: string) => pod.serverSends(ONE, 'INFO', { headers: [[STATE, key]] });
    expect([statusOf('next'), statusOf(ONE)]).toEqual([500, 200]);
    pod.run(500);
    expect([pod.callsAt(TWO).length, pod.sentTo(TWO, 'CANCEL')]).toEqual([1, []]);
    expect(statusOf('')).toBe(200);
    pod.run(500);
    expect(pod.sentTo(TWO, 'CANCEL')).toHaveLength(1);
  });

  test('is not confirmed before the 2xx, which would overwrite it', () => {
    pod.behaviours.set(ONE, takingCalls({ status: 180 }));
    pod.talk();
    expect(pod.serverSends(ONE, 'INFO', { headers: [[STATE, '']] })).toBe(500);
  });

  test('is confirmed only when a standby has it', () => {
    pod.talk();
    pod.mesh.setStandbys(1);
    expect(pod.serverSends(ONE, 'INFO', { headers: [[STATE, '']] })).toBeUndefined();
    pod.run(600);
    pod.serverSends(ONE, 'INFO', { headers: [[STATE, '']] });
    pod.pod.copies.acknowledged(pod.call.record.shard, pod.mesh.sequence);
    expect(pod.sentTo(ONE, 'SIP/2.0').map(({ status }) => status)).toEqual([500, 200]);
  });

  test('is void in a copy that may be outdated', () => {
    pod.talk();
    const event = takenOver([copyOfRecord(pod.call.record)], { reason: 'dead' });
    pod = new ReplacingPod();
    pod.events.dispatch({ ...event, records: event.records.map((copy) => ({ ...copy, isStale: true })) });
    pod.kill(ONE);
    expect(pod.reasons).toEqual([NO_CONSENT]);
  });
});

describe('X-Rehome headers', () => {
  test('of a caller give no consent, and reach no server', () => {
    pod = new ReplacingPod({ replacement: { keepHeaders: ['X-*'] } });
    pod.behaviours.set(ONE, PLAIN);
    pod.behaviours.set(CALLER.address, () => ({ status: 200, headers: FORGED }));
    const answer = pod.talk({ headers: FORGED });
    for (const method of ['INFO', 'UPDATE', 'MESSAGE', 'BYEBYE'])
      pod.callerSends(method, answer, { headers: FORGED });
    pod.serverSends(ONE, 'OPTIONS');
    expect(pod.sentTo(ONE, 'INFO')).toHaveLength(1);
    pod.kill(ONE);
    expect(pod.reasons).toEqual([NO_CONSENT]);
    expect(pod.sent.filter(({ text }) => text.includes('forged'))).toEqual([]);
  });

  test('of a caller are not kept for the next server', () => {
    pod = new ReplacingPod({ replacement: { keepHeaders: ['X-*'] } });
    pod.talk({ headers: FORGED });
    expect(keyAfterLoss()).toBe(ONE);
    expect(pod.sent.filter(({ text }) => text.includes('forged'))).toEqual([]);
  });

  test.each([
    ['<sip:x@y?X-Rehome-State=forged>', '<sip:x@y>'],
    ['"A, B" <sip:x@y;lr?x%2DREHOME-attempt=9&Subject=a>;p', '"A, B" <sip:x@y;lr?Subject=a>;p'],
    ['sip:x@y', 'sip:x@y'],
  ])('are not passed on within the URI %s', (given, expected) => {
    pod.callerSends('REFER', pod.talk(), { headers: [[H.ReferTo, given]] });
    expect(pod.sentTo(ONE, 'REFER')[0]?.get(H.ReferTo)).toBe(expected);
    pod.behaviours.set(ONE, takingCalls({ status: 302, headers: [[H.Contact, given]] }));
    expect(pod.talk().list(H.Contact)).toEqual([`<sip:${ONE}>`, expected]);
  });

  test('of a server reach no caller', () => {
    pod.behaviours.set(ONE, () => ({ status: 200, headers: FORGED }));
    pod.callerSends('INFO', pod.talk());
    for (const method of ['UPDATE', 'NOTIFY', 'BYE']) pod.serverSends(ONE, method, { headers: FORGED });
    expect(pod.sentTo(CALLER.address).length).toBeGreaterThan(5);
    expect(pod.sentTo(CALLER.address).filter(({ text }) => /x-rehome/i.test(text))).toEqual([]);
  });

  test('of a server that refuses a call do not reach the caller', () => {
    pod.behaviours.set(ONE, takingCalls({ status: 486, headers: FORGED }));
    expect(pod.talk().text).toMatch(/^SIP\/2.0 486(?![^]*forged)/);
  });

  test.each(['\r', '\n', '\r\r\n'])('cannot hide behind %j in another header', (lineBreak) => {
    const routed = new RoutedPod([{ name: 'pbx', addresses: [ONE] }]);
    const text = requestText('INVITE', 'sip:100@203.0.113.1');
    routed.receive(text.replace('Call-ID: x', `Call-ID: x\r\nX-Note: a${lineBreak}${STATE}: forged`));
    expect(routed.sent.filter((each) => /[\r\n]x-rehome/i.test(each.text))).toEqual([]);
  });

  test.each(METHODS)('pass in neither direction with a new %s', (method) => {
    const routed = new RoutedPod([{ name: 'pbx', addresses: [ONE] }]);
    const text = requestText(method, 'sip:100@203.0.113.1');
    routed.receive(text.replace('Call-ID: x', `Call-ID: x\r\nEvent: presence\r\n${STATE}:\r\n forged`));
    routed.reply(200, ...FORGED);
    expect(routed.statuses).toEqual([200]);
    expect(routed.sent.filter((each) => each.text.includes('forged'))).toEqual([]);
  });
});
