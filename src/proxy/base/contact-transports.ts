import type { Transport } from '../../common/transport.ts';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';

/** The transports over which the endpoints of a listener get its `contact`. */
export function transportsWithContact(
  listener: Pick<ListenerConfig, 'contact' | 'contactTransports' | 'transports'>,
): Transport[] {
  const { contact, contactTransports = ['UDP'], transports } = listener;
  return contact === undefined ? [] : transports.filter((each) => contactTransports.includes(each));
}
