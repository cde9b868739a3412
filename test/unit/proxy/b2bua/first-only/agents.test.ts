import { describe, expect, test } from '@jest/globals';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import {
  directionOf,
  H,
  parseMessage,
  versionOf,
  type HeaderLine,
  type SipMessage,
} from '../../../../../src/sip/index.ts';
import {
  ONE,
  ReplacingPod,
  sdpAt,
  takingCalls,
  TWO,
  type Content,
} from '../../failover/server-replacement/replacing-pod.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, type TestPod } from '../../test-pod.ts';
import { CALLEE, TwoPhones } from '../../two-phones.ts';
import { FakeRelay } from '../../media/fake-relay.ts';
import { reply } from '../../media/media-pod.ts';

const FIRST_ONLY = { endpoints: { offers: 'FirstOnly' } };
const HOLD = { sdp: sdpAt(CALLER.address, 'a=sendonly') };
const KEY = { type: 'application/dtmf-relay', sdp: 'Signal=5\r\nDuration=160\r\n' };
const TIMER: HeaderLine = [H.Supported, 'timer'];

/** The responses to the caller, with their retransmissions. */
function responsesOf({ sent }: TestPod): SipMessage[] {
  const texts = sent.filter(
    ({ flow, text }) => flow.address === CALLER.address && text.startsWith('SIP/2.0'),
  );
  return texts.map(({ text }) => parseMessage(text) as SipMessage);
}

/** A call to an agent. */
class AgentCall extends ReplacingPod {
  readonly success: SipMessage;
  #cseq = 100;

  constructor(content: Content = {}, target: object = FIRST_ONLY, settings = {}) {
    super(target, true, undefined, settings);
    this.success = this.talk(content);
  }

  /** The methods that the agent has got within its call. */
  get methods(): string[] {
    const [{ callId }] = this.callsAt(ONE);
    return this.sentTo(ONE).flatMap((each) => (each.isRequest && each.callId === callId ? each.method : []));
  }

  /** A request of the caller; returns its final response. */
  ask(method: string, content: Content = {}): SipMessage {
    const cseq = ++this.#cseq;
    this.callerSends(method, this.success, content, cseq);
    this.run(20);
    const response = this.sentTo(CALLER.address, 'SIP/2.0').findLast((each) => each.cseq === cseq);
    if (method === 'INVITE' && response.status === 200) this.callerSends('ACK', this.success, {}, cseq);
    return response;
  }
}

