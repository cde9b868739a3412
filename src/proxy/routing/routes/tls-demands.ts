import { isSecure } from '../../../common/transport.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import type { TargetAddress } from '../../../schema/config/proxy-config.ts';
import { isSameHost, parseUri, parseVia, uriTransport } from '../../../sip/index.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';

// What asks for TLS is reached by TLS or not at all (RFC 3263 §4.1), because its SDP may carry the keys of the audio (RFC 4568 §8.3).

const SECURE: readonly (string | undefined)[] = ['TLS', 'WSS'];
const SECURE_PARAMETERS: readonly string[] = ['transport=tls', 'transport=wss'];

/** Whether a URI has the scheme `sips`, or the transport `tls` or `wss`. */
export function asksForTls(uri: string): boolean {
  return SECURE.includes(uriTransport(uri));
}

/**
 * The servers without the unencrypted ones at a host for which the `transport` of the Request-URI asks for TLS. If the request has
 * come over TLS, the parameter describes that hop: phones name their PBX, and leave it to their outbound proxy to end TLS. The INVITE that
 * replaces a server has no `vias`, and repeats a Request-URI that was accepted before.
 */
export function serversAllowedBy<Server extends TargetServer>(
  request: { readonly requestUri: string; readonly vias?: readonly string[] },
  servers: readonly Server[],
): readonly Server[] {
  if (!SECURE.includes(uriTransport(request.requestUri, false))) return servers;
  if (!request.vias || request.vias.some((via) => SECURE.includes(parseVia(via)?.transport))) return servers;
  const host = parseUri(request.requestUri)?.host ?? '';
  const isNamed = (name: string | undefined): boolean => name !== undefined && isSameHost(name, host);
  return servers.filter(
    ({ address, serverName, transport }) => isSecure(transport) || ![address, serverName].some(isNamed),
  );
}

/** The addresses of a target without the unencrypted ones, if these rules of a hook make the Request-URI ask for TLS. */
export function addressesAllowedBy(
  answered: { readonly rewrites: readonly Rewrite[] } | undefined,
  addresses: readonly TargetAddress[],
): readonly TargetAddress[] {
  const needsTls = answered?.rewrites.some(({ requestUri }) =>
    requestUri?.setParameters?.some((each) => SECURE_PARAMETERS.includes(each.toLowerCase())),
  );
  return needsTls ? addresses.filter(({ transport }) => isSecure(transport)) : addresses;
}
