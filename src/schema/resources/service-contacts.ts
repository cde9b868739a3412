import { socketProtocol } from '../../common/transport.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import { OWN_SERVICE } from '../config/contact-settings.ts';
import { listenersByTarget, tableListeners } from '../routing/called-targets.ts';
import type { ServiceSettings } from './service-schema.ts';
import type { ClusterListener, SipClusterDocument } from './sip-cluster-schema.ts';

type DraftSpec = Draft<SipClusterDocument>;

/**
 * The suffix after the cluster's name in the name of the first Service that exposes all ports of a listener: empty for
 * the main Service, and undefined if there is none.
 */
export function serviceSuffixOf(listener: Draft<ClusterListener>, spec: DraftSpec): string | undefined {
  const { service = {}, services = [] } = spec;
  if (service.enabled !== false && exposes(service, listener)) return '';
  const further = services.find((each) => each !== undefined && exposes(each, listener));
  return further && `-${further.name ?? ''}`;
}

function exposes(
  { listeners = [], protocols = ['UDP', 'TCP'] }: Draft<ServiceSettings>,
  { name, transports = [] }: Draft<ClusterListener>,
): boolean {
  if (listeners.length > 0 && !listeners.includes(name)) return false;
  return transports.every((each) => each === undefined || protocols.includes(socketProtocol(each)));
}

/** Reports listeners and targets whose `contact` is a Service of the cluster that cannot serve them. */
export function checkServiceContacts(spec: DraftSpec, root: DocumentPosition): void {
  const report = (at: DocumentPosition, problem: string | undefined): void => {
    if (problem !== undefined) at.key('contact').conflict(`is ${OWN_SERVICE}, but ${problem}`);
  };
  for (const [listener, at] of root.key('listeners').each(spec.listeners))
    if (listener.contact === OWN_SERVICE) report(at, whyNotExposed(listener, spec));
  for (const [{ contact, name }, at] of root.key('targets').each(spec.targets))
    if (contact === OWN_SERVICE) report(at, whyNotServed(name, spec));
}

function whyNotExposed(listener: Draft<ClusterListener>, spec: DraftSpec): string | undefined {
  if (listener.advertise?.from === 'NodeExternalIP')
    return 'endpoints outside Kubernetes cannot reach a cluster IP: write host:port of the load balancer';
  if (serviceSuffixOf(listener, spec) !== undefined) return undefined;
  return 'no Service exposes the listener with all its transports';
}

function whyNotServed(target: string | undefined, spec: DraftSpec): string | undefined {
  const { enabled, listeners: exposed = [] } = spec.service ?? {};
  const [listener, ...others] = listenersByTarget(spec).get(target) ?? tableListeners(spec);
  if (enabled === false) return 'service.enabled is false';
  if (listener === undefined) return 'no route leads to the target, so its port is unknown: write host:port';
  if (others.length > 0) return 'routes lead to the target through several listeners: write host:port';
  return exposed.length === 0 || exposed.includes(listener)
    ? undefined
    : `service.listeners lacks ${listener}`;
}