describe('an agent with offers: FirstOnly', () => {
  test('gets silence through a hold of five minutes, no request, and no silence afterwards', () => {
    const pod = new AgentCall({}, FIRST_ONLY, { calls: { keepAlive: {} } });
    pod.run(5_000);
    expect(pod.relay.played).toEqual([]);
    expect(directionOf(pod.ask('INVITE', HOLD).body)).toBe('recvonly');
    for (let seconds = 0; seconds < 360; seconds += 3) {
      pod.run(3_000);
      expect(pod.relay.played.splice(0)).toContain('callee tone');
    }
    expect(directionOf(pod.ask('INVITE', { sdp: sdpAt(CALLER.address) }).body)).toBe('sendrecv');
    pod.run(5_000);
    expect([pod.relay.played, pod.methods]).toEqual([[], ['INVITE', 'ACK']]);
  });

  test('gets no silence on top of music on hold', () => {
    const pod = new AgentCall();
    let callerPackets = 0;
    pod.relay.measure = () => ({ callerPackets: ++callerPackets, calleePackets: 0, mos: 0 });
    pod.ask('INVITE', HOLD);
    pod.run(10_000);
    expect(pod.relay.played).toEqual([]);
  });

  test('gets holds and session timers as before without the setting, and the relay plays nothing', () => {
    const pod = new AgentCall({ headers: [TIMER, [H.SessionExpires, '1800']] }, {});
    pod.ask('INVITE', HOLD);
    pod.run(5_000);
    expect([directionOf(pod.sentTo(ONE, 'INVITE')[1].body), pod.relay.played]).toEqual(['sendonly', []]);
    expect(pod.callsAt(ONE)[0].get(H.SessionExpires)).toBe('1800');
  });

  test('has its session refreshed by the pod when that is its turn', () => {
    const pod = new AgentCall({ headers: [TIMER, [H.SessionExpires, '90;refresher=uas']] });
    const headers: HeaderLine[] = [[H.SessionExpires, '90;refresher=uac']];
    pod.behaviours.set(CALLER.address, () => ({ status: 200, headers }));
    expect(pod.success.get(H.SessionExpires)).toBe('90;refresher=uas');
    pod.run(150_000);
    expect([pod.sentTo(CALLER.address, 'INVITE').length, pod.methods]).toEqual([3, ['INVITE', 'ACK']]);
  });

  test.each(['UPDATE', 'INVITE'])(
    'stays in a call that is refreshed by %s, until the refreshes stop',
    (method) => {
      const headers: HeaderLine[] = [TIMER, [H.SessionExpires, '90']];
      const pod = new AgentCall({ headers });
      for (let refreshes = 0; refreshes < 3; refreshes++) {
        pod.run(45_000);
        const response = pod.ask(method, { headers, sdp: method === 'INVITE' ? sdpAt(CALLER.address) : '' });
        expect([response.get(H.SessionExpires), response.get(H.Require)]).toEqual([
          '90;refresher=uac',
          'timer',
        ]);
        expect(response.body).toBe(method === 'INVITE' ? pod.success.body : '');
      }
      expect(pod.methods).toEqual(['INVITE', 'ACK']);
      pod.run(90_000);
      expect(pod.methods).toEqual(['INVITE', 'ACK', 'BYE']);
    },
  );

  test('has the 200 to a re-INVITE in the record, which is retransmitted until its ACK', () => {
    const pod = new AgentCall();
    const successes = (): SipMessage[] => responsesOf(pod).filter(({ cseq }) => cseq === 50);
    pod.callerSends('INVITE', pod.success, HOLD, 50);
    pod.run(2_000);
    const copy = decodeRecord(encodeRecord(pod.call.record));
    expect([copy.open.at(-1).answer, copy.callerHolds]).toEqual([successes()[0].text, true]);
    expect(Number(versionOf(successes()[0].body))).toBe(Number(versionOf(pod.success.body)) + 1);
    pod.callerSends('ACK', pod.success, {}, 50);
    pod.run(10_000);
    expect([successes().length, pod.methods]).toEqual([3, ['INVITE', 'ACK']]);
  });

  test('gets a key once, when the relay can play it, and only so many keys wait', () => {
    const pod = new AgentCall();
    pod.relay.playsKeys = false;
    const statuses = Array.from({ length: 33 }, () => pod.ask('INFO', KEY).status);
    expect(statuses).toEqual([...Array<number>(32).fill(200), 500]);
    expect(decodeRecord(encodeRecord(pod.call.record)).legs[1].firstOnly.keys).toHaveLength(32);
    let callerPackets = 0;
    pod.relay.measure = () => ({ callerPackets: ++callerPackets, calleePackets: 0, mos: 0 });
    pod.relay.playsKeys = true;
    pod.relay.played.length = 0;
    pod.run(3_000);
    expect([pod.relay.played, pod.methods]).toEqual([Array(32).fill('caller 5 160'), ['INVITE', 'ACK']]);
  });

  test.each([
    ['OPTIONS', {}, 200],
    ['INFO', {}, 200],
    ['INFO', { type: 'text/plain', sdp: 'hello' }, 415],
    ['MESSAGE', { type: 'text/plain', sdp: 'hello' }, 405],
    ['UPDATE', { sdp: sdpAt(CALLER.address).replace('audio 4000 RTP/AVP 0', 'image 4000 udptl t38') }, 488],
    ['INVITE', { sdp: sdpAt(CALLER.address).replace('AVP 0', 'AVP 18') }, 488],
  ])('does not get %s with %j, which the pod answers with %i', (method, content, status) => {
    const pod = new AgentCall();
    const notes: string[] = [];
    pod.runtime.decisions.tap = { aboutRequest: () => undefined, aboutCall: (_, code) => notes.push(code) };
    expect([pod.ask(method, content).status, pod.methods]).toEqual([status, ['INVITE', 'ACK']]);
    expect(notes).toEqual(status === 200 ? [] : ['failed']);
    expect(pod.ask('INVITE', HOLD).status).toBe(200);
  });

  test('gets a MESSAGE if its Allow lists that method', () => {
    const pod = new ReplacingPod(FIRST_ONLY, true);
    pod.behaviours.set(ONE, takingCalls({ status: 200, headers: [[H.Allow, 'INVITE, MESSAGE']] }));
    const success = pod.talk();
    pod.callerSends('MESSAGE', success, { type: 'text/plain', sdp: 'hello' });
    expect(pod.sentTo(ONE, 'MESSAGE')).toHaveLength(1);
    expect(success.get(H.Allow)).toBe('INVITE, MESSAGE, ACK, CANCEL, BYE, OPTIONS, PRACK, UPDATE, INFO');
  });

  test('has what the pod answers listed in each 200, although it writes no Allow', () => {
    const pod = new AgentCall();
    const responses = [
      pod.success,
      ...['INVITE', 'UPDATE'].map((method) => pod.ask(method, HOLD)),
      pod.ask('OPTIONS'),
    ];
    for (const response of responses) {
      expect(response.get(H.Allow)).toBe('INVITE, ACK, CANCEL, BYE, OPTIONS, PRACK, UPDATE, INFO');
      expect(response.list(H.Supported)).toEqual(expect.arrayContaining(['100rel', 'timer']));
    }
  });

  describe('and a caller that requires preconditions', () => {
    const withStatus = (local: string): Content => ({
      headers: [[H.Require, 'precondition']],
      sdp: sdpAt(
        CALLER.address,
        `a=curr:qos local ${local}`,
        'a=curr:qos remote none',
        'a=des:qos mandatory local sendrecv',
        'a=des:qos optional remote send',
      ),
    });

    test('never sees them, and the caller learns that they are met', () => {
      const pod = new AgentCall(withStatus('sendrecv'));
      const [invite] = pod.callsAt(ONE);
      expect([invite.has(H.Require), invite.body.includes('qos')]).toEqual([false, false]);
      expect(pod.success.body.match(/a=.*qos.*/g)).toEqual([
        'a=curr:qos remote sendrecv',
        'a=curr:qos local sendrecv',
        'a=des:qos mandatory remote sendrecv',
        'a=des:qos optional local recv',
      ]);
      expect(pod.ask('INVITE', withStatus('sendrecv')).body).toBe(pod.success.body);
    });

    test('is not called before they are met: the pod declines them', () => {
      const pod = new AgentCall(withStatus('none'));
      expect([pod.success.status, pod.success.get(H.Unsupported), pod.callsAt(ONE)]).toEqual([
        420,
        'precondition',
        [],
      ]);
    });

    test('keeps its session if a later offer has unmet ones', () => {
      const pod = new AgentCall();
      expect([pod.ask('UPDATE', withStatus('none')).status, pod.methods]).toEqual([420, ['INVITE', 'ACK']]);
    });
  });

  test('has its own hold passed on, and does not learn of the hold of the caller from the answer', () => {
    const pod = new AgentCall();
    pod.ask('INVITE', HOLD);
    const directions = ['sendonly', 'sendrecv'].map((direction, index) => {
      const answer = sdpAt(CALLER.address, index === 0 ? 'a=inactive' : 'a=sendonly');
      pod.behaviours.set(CALLER.address, () => ({ status: 200, sdp: answer }));
      pod.serverSends(ONE, 'INVITE', { sdp: sdpAt(ONE, `a=${direction}`) }, 5 + index);
      pod.serverSends(ONE, 'ACK', {}, 5 + index);
      const [offered, answered] = [pod.sentTo(CALLER.address, 'INVITE'), pod.sentTo(ONE, 'SIP/2.0 200')];
      return [offered, answered].map((messages) => directionOf(messages.at(-1).body));
    });
    expect(directions).toEqual([
      ['sendonly', 'recvonly'],
      ['sendrecv', 'sendrecv'],
    ]);
  });

  test('repeats its unchanged offer during a hold without the mirror of that hold', () => {
    const pod = new AgentCall();
    pod.ask('INVITE', HOLD);
    pod.serverSends(ONE, 'INVITE', { sdp: sdpAt(ONE) }, 5);
    expect(directionOf(pod.sentTo(CALLER.address, 'INVITE')[0].body)).toBe('sendrecv');
  });

  test('is replaced during a hold by an agent that is offered no hold, and gets no request at its end', () => {
    const pod = new AgentCall();
    pod.ask('INVITE', HOLD);
    pod.behaviours.set(CALLER.address, () => ({ status: 200, ...HOLD }));
    pod.kill(ONE);
    expect(pod.callsAt(TWO).map(({ body }) => directionOf(body))).toEqual(['sendrecv']);
    expect(directionOf(pod.ask('INVITE', { sdp: sdpAt(CALLER.address) }).body)).toBe('sendrecv');
    expect([pod.sentTo(TWO, 'INVITE').length, pod.sentTo(TWO, 'ACK').length]).toEqual([1, 1]);
  });

  test('has a caller that holds while the relay fails, and that is offered no mirror of its hold later', () => {
    const pod = new AgentCall();
    const serve = pod.relay.serve.bind(pod.relay);
    pod.relay.serve = (requests) => {
      for (const { settled } of requests.splice(0)) settled(reply('error'));
    };
    expect(directionOf(pod.ask('INVITE', HOLD).body)).toBe('recvonly');
    pod.relay.serve = serve;
    pod.behaviours.set(CALLER.address, () => ({ status: 200, ...HOLD }));
    pod.pod.mediaMoves.check(false);
    pod.run(5_000);
    expect(pod.sentTo(CALLER.address, 'INVITE').map(({ body }) => directionOf(body))).toEqual(['sendrecv']);
  });

  test('gets only one re-INVITE after the loss of its relay, even if it refuses', () => {
    const pod = new AgentCall({}, { ...FIRST_ONLY, contact: '10.0.0.100:5060' });
    pod.behaviours.set(ONE, ({ method }) => ({ status: method === 'INVITE' ? 488 : 200 }));
    const serve = pod.relay.serve.bind(pod.relay);
    pod.relay.serve = (requests) => {
      for (const { command } of requests) command['sdp'] &&= command['sdp'].replace('4000', '5000');
      serve(requests);
    };
    pod.pod.media.noteLost(pod.call);
    pod.pod.mediaMoves.check(false);
    pod.run(120_000);
    expect(pod.methods).toEqual(['INVITE', 'ACK', 'INVITE', 'ACK']);
  });
});

