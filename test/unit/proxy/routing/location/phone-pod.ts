import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { Binding } from '../../../../../src/proxy/routing/location/binding.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { buildResponse, H, uriOf, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { message, requestText, TestPod } from '../../test-pod.ts';

export const REGISTRAR = '10.0.0.9';
export const FROM_REGISTRAR: Flow = { listener: 'trunk', transport: 'UDP', address: REGISTRAR, port: 5060 };
export const PHONE: Flow = { listener: 'public', transport: 'UDP', address: '198.51.100.7', port: 40_000 };
export const CONTACT = 'sip:alice@192.168.1.5:5062';

/** What a phone says in a REGISTER. */
export interface Registration {
  account?: string;
  callId?: string;
  contact?: string;
  expires?: number;
  headers?: string;
}

/** A pod with phones of alice@example.com on one side, and their registrar on the other. */
export class PhonePod extends TestPod {
  /** The last branch, and CSeq of a REGISTER. */
  lastBranch = 0;

  register(flow: Flow = PHONE, registration: Registration = {}): void {
    const { callId = 'x', contact = `<${CONTACT}>`, expires = 600, headers = '' } = registration;
    const cseq = String(++this.lastBranch);
    const text = requestText('REGISTER', 'sip:example.com', { branch: `r${cseq}` })
      .replace('CSeq: 1 ', `CSeq: ${cseq} `)
      .replace('Call-ID: x', `Call-ID: ${callId}`)
      .replace('To: <sip:c@d>', `To: <sip:${registration.account ?? 'Alice@Example.com'}>`)
      .replace(
        'Contact: <sip:a@192.0.2.1>\r\n',
        `${contact && `Contact: ${contact}\r\n`}Expires: ${String(expires)}\r\n${headers}`,
      )
      .replace(`Via: SIP/2.0/UDP 192.0.2.1;`, `Via: SIP/2.0/${flow.transport} 192.168.1.5:5062;rport;`);
    this.receive(text, flow);
  }

  /** The last request of that method to an address. */
  lastTo(address: string, method: string): SipMessage {
    const found = this.sentTo(address, `${method} `).at(-1);
    if (!found) throw new Error(`no ${method} to ${address}`);
    return found;
  }

  /** The registrar answers the last REGISTER, with its Contact unless another one is given. */
  registrarAnswers(status: number, contact?: string): void {
    const request = this.lastTo(REGISTRAR, 'REGISTER');
    const headers = [
      ['Contact', contact ?? `${request.get(H.Contact) ?? ''};expires=60`],
      ['Path', request.get(H.Path) ?? ''],
      ['Service-Route', '<sip:example.com;lr>'],
    ] as const;
    this.receive(buildResponse(request, status, { headers, toTag: 'r' }), FROM_REGISTRAR);
  }

  /** Registers the phone, and returns the URI by which the registrar reaches it. */
  registered(flow?: Flow, registration?: Registration): string {
    this.register(flow, registration);
    const path = uriOf(this.lastTo(REGISTRAR, 'REGISTER').get(H.Path) ?? '');
    this.registrarAnswers(200);
    return path;
  }

  /** A request of the registrar for the phone. */
  call(path: string, method = 'INVITE'): void {
    const text = requestText(method, CONTACT, { branch: `c${String(++this.lastBranch)}` });
    this.receive(text.replace('Max-Forwards', `Route: <${path}>\r\nMax-Forwards`), FROM_REGISTRAR);
  }

  /** A phone registers over a connection, answers a call, and loses the connection. */
  callThenDisconnect(flow: Flow): Call {
    this.connections.add(`${flow.address}:${String(flow.port)}`);
    this.call(this.registered(flow));
    this.answer(this.lastTo(flow.address, 'INVITE'), 200);
    const [call] = this.pod.calls.values();
    if (!call) throw new Error('no call');
    this.connections.clear();
    return call;
  }

  /** The requests of this method that other pods were asked to send. */
  emitted(method: string): { pod: string; flow: Flow; request: SipMessage }[] {
    return this.mesh.sent.flatMap(({ message: sent, pod }) =>
      sent.kind === 'emit' && sent.text.startsWith(`${method} `)
        ? [{ pod, flow: sent.flow, request: message(sent.text) }]
        : [],
    );
  }

  /** Status codes of the final responses to the registrar. */
  finals(): number[] {
    return this.sentTo(REGISTRAR, 'SIP/2.0 ').flatMap(({ status }) => (status >= 200 ? [status] : []));
  }

  bindings(): Binding[] {
    return this.pod.registrations.ofAor('alice@example.com');
  }
}

/** A pod with these settings of `registrations`. */
export function newPhonePod(registrations: Record<string, unknown> = {}): PhonePod {
  const match = { methods: ['REGISTER', 'INVITE'] };
  const routes = [{ from: 'public', match, to: 'pbx', via: 'trunk' }];
  return new PhonePod(proxyConfig({ routes, registrations }));
}
