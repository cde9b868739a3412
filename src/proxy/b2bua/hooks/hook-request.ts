import type { Dialing } from '../../../common/phone-number.ts';
import { wholeNumberIn } from '../../../dialog/addresses/uri-number.ts';
import { HOOK_VERSION, type HookRequest } from '../../../schema/routing/hook-messages.ts';
import { H, parseUri, uriOf, type SipMessage } from '../../../sip/index.ts';
import { e164In } from '../../routing/routes/matching/request-numbers.ts';
import type { Route } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';

/** What the hook of a route is told of a request. */
export function hookRequest(route: Route, request: SipMessage, flow: Flow): HookRequest {
  const { address, listener, port, transport } = flow;
  const headers = (route.origin.config.hook?.sendHeaders ?? [])
    .map((name) => [name, request.allNamed(name).map(decoded)] as const)
    .filter(([, values]) => values.length > 0);
  const addressOf = addressIn.bind(undefined, route.origin.request?.dialing);
  return {
    version: HOOK_VERSION,
    method: request.method,
    callId: decoded(request.callId),
    requestUri: addressOf(request.requestUri),
    from: addressOf(uriOf(request.from)),
    to: addressOf(uriOf(request.to)),
    assertedIdentity: request.list(H.PAssertedIdentity).map(uriOf).map(addressOf),
    source: { address, port, transport },
    listener,
    ...(flow.login !== undefined && { account: decoded(flow.login) }),
    target: route.target,
    headers: Object.fromEntries(headers),
  };
}

function addressIn(dialing: Dialing | undefined, uri: string): HookRequest['from'] {
  const [user = ''] = (parseUri(uri)?.user ?? '').split(';');
  // The number is normalised, so that no spelling of it can slip past the block list of a service.
  return { uri: decoded(uri), user: e164In(parseUri(uri), dialing) ?? wholeNumberIn(uri) ?? decoded(user) };
}

/** Decodes text from a SIP message, which holds one character for each byte of its UTF-8. */
function decoded(text: string): string {
  return Buffer.from(text, 'latin1').toString();
}
