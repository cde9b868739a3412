import { H, uriOf, uriParam, type SipMessage } from '../../src/sip/index.ts';
import { addressOfUri, type SocketAddress } from './phone-address.ts';

/** The far end's part of the dialog state, as a phone needs it for requests (RFC 3261 §12). */
export interface PhoneDialog {
  remoteTag: string;
  /** URI of the far end's last Contact. */
  remoteTarget: string;
  /** Route values, next hop first. */
  routeSet: string[];
}

/** The caller's dialog state, from a response with a To tag (RFC 3261 §12.1.2). */
export function dialogOfResponse(response: SipMessage): PhoneDialog {
  return {
    remoteTag: response.toTag,
    remoteTarget: uriOf(response.get(H.Contact) ?? ''),
    routeSet: response.list(H.RecordRoute).reverse(),
  };
}

/** The callee's dialog state, from the INVITE (RFC 3261 §12.1.1). */
export function dialogOfRequest(request: SipMessage): PhoneDialog {
  return {
    remoteTag: request.fromTag,
    remoteTarget: uriOf(request.get(H.Contact) ?? ''),
    routeSet: request.list(H.RecordRoute),
  };
}

/** Request-URI, Route values and destination of a request in a dialog. */
export interface RequestPath {
  uri: string;
  routes: string[];
  to: SocketAddress;
}

/** The path of a request in a dialog (RFC 3261 §12.2.1.1); undefined when the next hop is not a valid SIP URI. */
export function requestPath(dialog: PhoneDialog): RequestPath | undefined {
  const [first, ...rest] = dialog.routeSet;
  const to = addressOfUri(first === undefined ? dialog.remoteTarget : uriOf(first));
  if (to === undefined) return undefined;
  if (first === undefined) return { uri: dialog.remoteTarget, routes: [], to };
  const isLooseRouter = uriParam(uriOf(first), 'lr') !== undefined;
  if (isLooseRouter) return { uri: dialog.remoteTarget, routes: dialog.routeSet, to };
  return { uri: uriOf(first), routes: [...rest, `<${dialog.remoteTarget}>`], to };
}
