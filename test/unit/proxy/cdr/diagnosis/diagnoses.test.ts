import { expect, test } from '@jest/globals';
import { sdp, TracedPhones } from '../../../cli/trace/traced-pods.ts';
import { CALLER, requestText } from '../../test-pod.ts';

/** A call that has talked for a while. */
function talking(calleeMedia = '10.0.0.9', talkMs = 10_000, settings = {}) {
  const phones = new TracedPhones(settings);
  const invite = phones.invite({ sdp: sdp('10.0.0.1') });
  phones.calleeAnswers(invite, 200, { sdp: sdp(calleeMedia) });
  const answer = phones.atCaller('SIP/2.0 200');
  phones.callerSends('ACK', 1, answer);
  phones.clock.advance(talkMs);
  const hangUp = (headers = [], status = 200) => {
    phones.callerSends('BYE', 9, answer, { headers });
    phones.calleeAnswers(phones.atCallee('BYE'), status);
    return phones.cdrs[0];
  };
  return { answer, hangUp, invite, phones };
}

test.each([
  [404, '', false, 'wrong_number'],
  [503, 'Q.850;cause=1', false, 'wrong_number'],
  [503, 'Q.850;cause=17', false, 'busy'],
  [503, 'Q.850;cause=19', true, 'no_answer'],
  [503, 'Q.850;cause=34', true, 'server_error'],
  [403, 'Q.850;cause=21', true, 'no_answer'],
  [403, 'Q.850;cause=21', false, 'forbidden'],
  [480, '', false, 'declined'],
  [408, '', true, 'no_answer'],
  [482, '', false, 'rejected'],
])('a %d with the Reason %j, after ringing: %s, is %s', (status, reason, hasRung, diagnosis) => {
  const phones = new TracedPhones();
  const invite = phones.invite();
  phones.clock.advance(10);
  if (hasRung) phones.calleeAnswers(invite, 180);
  phones.calleeAnswers(invite, status, { headers: reason ? [['Reason', reason]] : [] });
  expect(phones.cdrs).toMatchObject([{ diagnosis, suspect: 'callee' }]);
});

test('a target whose connection or TLS handshake fails is unreachable', () => {
  const phones = new TracedPhones({ targets: [{ name: 'pbx', addresses: ['10.0.0.9:5061;transport=tls'] }] });
  phones.refusing.add('10.0.0.9');
  phones.receive(requestText('INVITE', 'sip:1@203.0.113.1'));
  phones.clock.advance(100);
  expect(phones.cdrs).toMatchObject([{ diagnosis: 'unreachable' }]);
});

test.each([
  ['Q.850;cause=16;text="Normal call clearing"', 'normal'],
  ['Q.850;cause=127', 'normal'],
  ['SIP;cause=200;text="User hung up"', 'normal'],
  ['SIP;cause=488', 'aborted'],
  ['Q.850;cause=604;text="MEDIA_TIMEOUT"', 'aborted'],
  ['SIP;cause=408;text="Session timer expired"', 'session_expired'],
])('a BYE with the Reason %s is %s', (reason, diagnosis) => {
  expect(talking('10.0.0.9', 60_000).hangUp([['Reason', reason]]).diagnosis).toBe(diagnosis);
});

test('BYEs that cross are normal, although one gets 481', () => {
  const { answer, invite, phones } = talking('10.0.0.9', 60_000);
  phones.callerSends('BYE', 2, answer);
  phones.calleeSends('BYE', 1, invite);
  phones.callerAnswers(phones.atCaller('BYE'), 481);
  expect(phones.cdrs).toMatchObject([{ diagnosis: 'normal' }]);
});

test('a refused switch to fax is normal', () => {
  const { answer, hangUp, phones } = talking('10.0.0.9', 60_000);
  phones.callerSends('INVITE', 2, answer, { sdp: `${sdp('10.0.0.1')}m=image 4002 udptl t38\r\n` });
  phones.calleeAnswers(phones.atCallee('INVITE'), 488);
  expect(hangUp().diagnosis).toBe('normal');
});

test('a private media address behind a public one is suspect only in a short call', () => {
  expect(talking().hangUp()).toMatchObject({ diagnosis: 'private_media', suspect: 'caller' });
  expect(talking('10.0.0.9', 60_000).hangUp().diagnosis).toBe('normal');
});

test.each([{}, { capture: { recent: 0 } }])(
  'the CDR, the metric and the trace share the diagnosis, with the settings %j',
  async (settings) => {
    const { hangUp, phones } = talking('10.0.0.9', 60_000, settings);
    expect(hangUp([], 481)).toMatchObject({ diagnosis: 'bye_lost', suspect: 'callee' });
    expect(await phones.metric('rehome_call_diagnoses_total{diagnosis="bye_lost"}')).toBe(1);
    expect((await phones.ladders('--call-id', 'call'))[0].outcome).toMatchObject({
      diagnosis: 'bye_lost',
      hasFault: true,
      hints: expect.arrayContaining([expect.stringMatching(/^Likely cause of bye_lost/)]),
    });
    expect((await phones.trace()).stdout).toContain('* diagnosis bye_lost: the callee had left the call');
  },
);

test('strangers at any number of addresses share one count', () => {
  const phones = new TracedPhones({ routes: [] });
  for (let at = 0; at < 2_000; at++) {
    const text = requestText('INVITE', `sip:${at}@203.0.113.1`, { branch: String(at) });
    phones.receive(text.replace('Call-ID: x', `Call-ID: ${at}`), {
      ...CALLER,
      address: `198.51.${at >> 8}.${at % 256}`,
    });
    phones.clock.advance(100);
  }
  expect(phones.pod.diagnoses.counts.facts).toMatchObject([{ part: 'no_route', isOfStrangers: true }]);
});

test('two names for one static payload type are a common codec', () => {
  const phones = new TracedPhones();
  const offer = (name) => sdp('192.0.2.1', `rtpmap:18 ${name}/8000`).replace('AVP 8', 'AVP 18');
  phones.calleeAnswers(phones.invite({ sdp: offer('G729') }), 200, { sdp: offer('G729a') });
  phones.callerSends('BYE', 2, phones.atCaller('SIP/2.0 200'));
  phones.calleeAnswers(phones.atCallee('BYE'), 200);
  expect(phones.cdrs).toMatchObject([{ codec: '', diagnosis: 'normal' }]);
});
