import { formatHostPort } from '../../../common/host-port.ts';
import { transportParameter, type Hop } from '../../../dialog/addresses/hop.ts';
import { rewriteAddress, rewriteOwnRequest, type Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { SILENT, type Finding } from '../../../policy/reach/entry.ts';
import { H, MessageEdit, parseMessage, SipMessage, withDomain } from '../../../sip/index.ts';
import type { RandomSource, Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { ClientHandle, ClientUser } from '../../transactions/handles.ts';
import { writeOptions } from '../../transactions/options-request.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';

/** How long a check waits for its response, in ms. */
export const CHECK_MS = 2_500;

/** The settings that shape the calls to a target, and that its probes imitate. */
export interface CallTraits {
  /** Rules of the route and of the target, in this order. */
  readonly rewrites: readonly Rewrite[];
  /** `host:port` in their Contact, if not that of the pod. */
  readonly stableContact: string | undefined;
}

const NO_TRAITS: CallTraits = { rewrites: [], stableContact: undefined };

/** Where an OPTIONS goes. */
export interface Probed {
  readonly flow: Flow;
  readonly address: TargetServer;
  readonly calls: CallTraits | undefined;
}

/** Returns what a check has found so far. */
export type Outcome = () => Finding;

export interface CheckParts {
  readonly listeners: Listeners;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
}

/** Sends an OPTIONS from this pod, even if its path is broken; undefined if the pod has no listener for it. */
export function sendProbe(
  { listeners, runtime, transactions }: CheckParts,
  { address, calls = NO_TRAITS, flow }: Probed,
  user: ClientUser,
): ClientHandle | undefined {
  const hop = listeners.newHop(flow.listener, flow.transport);
  if (!hop) return undefined;
  const text = writeProbe(address, calls, hop, runtime.random);
  return transactions.openClient(
    { text, method: 'OPTIONS', branch: hop.branch, flow: { ...flow, way: 'direct' }, isProbe: true },
    user,
  );
}

/** Sends an OPTIONS that waits for {@link CHECK_MS}. Any response counts, and `settled` gets the last one. */
export function sendCheck(parts: CheckParts, probed: Probed, settled?: (finding: Finding) => void): Outcome {
  let finding = SILENT;
  const request = sendProbe(parts, probed, {
    response: ({ status }) => {
      finding = { state: 'reached', status };
      if (status >= 200) settled?.(finding);
    },
    failed: () => settled?.(finding),
  });
  if (request)
    new SilenceTimer(parts.runtime, CHECK_MS, () => {
      parts.transactions.giveUp(request);
    });
  return () => finding;
}

/**
 * Writes the OPTIONS that probes a server of a target. Carriers find a trunk by the names and headers of a request, so these
 * are the ones that a call has. It names no user, because it is for the server itself (RFC 3261 §11).
 */
function writeProbe(
  { address, port, uriHost }: TargetServer,
  { rewrites, stableContact }: CallTraits,
  hop: Hop,
  random: RandomSource,
): string {
  const uri = `sip:${uriHost ?? formatHostPort(address, port)}${transportParameter(hop.transport)}`;
  const text = writeOptions(
    inDomainOf('requestUri', uri, rewrites),
    { ...hop, contact: stableContact ?? hop.contact },
    random,
  );
  const options = parseMessage(text);
  if (!(options instanceof SipMessage)) return text;
  const edit = new MessageEdit(options);
  edit.set(H.From, rewriteAddress(options.from, rewrites, 'from'));
  edit.set(H.To, `<${inDomainOf('to', options.requestUri, rewrites)}>`);
  return rewriteOwnRequest(edit.toString(), rewrites);
}

function inDomainOf(which: 'requestUri' | 'to', uri: string, rewrites: readonly Rewrite[]): string {
  const domain = rewrites.map((rewrite) => rewrite[which]?.domain).findLast((each) => each !== undefined);
  return domain === undefined ? uri : withDomain(uri, domain);
}
