import { describe, expect, test } from '@jest/globals';
import { ONE, PLAIN, ReplacingPod, sdpAt, TWO } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';

const TIMEOUT = { mediaTimeout: '10s' };
const LONG_CALL_MS = 340_000;

/** A call to an agent, in which the caller sends RTP all the time. */
class AgentCall extends ReplacingPod {
  isSpeaking = true;
  readonly success;

  constructor(whenServerLost: string, calls = {}) {
    super({ endpoints: { offers: 'FirstOnly' }, whenServerLost }, true, undefined, { calls });
    const counts = { callerPackets: 0, calleePackets: 0, mos: 0 };
    this.relay.measure = () => {
      counts.callerPackets++;
      if (this.isSpeaking) counts.calleePackets++;
      return { ...counts };
    };
    this.success = this.talk();
    this.run(20_000);
  }

  /** The agent stops its RTP, and answers requests in its call with this status. */
  fallSilent(status: number | undefined): void {
    this.isSpeaking = false;
    this.behaviours.set(ONE, (request) => (request.toTag === '' ? PLAIN(request) : status && { status }));
  }

  get questions(): number {
    const asked = this.sentTo(ONE, 'OPTIONS').filter(({ toTag }) => toTag !== '');
    return new Set(asked.map(({ branch }) => branch)).size;
  }
}

describe('with calls.mediaTimeout, when only the RTP of an agent stops', () => {
  test('HangUp ends the call at both ends, and bills it until then', () => {
    const pod = new AgentCall('HangUp', TIMEOUT);
    pod.fallSilent(481);
    pod.run(9_000);
    expect(pod.reasons).toEqual([]);
    pod.run(9_000);
    expect([pod.reasons, pod.sentTo(ONE, 'BYE').length]).toEqual([[expect.stringContaining('no media')], 1]);
    const [{ answer, cause, lastAlive }] = pod.cdrs;
    expect([cause, Math.ceil((Date.parse(lastAlive) - Date.parse(answer)) / 10_000)]).toEqual([
      'server_lost',
      2,
    ]);
  });

  test('Replace gives the caller another agent', () => {
    const pod = new AgentCall('Replace', TIMEOUT);
    pod.isSpeaking = false;
    pod.run(18_000);
    expect([pod.reasons, pod.callsAt(TWO).length]).toEqual([[], 1]);
  });

  test.each([
    [481, 1],
    [200, 0],
  ])('Keep asks the agent once, and its %i ends %i calls', (status, ended) => {
    const pod = new AgentCall('Keep', TIMEOUT);
    pod.fallSilent(status);
    pod.run(60_000);
    expect([pod.questions, pod.cdrs.length]).toEqual([1, ended]);
  });

  test('nothing happens during a hold', () => {
    const pod = new AgentCall('HangUp', TIMEOUT);
    pod.callerSends('UPDATE', pod.success, { sdp: sdpAt(CALLER.address, 'a=sendonly') }, 5);
    pod.fallSilent(481);
    pod.run(LONG_CALL_MS);
    expect([pod.questions, pod.cdrs]).toEqual([0, []]);
  });
});

describe('the check of long calls', () => {
  test('sends nothing to an agent that sends RTP', () => {
    const pod = new AgentCall('HangUp');
    pod.run(LONG_CALL_MS);
    expect([pod.questions, pod.cdrs]).toEqual([0, []]);
  });

  test.each([{}, { keepAlive: {} }])(
    'ends the call that a silent agent denies within six minutes (%j)',
    (calls) => {
      const pod = new AgentCall('Keep', calls);
      pod.fallSilent(481);
      pod.run(LONG_CALL_MS);
      expect([pod.questions, pod.reasons.length]).toEqual([1, 1]);
    },
  );

  test.each([200, 405, undefined])('leaves its call to a silent agent that answers %s', (status) => {
    const pod = new AgentCall('HangUp');
    pod.fallSilent(status);
    pod.run(status ? 2 * LONG_CALL_MS : LONG_CALL_MS + 40_000);
    expect([pod.questions, pod.cdrs]).toEqual([1, []]);
  });
});
