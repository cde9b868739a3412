import { expect } from '@jest/globals';
import { pathProblems } from '../../../src/proxy/admin/problems/path-problems.ts';
import { podAt } from './sip-network.ts';

/** What the traces of broken paths ask of a `CallWorld`. */

export const unready = (world) => world.pods.filter((pod) => world.proxy(pod).unreadyReason() !== '');
export const problemsOf = (world, pod) => pathProblems(world.proxy(pod).pod).map(({ what }) => what);
export const podsWithProblems = (world) => world.pods.filter((pod) => problemsOf(world, pod).length > 0);

/** The requests with this method that have left the pods for an endpoint, with their retransmissions. */
export function sentTo(world, endpoint, method) {
  return world.sip.tap
    .filter((each) => each.endpoint === endpoint && !each.isSent && each.message.isRequest)
    .filter(({ message }) => message.method === method)
    .map((each) => ({ ...each, pod: podAt(each.pod) }));
}

export const reinvitesTo = (world, endpoint) =>
  sentTo(world, endpoint, 'INVITE').filter(({ message }) => message.toTag !== '');

/** Both ends of each call send a digit, which gets its 200. */
export async function expectDigits(world, calls) {
  const statuses = calls.flatMap(({ callee, caller, name }) =>
    [caller, callee].map((end) => {
      const result = { name, status: 0 };
      end?.send('INFO', [], (status) => (result.status = status));
      return result;
    }),
  );
  await world.run(1_000);
  expect(statuses.filter(({ status }) => status !== 200)).toEqual([]);
}

export async function expectCleanEnd(world, calls) {
  expect(calls.map((call) => world.actors(call).length)).toEqual(calls.map(() => 1));
  for (const call of calls) call.caller.hangUp();
  world.people.areLeaving = true;
  expect(await world.finish()).toEqual([]);
}
