import { endpointsOf, isSelective } from '../peers/peer-plan.ts';
import { isRequest, isSameTransaction, type History } from '../rules/history.ts';
import { MOVED, UNREACHED, type Harm } from './harms.ts';
import type { Recording } from './play.ts';
import { serversOf, SITE_OF } from './setup.ts';

export const OTHERS_UNHARMED = "one peer's habit neither harms nor moves a call between other peers";
export const ONE_POD_SUFFICES =
  'a call connects if some pod reaches each of its peers, and its requests arrive';

/** A caller that cancels sooner may have been faster than its INVITE. */
const HASTY_MS = 4_100;

/** The rule that any harm to this call breaks; undefined if something has failed in the run. */
export function peerRuleFor({ call }: History, run: Recording): string | undefined {
  if (run.scenario.only !== 'none') return undefined;
  return hasSelectivePeer(call, run) ? ONE_POD_SUFFICES : OTHERS_UNHARMED;
}

/** The harms that break no rule of SIP: a move without a reason, and a callee that never rings. */
export function* peerHarms(history: History, run: Recording): Generator<Harm> {
  const { call, cdrs, invite, outcome } = history;
  if (!invite) return;
  const moved = cdrs.find(({ pods }) => pods.length > 1);
  if (moved && peerRuleFor(history, run) === OTHERS_UNHARMED && !hasJoinedItsServer(history, run))
    yield { call, rule: MOVED, entry: invite, text: `began a call that was at ${moved.pods.join(' and ')}` };
  // A 503 is counted as a refusal already.
  if (outcome && outcome.message.status !== 503 && isUnreached(history, run))
    yield {
      call,
      rule: UNREACHED,
      entry: invite,
      text: `got ${outcome.message.status}, and nobody was rung`,
    };
}

/** Whether a call has moved once, from another site into the only site that reaches its server (protocol §11). */
export function hasJoinedItsServer({ cdrs, ends }: History, { scenario }: Recording): boolean {
  const [first, second, third] = cdrs.at(-1)?.pods.map((pod) => SITE_OF[pod]) ?? [];
  if (scenario.servers !== 'private' || !second || third || first === second) return false;
  return serversOf(scenario).some(
    ({ address, site }) => site === second && ends.some(({ endpoint }) => endpoint === address),
  );
}

function hasSelectivePeer(call: string, { peerCalls }: Recording): boolean {
  return Object.values(peerCalls.get(call) ?? {}).some((peer) => peer && isSelective(peer.plan));
}

function isUnreached(history: History, { peerCalls }: Recording): boolean {
  const { call, invites, outcome, rings, sent } = history;
  const callee = peerCalls.get(call)?.callee;
  const isHasty = sent.some((entry) => isRequest(entry, 'CANCEL') && entry.atMs < invites[0].atMs + HASTY_MS);
  if (!callee || callee.refusedCalls.has(call) || isHasty || history.isOrderedAt(outcome.atMs)) return false;
  return !sent.some(
    (entry) =>
      endpointsOf(callee.plan).includes(entry.endpoint) &&
      ![401, 403].includes(entry.message.status) &&
      rings.some((ring) => isSameTransaction(ring, entry)),
  );
}
