import { readAccounts } from '../../../../../src/proxy/b2bua/registrar/account-table.ts';
import type { AccountTable } from '../../../../../src/proxy/base/accounts/accounts.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { H, type SipMessage } from '../../../../../src/sip/index.ts';
import { digestAnswer, type Login } from '../../../../digest-answer.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, message, TestPod } from '../../test-pod.ts';

export const OFFICE = { username: 'office', password: 'secret' };
export const AGENT = { username: 'agent', password: 'gehéim' };
export const CARRIER: Flow = { ...CALLER, listener: 'trunk', address: '198.51.100.7' };

export const TABLE = 'username,password,maxCalls\noffice,secret,\nagent,gehéim,1\nlocked,,\n';

export async function tableOf(text: string): Promise<AccountTable> {
  return (await readAccounts([{ name: 'accounts.csv', bytes: Buffer.from(text) }], 'rehome')).table;
}

export interface Request {
  method?: string;
  user?: string;
  uri?: string;
  from?: string;
  to?: string;
  callId?: string;
  cseq?: number;
  contact?: string;
  lines?: string[];
  flow?: Flow;
}

let serial = 0;

/** A pod whose listener `public` has accounts. */
export class AccountPod extends TestPod {
  readonly #tables: { current: AccountTable | undefined };

  constructor(table: AccountTable | undefined, settings: object = {}, listener: object = {}, hookClient?) {
    const tables = { current: table };
    const config = proxyConfig({
      listeners: [
        {
          name: 'public',
          bind: '203.0.113.1',
          transports: ['UDP', 'TCP'],
          accounts: { file: 'accounts.csv' },
          ...listener,
        },
        { name: 'trunk', bind: '10.0.0.1' },
      ],
      routes: [
        { from: 'public', to: 'carrier', via: 'trunk' },
        { from: 'trunk', match: { requestUri: '+*' }, to: 'office', via: 'public' },
        { from: 'trunk', to: 'dialled', via: 'public' },
      ],
      targets: [
        { name: 'carrier', addresses: [CARRIER.address] },
        { name: 'office', account: 'office' },
        { name: 'dialled', account: '*' },
      ],
      ...settings,
    });
    super(config, undefined, undefined, { accountTables: () => tables.current, hookClient });
    this.#tables = tables;
  }

  set table(table: AccountTable) {
    this.#tables.current = table;
  }

  /** Returns the final response; undefined if there is none yet. */
  send(request: Request): SipMessage | undefined {
    return this.sendText(textOf(request), request.flow);
  }

  sendText(text: string, flow: Flow = CALLER): SipMessage | undefined {
    const before = this.sent.length;
    this.receive(text, flow);
    return this.sent
      .slice(before)
      .map((each) => message(each.text))
      .find(({ status }) => status >= 200);
  }

  /** Gets a challenge, and returns the request that answers it. */
  authorised(request: Request, login: Login = OFFICE, nc = 1): Request {
    const named = { callId: `call-${++serial}`, ...request };
    const response = this.send(named);
    const isProxy = response?.status === 407;
    const challenge = response?.all(isProxy ? H.ProxyAuthenticate : H.WWWAuthenticate).at(-1) ?? '';
    const answer = digestAnswer(
      challenge,
      login,
      { method: named.method ?? 'INVITE', uri: uriOf(named) },
      nc,
    );
    return {
      ...named,
      lines: [...(named.lines ?? []), `${isProxy ? 'Proxy-' : ''}Authorization: ${answer}`],
    };
  }

  register(request: Request = {}, login: Login = OFFICE): SipMessage | undefined {
    return this.send(this.authorised({ method: 'REGISTER', to: login.username, ...request }, login));
  }

  /** The INVITEs that have left, each as host:port and Request-URI. */
  get invites(): string[] {
    const sent = this.sent.filter(({ text }) => text.startsWith('INVITE'));
    return [
      ...new Map(
        sent.map(({ flow, text }) => [text, `${flow.address}:${flow.port} ${message(text).requestUri}`]),
      ).values(),
    ];
  }
}

function uriOf({ method, uri, user = '100' }: Request): string {
  return uri ?? (method === 'REGISTER' ? 'sip:sip.example' : `sip:${user}@sip.example`);
}

export function textOf(request: Request): string {
  const {
    method = 'INVITE',
    from = '+4930123',
    to = '100',
    callId = `call-${++serial}`,
    cseq = 1,
    flow = CALLER,
  } = request;
  const { contact = `<sip:pbx@${flow.address}:${flow.port}>`, lines = [] } = request;
  return [
    `${method} ${uriOf(request)} SIP/2.0`,
    `Via: SIP/2.0/${flow.transport} ${flow.address}:${flow.port};branch=z9hG4bK${++serial}`,
    'Max-Forwards: 70',
    `From: <sip:${from}@sip.example>;tag=1`,
    `To: <sip:${to}@sip.example>`,
    `Call-ID: ${callId}`,
    `CSeq: ${cseq} ${method}`,
    ...(contact === '' ? [] : [`Contact: ${contact}`]),
    ...lines,
    'Content-Length: 0\r\n\r\n',
  ].join('\r\n');
}