describe('a new call to a target with offers: FirstOnly', () => {
  const REQUIRED: HeaderLine[] = [[H.Require, '100rel']];
  const PLAIN = '10.0.0.10';

  function start(content: Content): { pod: TwoPhones; sent: SipMessage } {
    const pod = new TwoPhones(
      proxyConfig({
        routes: [{ from: 'public', to: 'agents', overflow: ['plain'], via: 'trunk', media: 'relays' }],
        targets: [
          { name: 'agents', addresses: [CALLEE.address], ...FIRST_ONLY },
          { name: 'plain', addresses: [PLAIN] },
          { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} },
        ],
      }),
    );
    const relay = new FakeRelay();
    const serve = (): void => relay.serve(pod.relayed);
    pod.pod.relays.start(pod.config.targets);
    serve();
    const receive = pod.receive.bind(pod);
    pod.receive = (...given) => {
      receive(...given);
      serve();
    };
    return { pod, sent: pod.invite(content) };
  }

  function statusesOf(pod: TwoPhones): number[] {
    return responsesOf(pod)
      .filter(({ method, status }) => method === 'INVITE' && status > 100)
      .map(({ status }) => status);
  }

  function prack(pod: TwoPhones, cseq: number, response: SipMessage): void {
    pod.callerSends('PRACK', cseq, response, { headers: [[H.RAck, `${response.get(H.RSeq)} 1 INVITE`]] });
  }

  test('sends one reliable response at a time, repeats it, and holds the 200 back until its description has a PRACK', () => {
    const { pod, sent } = start({ sdp: sdpAt(CALLER.address), headers: REQUIRED });
    expect(sent.has(H.Require)).toBe(false);
    pod.calleeAnswers(sent, 180);
    pod.calleeAnswers(sent, 183, { sdp: sdpAt(CALLEE.address) });
    pod.clock.advance(600);
    expect(statusesOf(pod)).toEqual([180, 180]);
    const ringing = pod.atCaller('SIP/2.0 180');
    prack(pod, 2, ringing);
    pod.calleeAnswers(sent, 200, { sdp: sdpAt(CALLEE.address) });
    const progress = pod.atCaller('SIP/2.0 183');
    expect([statusesOf(pod), Number(progress.get(H.RSeq))]).toEqual([
      [180, 180, 183],
      Number(ringing.get(H.RSeq)) + 1,
    ]);
    prack(pod, 3, progress);
    pod.clock.advance(400);
    expect([statusesOf(pod), pod.sentTo(CALLEE.address, 'PRACK')]).toEqual([[180, 180, 183, 200], []]);
  });

  test('ends the dialog of an agent whose 200 waits for a PRACK when the caller cancels', () => {
    const { pod, sent } = start({ sdp: sdpAt(CALLER.address), headers: REQUIRED });
    pod.calleeAnswers(sent, 183, { sdp: sdpAt(CALLEE.address) });
    pod.calleeAnswers(sent, 200, { sdp: sdpAt(CALLEE.address) });
    const via = pod.atCaller('SIP/2.0 183').vias[0];
    const lines = [
      'CANCEL sip:callee@203.0.113.1 SIP/2.0',
      `Via: ${via}`,
      'From: <sip:caller@example.com>;tag=caller',
    ];
    pod.receive(
      [...lines, 'To: <sip:callee@example.com>', 'Call-ID: call', 'CSeq: 1 CANCEL', '', ''].join('\r\n'),
    );
    pod.clock.advance(600);
    expect([statusesOf(pod)[1], pod.sentTo(CALLEE.address, 'BYE').length > 0]).toEqual([487, true]);
  });

  test("passes the agent's refusal on, even before the PRACK", () => {
    const { pod, sent } = start({ headers: REQUIRED });
    pod.calleeAnswers(sent, 183, { sdp: sdpAt(CALLEE.address) });
    pod.calleeAnswers(sent, 486);
    expect(statusesOf(pod)).toEqual([183, 486]);
  });

  test('makes an offer only to the agent, and not to the target that takes its overflow', () => {
    const { pod, sent } = start({ headers: REQUIRED });
    expect(sent.body).toContain('RTP/AVP 0 8 9 101');
    pod.calleeAnswers(sent, 503);
    const [next] = pod.sentTo(PLAIN, 'INVITE');
    expect([next.body, next.get(H.Require)]).toEqual(['', '100rel']);
  });
});
