import {
  listenersByTarget,
  type ListenerConfig,
  type RouteConfig,
  type TargetConfig,
} from '../../../schema/config/proxy-config.ts';
import { transportsWithContact } from '../contact-transports.ts';

/** The settings of a listener that decide which Contact its endpoints get. */
export type ListenerContact = Pick<
  ListenerConfig,
  'contact' | 'contactTransports' | 'name' | 'proxyProtocol' | 'transports'
> & { readonly tls?: object | undefined };

/** One line for each setting of a listener's Contact that has no effect, or that leaves endpoints without a usable Contact. */
export function contactWarnings(listener: ListenerContact): string[] {
  return [unusedSetting(listener), unusableAddress(listener)].flatMap((warning) =>
    warning === undefined ? [] : `listener ${listener.name}: ${warning}`,
  );
}

/** A line if a target is to register the `contact` of a listener that has none. */
export function registerWarnings(
  { name, register }: Pick<TargetConfig, 'name' | 'register'>,
  listeners: readonly ListenerContact[],
): string[] {
  if (register?.contact !== 'Listener') return [];
  if (listeners.some((each) => each.name === register.via && each.contact !== undefined)) return [];
  return [`target ${name}: register.contact has no effect, because listener ${register.via} has no contact`];
}

interface FirstOnlyRouting {
  readonly listeners: readonly ListenerContact[];
  readonly routes: readonly RouteConfig[];
  readonly targets: readonly Pick<TargetConfig, 'addresses' | 'contact' | 'endpoints' | 'name'>[];
}

/** One line for each target with `endpoints.offers: FirstOnly` whose servers get the address of a pod as their Contact. */
export function firstOnlyWarnings({ listeners, routes, targets }: FirstOnlyRouting): string[] {
  return targets.flatMap(({ addresses, contact, endpoints, name }) => {
    if (endpoints?.offers !== 'FirstOnly' || contact !== undefined) return [];
    const senders = listenersByTarget({ routes, targets }).get(name);
    const lacksContact = (listener: ListenerContact): boolean =>
      listener.contact === undefined ||
      addresses.some(({ transport }) => !transportsWithContact(listener).includes(transport));
    const lacking = listeners.filter(
      (listener) => (senders?.has(listener.name) ?? true) && lacksContact(listener),
    );
    const [first] = lacking;
    if (!first || (!senders && lacking.length < listeners.length)) return [];
    return `target ${name} has endpoints.offers: FirstOnly, but its servers get a re-INVITE after each failover and drain: give listener ${first.name} a contact that outlives pods, for the transport of these servers`;
  });
}

function unusedSetting({ contact, contactTransports, transports }: ListenerContact): string | undefined {
  if (contact === undefined) return contactTransports && 'contactTransports has no effect without a contact';
  if (contactTransports === undefined && !transports.includes('UDP'))
    return `contact has no effect, because by default only UDP endpoints get it: set contactTransports: [${transports.join(', ')}]`;
  const foreign = contactTransports?.find((each) => !transports.includes(each));
  return (
    foreign && `${foreign} in contactTransports has no effect, because the listener lacks that transport`
  );
}

function unusableAddress(listener: ListenerContact): string | undefined {
  const { proxyProtocol, tls, transports } = listener;
  if (proxyProtocol?.terminatesTls !== true || tls || !transports.includes('TLS')) return undefined;
  if (transportsWithContact(listener).includes('TLS')) return undefined;
  return 'TLS endpoints get the address of a pod, which has no certificate: set contact to the load balancer, and add TLS to contactTransports';
}
