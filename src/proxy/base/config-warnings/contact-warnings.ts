import type { ListenerConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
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
