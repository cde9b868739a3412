import type { HookRequest } from '../../../../../src/schema/routing/hook-messages.ts';
import { buildResponse, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

export const [PBX, SIGNER, SPARE_SIGNER] = ['10.0.0.9', '10.0.0.30', '10.0.0.31'];
export const AGENTS: string[] = ['10.0.0.20', '10.0.0.21', '10.0.0.22'];
export const HOOK = { url: 'http://router.example/route?key=secret' };
const URI = 'sip:030123@203.0.113.1';

/** A request that the hook has got. */
interface Posted {
  request: HookRequest;
  isStopped: boolean;
  /** Takes JSON, a body or a failure. */
  answer(body: unknown): void;
}

/** A pod whose only route leads to a PBX, and asks services that the test plays. */
export class AskingPod extends TestPod {
  readonly posted: Posted[];
  readonly decisions: string[] = [];
  #calls = 0;

  constructor(route: object, targets: Record<string, object> = {}) {
    const posted: Posted[] = [];
    const post = (_hook, json, use) => {
      const answer = (body) => use(typeof body === 'string' || body?.kind ? body : JSON.stringify(body));
      const entry = { request: JSON.parse(json), isStopped: false, answer };
      posted.push(entry);
      return () => (entry.isStopped = true);
    };
    const all = [
      { name: 'pbx', addresses: [PBX] },
      { name: 'agents', addresses: AGENTS },
      { name: 'signer', addresses: [SIGNER] },
    ];
    const config = proxyConfig({
      routes: [{ from: 'public', to: 'pbx', via: 'trunk', ...route }],
      limits: { callsPerSource: 1_000, callsPerSecondPerSource: 1_000 },
      targets: all.map((target) => ({ ...target, ...targets[target.name] })),
    });
    super(config, undefined, undefined, { hookClient: { post } });
    this.posted = posted;
    const note = (_about, _code, text) => this.decisions.push(text);
    this.runtime.decisions.tap = { aboutRequest: note, aboutCall: note };
  }

  /** A new call, whose INVITE has these further header lines and is then changed. */
  call(lines: string[] = [], change = (text: string) => text): void {
    const id = String(++this.#calls);
    const text = requestText('INVITE', URI, { branch: id });
    this.receive(change(text.replace('Call-ID: x', [`Call-ID: ${id}`, ...lines].join('\r\n'))));
  }

  /** The caller cancels its last call. */
  cancel(): void {
    const id = String(this.#calls);
    this.receive(requestText('CANCEL', URI, { branch: id }).replace('Call-ID: x', `Call-ID: ${id}`));
  }

  /** The last INVITE to an address. */
  inviteAt(address: string): SipMessage | undefined {
    return this.sentTo(address, 'INVITE').at(-1);
  }

  /** The server at an address responds to its last INVITE. */
  respond(address: string, status: number, ...headers: HeaderLine[]): void {
    const text = buildResponse(this.inviteAt(address), status, { headers, toTag: 'server' });
    this.receive(text, { ...CALLER, listener: 'trunk', address });
  }

  /** Each response to the caller's INVITEs. */
  get statuses(): number[] {
    const responses = this.sentTo(CALLER.address, 'SIP/2.0');
    return responses.filter(({ method }) => method === 'INVITE').map(({ status }) => status);
  }

  questions(kind: string, result: string): Promise<number> {
    return this.metric(`rehome_service_questions_total{kind="${kind}",result="${result}"}`);
  }
}
