import { uriParamName, uriParams, withUriParams } from '../../sip/index.ts';

/**
 * URI parameters that say how the host in the URI is reached (RFC 3261 §19.1.1, RFC 3486, RFC 5626 §5.4), and the token. They
 * mean nothing at another host.
 */
const REACH: ReadonlySet<string> = new Set(['transport', 'maddr', 'ttl', 'lr', 'comp', 'ob', 'rh']);

/**
 * Parameters of a Contact that are not for the other end of a call: a GRUU holds only at its own domain (RFC 5627), push
 * parameters are secret (RFC 8599 §13), and the rest hold NAT addresses to which a server would send its requests.
 */
const PRIVATE = /^(?:gr|pn-.*|alias|received|fs_nat|fs_path|x-ast-orig-host)$/;
const WITH_ADDRESS = /\d\.\d{1,3}\.\d{1,3}\.\d|\[/;

/** The URI without the parameters that say how its host is reached. */
export function withoutReach(uri: string): string {
  if (!uri.includes(';')) return uri;
  const kept = uriParams(uri).filter((parameter) => !REACH.has(uriParamName(parameter)));
  return withUriParams(uri, kept);
}

/**
 * The URI parameters of an endpoint's Contact that the pod copies into its own Contact, each after a semicolon.
 * Parameters with an IP address stay hidden.
 */
export function endpointParameters(uri: string): string {
  if (!uri.includes(';') || !/^sips?:/i.test(uri)) return '';
  let shown = '';
  for (const parameter of uriParams(uri)) {
    const name = uriParamName(parameter);
    if (!REACH.has(name) && !PRIVATE.test(name) && !WITH_ADDRESS.test(parameter)) shown += `;${parameter}`;
  }
  return shown;
}
