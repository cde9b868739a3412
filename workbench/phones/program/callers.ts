import { parseMessage, SipMessage } from '../../../src/sip/index.ts';
import { openUdp, type OpenSocket, type PhoneTransport } from '../phone-socket.ts';
import { Phone } from '../phone.ts';

/**
 * Opens callers that share an address, each with its own socket. Over UDP, a request goes to the caller whose port is in its Request-URI,
 * whichever socket receives it: behind a Service, conntrack may give one caller the port of another (docs/install.md, "UDP and conntrack").
 */
export async function openCallers(
  address: string,
  transport: PhoneTransport,
  count: number,
): Promise<Phone[]> {
  const byPort = new Map<number | undefined, Phone>();
  const openSocket: OpenSocket = (at, use) =>
    openUdp(at, {
      ...use,
      receive: (text, from) => {
        (byPort.get(requestedPort(text)) ?? use).receive(text, from);
      },
    });
  const options = { address, transport, ...(transport === 'UDP' && { openSocket }) };
  const callers = await Promise.all(Array.from({ length: count }, () => Phone.open(options)));
  for (const caller of callers) byPort.set(caller.local.port, caller);
  return callers;
}

/** The port in the Request-URI; undefined for a response. */
function requestedPort(text: string): number | undefined {
  const message = parseMessage(text);
  return message instanceof SipMessage && message.isRequest ? message.target?.port : undefined;
}
