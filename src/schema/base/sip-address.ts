import { TRANSPORTS, type Transport } from '../../common/transport.ts';
import { Invalid } from './schema.ts';

/** An address as people write it: alone, or as a SIP URI (RFC 3261 §19.1.1). */
export interface SipAddress {
  /** What stands between the scheme and the parameters, such as `host:port` or `user@host`. */
  where: string;
  /** The transport that the scheme or a parameter asks for. */
  transport: Transport | undefined;
}

/** Regular expressions (RE2) for the API server: what may stand before and after `where`. */
export const BEFORE_ADDRESS = '^<?([A-Za-z]+:/*)?';
export const AFTER_ADDRESS = '( *;[\\w =;-]*)?>?$';

// `sip:5060` is a port of the host `sip`.
const SCHEME = /^(sips?):(?!\d+$)(?:\/\/)?/i;

/** What `sips:` makes of a transport (RFC 3261 §26.2.2, RFC 7118 §5.2). */
const SECURED: Partial<Record<Transport, Transport>> = { TCP: 'TLS', TLS: 'TLS', WS: 'WSS', WSS: 'WSS' };

/** Takes angle brackets, scheme and parameters off an address; what is left is for the caller to check. */
export function parseSipAddress(text: string): SipAddress | Invalid {
  const bare = text.startsWith('<') && text.endsWith('>') ? text.slice(1, -1) : text;
  const [first = '', ...parameters] = bare.split(';');
  const uri = parameters.length > 0 ? first.trimEnd() : first;
  const [prefix = '', scheme = ''] = SCHEME.exec(uri) ?? [];
  const where = uri.slice(prefix.length);
  const transport = transportIn(parameters);
  if (transport instanceof Invalid) return transport;
  if (scheme.toLowerCase() !== 'sips') return { where, transport };
  const secured = SECURED[transport ?? 'TLS'];
  if (secured !== undefined) return { where, transport: secured };
  return new Invalid('CONFIG_VALUE', 'has sips:, which means TLS, but transport=udp: remove one of them');
}

/** `host` or `host:port` of an address that names no transport; undefined for any other. */
export function withoutScheme(text: string): string | undefined {
  const address = parseSipAddress(text);
  return address instanceof Invalid || address.transport !== undefined ? undefined : address.where;
}

function transportIn(parameters: readonly string[]): Transport | undefined | Invalid {
  let transport: Transport | undefined;
  for (const parameter of parameters) {
    const [name = '', ...values] = parameter.split('=').map((each) => each.trim().toUpperCase());
    // `lr` marks a URI for a route set, and does not change where it leads.
    if (name === 'LR' || parameter === '') continue;
    const shown = JSON.stringify(parameter.trim());
    if (name !== 'TRANSPORT')
      return new Invalid(
        'CONFIG_VALUE',
        `has the parameter ${shown}, but only transport is supported, and weight and site in the addresses of a target`,
      );
    if (transport !== undefined) return new Invalid('CONFIG_VALUE', 'has two transports: remove one of them');
    transport = TRANSPORTS.find((each) => each === values.join('='));
    const known = TRANSPORTS.join(', ').toLowerCase();
    if (transport === undefined)
      return new Invalid('CONFIG_VALUE', `has ${shown}, but the transport must be one of ${known}`);
  }
  return transport;
}
