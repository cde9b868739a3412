import { checkReference, checkUnique, namesOf } from '../routing/checks.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { placeholdersIn } from './hostname-template.ts';
import { checkKeys } from './metadata-checks.ts';
import type { Draft } from '../base/schema.ts';
import { HEADLESS_SERVICES, type ServiceSettings } from './service-schema.ts';
import type { SipClusterDocument } from './sip-cluster-schema.ts';
import { protocolsOf } from '../routing/transport-checks.ts';

type DraftSpec = Draft<SipClusterDocument>;

/** Checks how a SipCluster is reached: its Services, its names in DNS, and the addresses that it may advertise. */
export function checkExposure(spec: DraftSpec, at: DocumentPosition): void {
  const nodePorts = new Set<number | undefined>();
  if (spec.service) checkService(spec, spec.service, at.key('service'));
  if (spec.service && spec.service.enabled !== false)
    checkNodePorts(spec, spec.service, nodePorts, at.key('service').key('nodePorts'));
  for (const [index, service] of (spec.services ?? []).entries()) {
    if (service === undefined) continue;
    const entry = at.key('services').index(index);
    checkService(spec, service, entry);
    checkNodePorts(spec, service, nodePorts, entry.key('nodePorts'));
    if (Object.values(HEADLESS_SERVICES).some((name) => name === service.name))
      entry.key('name').problem('CONFIG_DUPLICATE', 'is taken by a headless Service of the operator');
  }
  checkDns(spec, at.key('dns'));
  checkAddresses(spec, at.key('listeners'));
}

function checkService(spec: DraftSpec, service: Draft<ServiceSettings>, at: DocumentPosition): void {
  checkKeys(service.labels, at.key('labels'));
  checkKeys(service.annotations, at.key('annotations'));
  const { type, loadBalancerClass, loadBalancerSourceRanges = [] } = service;
  if (type !== undefined && type !== 'LoadBalancer') {
    const message = `is only for type: LoadBalancer, but type is ${type}`;
    if (loadBalancerClass !== undefined) at.key('loadBalancerClass').problem('CONFIG_CONFLICT', message);
    if (loadBalancerSourceRanges.length > 0)
      at.key('loadBalancerSourceRanges').problem('CONFIG_CONFLICT', message);
  }
  checkListenerNames(spec, service.listeners, at.key('listeners'));
  checkProtocols(spec, service, at.key('protocols'));
}

/** Adds the node ports of a Service to those that are `taken`. Two Services cannot share one, even with different protocols. */
function checkNodePorts(
  { listeners }: DraftSpec,
  { listeners: exposed = [], nodePorts = {}, type }: Draft<ServiceSettings>,
  taken: Set<number | undefined>,
  all: DocumentPosition,
): void {
  for (const [name, port] of Object.entries(nodePorts)) {
    const at = all.key(name);
    if (listeners) checkReference(name, namesOf(listeners), 'listener', at);
    if (at.hasProblem()) continue;
    if (type === 'ClusterIP') at.conflict('is only for the types NodePort and LoadBalancer');
    else if (exposed.length > 0 && !exposed.includes(name))
      at.conflict('is for a listener that the Service does not expose');
    else if (taken.has(port))
      at.problem('CONFIG_DUPLICATE', 'is the node port of another listener or Service');
    taken.add(port);
  }
}

function checkProtocols(
  { listeners = [] }: DraftSpec,
  { listeners: names = [], protocols = [] }: Draft<ServiceSettings>,
  at: DocumentPosition,
): void {
  checkUnique(protocols, at);
  const exposed = listeners.filter((each) => names.length === 0 || names.includes(each?.name));
  const used = new Set<unknown>(exposed.flatMap((each) => [...protocolsOf(each?.transports)]));
  const [only, other] = protocols;
  if (only !== undefined && other === undefined && used.size > 0 && !used.has(only))
    at.problem('CONFIG_CONFLICT', `leaves the Service without a port: none of its listeners uses ${only}`);
}

function checkListenerNames(
  { listeners }: DraftSpec,
  names: readonly (string | undefined)[] | undefined,
  at: DocumentPosition,
): void {
  if (listeners === undefined) return;
  const known = namesOf(listeners);
  for (const [index, name] of (names ?? []).entries())
    checkReference(name, known, 'listener', at.index(index));
}

function checkDns(spec: DraftSpec, at: DocumentPosition): void {
  const { annotations, listeners, podAnnotations, podNames } = spec.dns ?? {};
  checkKeys(annotations, at.key('annotations'));
  checkKeys(podAnnotations, at.key('podAnnotations'));
  checkListenerNames(spec, listeners, at.key('listeners'));
  if (podAnnotations !== undefined && podNames !== true)
    at.key('podAnnotations').problem('CONFIG_CONFLICT', 'is only for podNames: true');
}

function checkAddresses({ listeners = [], sites }: DraftSpec, list: DocumentPosition): void {
  for (const [index, { advertise, reservedAddresses } = {}] of listeners.entries()) {
    const { from, hostname = '' } = advertise ?? {};
    const at = list.index(index);
    if (reservedAddresses && from !== undefined && from !== 'NodeExternalIP' && from !== 'Annotation') {
      const message = `is only for advertise.from NodeExternalIP and Annotation, but that is ${from}`;
      at.key('reservedAddresses').problem('CONFIG_CONFLICT', message);
    }
    if (sites === undefined && placeholdersIn(hostname).includes('site'))
      at.key('advertise').key('hostname').problem('CONFIG_CONFLICT', 'has {site}, but the spec has no sites');
  }
}
