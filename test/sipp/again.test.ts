import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { LedgerEntry } from '../../workbench/phones/call-ledger.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import {
  ENDS,
  Fleet,
  hangUp,
  holdAndResume,
  rehomeFaults,
  requestThrough,
  type End,
  type HeldCall,
} from './fleet.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 10;
const SETTLES_MS = 1_000;
const WAKES_MS = 2_000;

nightlyDescribe('pods that return after a failure', () => {
  let fleet: Fleet;

  beforeEach(async () => {
    // On a busy machine, quick timers give up on a hold that waits behind the INFOs of its call.
    const phone = { timing: { t1Ms: 500, t2Ms: 4_000 } };
    fleet = await Fleet.start({ caller: phone, callee: phone });
  }, TIMEOUT_MS);

  afterEach(async () => {
    await fleet.stop();
  });

  /** Kills or freezes the pods of these calls and waits until the calls have moved. */
  async function failOver(calls: HeldCall[], signal: NodeJS.Signals): Promise<void> {
    const pods = new Set(calls.map((call) => call.pod));
    for (const pod of pods) {
      pod.signal(signal);
      if (signal === 'SIGKILL') await pod.ended();
    }
    await fleet.allRehomed(calls);
  }

  function shown(call: HeldCall): StaticPod {
    const pod = fleet.podShown(call, 'caller');
    if (pod === undefined) throw new Error(`${call.caller.name} is at no pod`);
    return pod;
  }

  test(
    'carry one call through three failovers, each dead pod being restarted',
    async () => {
      const [first] = await fleet.hold(1, fleet.pod(0));
      if (first === undefined) throw new Error('no call');
      let call = first;
      const faults: string[] = [];
      for (let round = 1; round <= 3; round += 1) {
        const dead = call.pod;
        await failOver([call], 'SIGKILL');
        faults.push(...ENDS.flatMap((end) => rehomeFaults(fleet, call, end)));
        call = { ...call, pod: shown(call) };
        await holdAndResume(call, round % 2 === 0 ? 'caller' : 'callee');
        dead.start();
        await fleet.cluster.ready();
        // The restarted pod must have a copy before the next failure.
        await pause(WAKES_MS);
      }
      await hangUp(call, 'callee');
      expect([...faults, ...call.caller.ledger.errors, ...call.callee.ledger.errors]).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'send no request for their old calls after a SIGSTOP and SIGCONT, and relay those that they get',
    async () => {
      const sleeper = fleet.pod(0);
      const calls = await fleet.hold(CALLS, sleeper);
      await failOver(calls, 'SIGSTOP');
      await pause(SETTLES_MS);
      const seen = sentBy(sleeper, calls);
      expect(seen).not.toContainEqual([]);
      sleeper.signal('SIGCONT');
      await pause(WAKES_MS);
      expect(sentBy(sleeper, calls)).toEqual(seen);
      for (const call of calls) {
        for (const end of ENDS) expect(await requestThrough(call, end, sleeper)).toBe(200);
      }
      for (const call of calls) await hangUp(call, 'callee');
      expect(calls.flatMap((call) => ENDS.flatMap((end) => call[end].ledger.errors))).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'relay requests that still reach their old address after a restart',
    async () => {
      const restarted = fleet.pod(0);
      const calls = await fleet.hold(CALLS, restarted);
      await failOver(calls, 'SIGKILL');
      restarted.start();
      await fleet.cluster.ready();
      for (const call of calls) {
        for (const end of ENDS) expect(await requestThrough(call, end, restarted)).toBe(200);
        await hangUp(call, 'caller');
      }
    },
    TIMEOUT_MS,
  );

  test(
    'let a request reach the far end through any of them',
    async () => {
      const [call] = await fleet.hold(1, fleet.pod(0));
      if (call === undefined) throw new Error('no call');
      const ways = fleet.pods.flatMap((pod) => ENDS.map((end): [End, StaticPod] => [end, pod]));
      for (const [end, pod] of ways) expect(await requestThrough(call, end, pod)).toBe(200);
      await hangUp(call, 'caller');
    },
    TIMEOUT_MS,
  );

  test(
    'take over calls in which both ends keep sending requests',
    async () => {
      const calls = await fleet.hold(CALLS, fleet.pod(0));
      const quiet = [fleet.callers.keepSending('INFO', 250), fleet.callees.keepSending('INFO', 250)];
      await failOver(calls, 'SIGKILL');
      await pause(WAKES_MS);
      for (const stop of quiet) stop();
      // A last INFO of the callee that crossed the BYE would rightly get 481.
      for (const call of calls) await holdAndResume(call, 'callee');
      for (const call of calls) await hangUp(call, 'caller');
      const refused = calls.flatMap((call) => ENDS.flatMap((end) => call[end].ledger.errors));
      // Requests to the dead process are lost; no other fault is acceptable.
      expect(refused.filter((error) => !error.startsWith('no response to INFO at'))).toEqual([]);
    },
    TIMEOUT_MS,
  );
});

/** The messages that the ends of all calls have received from a pod. On a busy machine, other pods may still be retransmitting. */
function sentBy(pod: StaticPod, calls: readonly HeldCall[]): string[][] {
  const host = `${pod.place.public.address}:`;
  const isFromPod = ({ contact, text, way }: LedgerEntry): boolean =>
    way === 'received' && (text.includes(`SIP/2.0/UDP ${host}`) || contact.startsWith(host));
  return calls.flatMap((call) =>
    ENDS.map((end) => call[end].ledger.entries.filter(isFromPod).map(({ text }) => text.split('\r\n')[0])),
  );
}
