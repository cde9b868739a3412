import { withoutReach } from '../../../dialog/addresses/endpoint-parameters.ts';
import { asRequestUri, parseUri, withHostPort, withoutUriParam } from '../../../sip/index.ts';

/**
 * The URI that a registrar gets in the place of a phone's: at `hostPort` and over the transport that this parameter names, with the
 * token `id`. The user and the phone's own parameters stay.
 */
export function tokenContact(uri: string, hostPort: string, transport: string, id: string): string {
  const scheme = parseUri(uri)?.scheme;
  const own = scheme === 'sip' || scheme === 'sips' ? `sip${uri.slice(scheme.length)}` : `sip:${hostPort}`;
  const atPod = withoutUriParam(withoutReach(withHostPort(asRequestUri(own), hostPort)), 'user');
  // RFC 3261 §19.1.4: without `user=ip`, this would equal the Contact of a pod that registers the same account itself.
  return `${atPod}${transport};user=ip;rh=${id}c`;
}
