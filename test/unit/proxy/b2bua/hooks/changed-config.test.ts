import { describe, expect, test } from '@jest/globals';
import { failure } from '../../../../../src/proxy/b2bua/hooks/hook-gate.ts';
import { AGENTS, AskingPod, HOOK, SIGNER } from './asking-pod.ts';

/** A call waits for the services of its route, and the config then loses its target and gives the route these settings. */
function waitingDuringChange(services: object, changes: object): AskingPod {
  const pod = new AskingPod(services);
  pod.call();
  const { live } = pod.pod;
  const { routes, targets } = live.current;
  live.replace({
    ...live.current,
    routes: [{ ...routes[0], ...changes }],
    targets: targets.filter(({ name }) => name !== 'pbx'),
  });
  return pod;
}

function callsAtAgents(pod: AskingPod): number {
  return AGENTS.flatMap((address) => pod.sentTo(address, 'INVITE')).length;
}

describe('a waiting call whose target is removed', () => {
  test.each([{}, failure('unreachable', 'down')])(
    'takes the new route after the reply %j of its hook',
    (reply) => {
      const pod = waitingDuringChange({ hook: { ...HOOK, onFailure: 'Default' } }, { to: 'agents' });
      pod.posted[0].answer(reply);
      pod.posted[1].answer(reply);
      expect(pod.posted.map(({ request }) => request.target)).toEqual(['pbx', 'agents']);
      expect(callsAtAgents(pod)).toBe(1);
    },
  );

  test('is signed again for the new target', () => {
    const pod = waitingDuringChange({ ask: { target: 'signer' } }, { to: 'agents' });
    pod.respond(SIGNER, 404);
    expect(callsAtAgents(pod)).toBe(0);
    pod.respond(SIGNER, 404);
    expect(callsAtAgents(pod)).toBe(1);
  });

  test('gets the response of a route that now rejects it', () => {
    const pod = waitingDuringChange({ hook: HOOK }, { to: undefined, reject: { status: 410 } });
    pod.posted[0].answer({});
    expect(pod.statuses).toEqual([100, 410]);
  });

  test('can be cancelled during the second question', () => {
    const pod = waitingDuringChange({ hook: HOOK }, { to: 'agents' });
    pod.posted[0].answer({});
    pod.cancel();
    expect(pod.statuses).toEqual([100, 487]);
    expect(pod.posted[1].isStopped).toBe(true);
  });
});
