import { sortedBy } from '../../common/order.ts';
import { isSecure } from '../../common/transport.ts';
import type { CalleeStart } from '../../dialog/record/call-start.ts';
import { rewriteUri } from '../../dialog/rewriting/rewrite.ts';
import { DIALLED_ACCOUNT } from '../../schema/config/account-settings.ts';
import { asRequestUri, isSips, parseUri, uriPort, withUser, type SipMessage } from '../../sip/index.ts';
import { numberKey } from '../base/accounts/account-numbers.ts';
import { accountKey, accountKeyIn, type Accounts } from '../base/accounts/accounts.ts';
import type { Binding } from './location/binding.ts';
import { legAt, type Flow } from '../transport/flow.ts';
import type { Route } from './routes/routes.ts';
import { asksForTls } from './routes/tls-demands.ts';

/** The key of the account that gets a request on this route; undefined if its target has addresses. */
export function calledAccount(route: Route, request: SipMessage, accounts: Accounts): string | undefined {
  if (route.account === undefined) return undefined;
  return route.account === DIALLED_ACCOUNT
    ? accounts.keyFor(accountKeyIn(calledUri(route, request)), route.via)
    : accountKey(route.account);
}

/**
 * The bindings of a route's account as addresses. An endpoint that has registered the dialled number comes first. It gets its own Contact,
 * like one that is called by its name. A PBX gets the dialled number.
 */
export function hopsAtBindings(route: Route, request: SipMessage): CalleeStart[] {
  const called = calledUri(route, request);
  const user = parseUri(called)?.user ?? '';
  const usable = (route.bindings ?? []).filter(
    ({ flow }) => isSecure(flow.transport) || !isSips(request.requestUri),
  );
  const hasNumber = ({ own }: Binding): boolean => own?.number === numberKey(accountKeyIn(called));
  return sortedBy(usable, (binding) => [Number(!hasNumber(binding))]).map((binding) => {
    const isByName = user === '' || accountKeyIn(called) === binding.aor || hasNumber(binding);
    const requestUri = asRequestUri(isByName ? binding.contact : withUser(binding.contact, user));
    return { ...hopAtBinding(binding, requestUri), target: route.target };
  });
}

/** The way to a registered endpoint, from the pod that has its flow or sends through `flow.via`. */
export function hopAtBinding(binding: Binding, requestUri: string): CalleeStart {
  const { aor, own, pod } = binding;
  const flow = securedFlow(binding);
  const leg = { ...legAt(flow, pod), ...(flow.via && { connectedTo: flow.via }) };
  return { ...leg, isDirect: true, account: aor, requestUri, routeSet: own?.path };
}

/** A Contact that was registered over UDP and asks for TLS is called at its own port, on the host that has registered it. */
function securedFlow({ contact, flow }: Binding): Flow {
  const uri = flow.transport === 'UDP' && asksForTls(contact) ? parseUri(contact) : undefined;
  return uri ? { ...flow, transport: 'TLS', port: uriPort(uri) } : flow;
}

function calledUri({ rewrites }: Route, { requestUri }: SipMessage): string {
  return rewriteUri(requestUri, rewrites, 'requestUri') ?? requestUri;
}
