import { hostPortKey } from '../../common/host-port.ts';
import { TRANSPORTS } from '../../common/transport.ts';
import { isWildcard, parseHostPort } from '../base/address.ts';
import { list, type Schema } from '../base/schema.ts';
import { choice, text } from '../base/schema-value.ts';
import { withoutScheme } from '../base/sip-address.ts';

/** The `contact` that stands for the Service of a SipCluster. */
export const OWN_SERVICE = 'Service';

/** A host name of 253 characters, a scheme and a port. */
const MAX_LENGTH = 270;

const LISTENER_PURPOSE =
  'Endpoints that use UDP, or the transports in `contactTransports`, get it in Contact instead of the address of a pod, so that a retransmitted request reaches a living pod. It must lead to any living pod, as a load balancer does. The `contact` of a target takes precedence, and applies to all transports.';

const TARGET_PURPOSE =
  'For servers that keep sending to the first Contact of a call, such as LiveKit SIP. Their calls in both directions get this address in Contact instead of the address of the pod or listener. It must lead to any living pod, as a load balancer does. A change affects only new calls.';

const address: Schema<string> = text({ expected: 'host:port such as 192.0.2.1:5060', parse: parseContact });

const addressOrService: Schema<string> = text({
  expected: `${OWN_SERVICE}, or host:port such as 192.0.2.1:5060`,
  parse: (given) => (given.toLowerCase() === OWN_SERVICE.toLowerCase() ? OWN_SERVICE : parseContact(given)),
  json: { maxLength: MAX_LENGTH },
});

/** Field `contact` of a listener, as a pod gets it. */
export const listenerContact = {
  schema: address,
  doc: `An address that outlives pods, as host:port. ${LISTENER_PURPOSE}`,
  optional: true,
} as const;

/** Field `contact` of a listener in a SipCluster. */
export const clusterListenerContact = {
  schema: addressOrService,
  doc: `An address that outlives pods: host:port, or, for endpoints inside Kubernetes, ${OWN_SERVICE}: the cluster IP of the first Service that exposes the listener. ${LISTENER_PURPOSE}`,
  optional: true,
} as const;

/** Field `contactTransports` of a listener. */
export const contactTransports = {
  schema: list(choice(...TRANSPORTS), { minItems: 1, maxItems: TRANSPORTS.length }),
  doc: 'The transports whose endpoints get the `contact`. Add TCP or TLS if endpoints cannot reach the pods, or keep sending to the first Contact of a call. The load balancer must then close the connections of a pod that fails. Default: UDP.',
  optional: true,
} as const;

/** Field `contact` of a target, as a pod gets it. */
export const targetContact = {
  schema: address,
  doc: `An address that outlives pods, as host:port. ${TARGET_PURPOSE}`,
  optional: true,
} as const;

/** Field `contact` of a target in a SipCluster. */
export const clusterTargetContact = {
  schema: addressOrService,
  doc: `An address that outlives pods: host:port, or ${OWN_SERVICE} for the cluster IP of the cluster's own Service, with the port of the listener that sends to the target. ${TARGET_PURPOSE}`,
  optional: true,
} as const;

function parseContact(given: string): string | undefined {
  const at = parseHostPort(withoutScheme(given) ?? '');
  if (at === undefined || at.port === 0 || isWildcard(at.address)) return undefined;
  return hostPortKey(at.address, at.port);
}
