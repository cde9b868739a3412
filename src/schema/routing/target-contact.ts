import { hostPortKey } from '../../common/host-port.ts';
import { isWildcard, parseHostPort } from '../base/address.ts';
import { listenersByTarget, tableListeners } from './called-targets.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft, Schema } from '../base/schema.ts';
import { text } from '../base/schema-value.ts';
import { withoutScheme } from '../base/sip-address.ts';
import type { DraftRouting } from './routing-draft.ts';

/** The `contact` that stands for the Service of a SipCluster. */
export const OWN_SERVICE = 'Service';

/** A host name of 253 characters, a scheme and a port. */
const MAX_LENGTH = 270;

const PURPOSE =
  'For servers that keep sending to the first Contact of a call, such as LiveKit SIP. Their calls in both directions get this address in Contact instead of that of a pod. It must lead to any living pod, as a load balancer does. A change affects only new calls.';

const address: Schema<string> = text({ expected: 'host:port such as 192.0.2.1:5060', parse: parseContact });

const addressOrService: Schema<string> = text({
  expected: `${OWN_SERVICE}, or host:port such as 192.0.2.1:5060`,
  parse: (given) => (given.toLowerCase() === OWN_SERVICE.toLowerCase() ? OWN_SERVICE : parseContact(given)),
  json: { maxLength: MAX_LENGTH },
});

/** Field `contact` of a target, as a pod gets it. */
export const targetContact = {
  schema: address,
  doc: `An address that outlives pods, as host:port. ${PURPOSE}`,
  optional: true,
} as const;

/** Field `contact` of a target in a SipCluster. */
export const clusterTargetContact = {
  schema: addressOrService,
  doc: `An address that outlives pods: host:port, or ${OWN_SERVICE} for the cluster IP of the cluster's own Service, with the port of the listener that sends to the target. ${PURPOSE}`,
  optional: true,
} as const;

function parseContact(given: string): string | undefined {
  const at = parseHostPort(withoutScheme(given) ?? '');
  if (at === undefined || at.port === 0 || isWildcard(at.address)) return undefined;
  return hostPortKey(at.address, at.port);
}

/** The parts of a SipCluster that decide which port of its Service a target uses. */
interface ServedSpec extends DraftRouting {
  readonly service?: Draft<{ enabled: boolean; listeners: readonly string[] }> | undefined;
}

/** Reports targets whose `contact` is the cluster's Service, if that has no port for them. */
export function checkServiceContacts(spec: ServedSpec, targets: DocumentPosition): void {
  for (const [{ contact, name }, at] of targets.each(spec.targets)) {
    const problem = contact === OWN_SERVICE ? whyNotServed(name, spec) : undefined;
    if (problem !== undefined) at.key('contact').conflict(`is ${OWN_SERVICE}, but ${problem}`);
  }
}

function whyNotServed(target: string | undefined, spec: ServedSpec): string | undefined {
  const { enabled, listeners: exposed = [] } = spec.service ?? {};
  const [listener, ...others] = listenersByTarget(spec).get(target) ?? tableListeners(spec);
  if (enabled === false) return 'service.enabled is false';
  if (listener === undefined) return 'no route leads to the target, so its port is unknown: write host:port';
  if (others.length > 0) return 'routes lead to the target through several listeners: write host:port';
  return exposed.length === 0 || exposed.includes(listener)
    ? undefined
    : `service.listeners lacks ${listener}`;
}
