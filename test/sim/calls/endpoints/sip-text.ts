/** A header field and its value. */
export type Field = readonly [name: string, value: string];

/** A SIP message with full header names, one on each line. The endpoints and the judge share no code with the proxy. */
export class SipText {
  readonly text: string;
  /** 0 in a request. */
  readonly status: number;
  /** In a response, that of its request. */
  readonly method: string;
  readonly cseq: number;
  readonly callId: string;
  readonly branch: string;
  readonly fromTag: string;
  readonly toTag: string;
  readonly body: string;
  /** The name of the call. Both parties have it as their user, so it is the same on both legs, whatever the Call-IDs are. */
  readonly call: string;
  /** Each of its lines ends in CRLF. */
  readonly #head: string;

  constructor(text: string) {
    const headEnd = text.indexOf('\r\n\r\n');
    this.text = text;
    this.#head = text.slice(0, headEnd + 2);
    this.body = text.slice(headEnd + 4);
    this.status = text.startsWith('SIP/2.0 ') ? Number(text.slice(8, 11)) : 0;
    const [cseq, method = ''] = this.get('CSeq').split(' ');
    this.cseq = Number(cseq);
    this.method = method;
    this.callId = this.get('Call-ID');
    this.branch = /;branch=([^;,]*)/.exec(this.get('Via'))?.[1] ?? '';
    this.fromTag = tagIn(this.get('From'));
    this.toTag = tagIn(this.get('To'));
    this.call = /sip:([^@]+)@/.exec(this.get('From'))?.[1] ?? '';
  }

  get isRequest(): boolean {
    return this.status === 0;
  }

  get isSuccess(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  /** Whether this is an INVITE that begins a call, or a response to the first one: no other INVITE of the endpoints has the CSeq 1. */
  get isInitial(): boolean {
    return this.method === 'INVITE' && (this.isRequest ? this.toTag === '' : this.cseq === 1);
  }

  get requestUri(): string {
    return this.#head.split(' ', 2)[1] ?? '';
  }

  get isOverTcp(): boolean {
    return this.get('Via').startsWith('SIP/2.0/TCP');
  }

  /** The first value of a header field; '' if there is none. */
  get(name: string): string {
    const at = this.#head.indexOf(`\n${name}: `);
    return at < 0 ? '' : this.#head.slice(at + name.length + 3, this.#head.indexOf('\r', at));
  }

  all(name: string): string[] {
    return this.#head
      .split(`\n${name}: `)
      .slice(1)
      .map((rest) => rest.slice(0, rest.indexOf('\r')));
  }

  toString(): string {
    const kind = this.isRequest ? '' : `${String(this.status)} to `;
    return `${kind}${this.method} ${String(this.cseq)}`;
  }
}

export function writeMessage(startLine: string, fields: readonly Field[], sdp = ''): SipText {
  const type: Field[] = sdp === '' ? [] : [['Content-Type', 'application/sdp']];
  const all: Field[] = [...fields, ...type, ['Content-Length', String(sdp.length)]];
  const head = all.map(([name, value]) => `${name}: ${value}\r\n`).join('');
  return new SipText(`${startLine}\r\n${head}\r\n${sdp}`);
}

/** What a response has besides the fields of its request. */
export interface ResponseParts {
  toTag?: string;
  fields?: readonly Field[];
  sdp?: string;
}

export function writeResponse(request: SipText, status: number, parts: ResponseParts = {}): SipText {
  const { toTag = '', fields = [], sdp = '' } = parts;
  const tag = request.toTag === '' && toTag !== '' ? `;tag=${toTag}` : '';
  const copied: Field[] = [
    ...request.all('Via').map((via): Field => ['Via', via]),
    ['From', request.get('From')],
    ['To', request.get('To') + tag],
    ['Call-ID', request.callId],
    ['CSeq', request.get('CSeq')],
  ];
  return writeMessage(`SIP/2.0 ${String(status)} Status`, [...copied, ...fields], sdp);
}

/** The CANCEL of an INVITE, or the ACK of its rejection, which has the To of that response (RFC 3261 §9.1, §17.1.1.3). */
export function writeHopByHop(method: 'ACK' | 'CANCEL', invite: SipText, to = invite.get('To')): SipText {
  return writeMessage(`${method} ${invite.requestUri} SIP/2.0`, [
    ['Via', invite.get('Via')],
    ['Max-Forwards', '70'],
    ...invite.all('Route').map((route): Field => ['Route', route]),
    ['From', invite.get('From')],
    ['To', to],
    ['Call-ID', invite.callId],
    ['CSeq', `${String(invite.cseq)} ${method}`],
  ]);
}

/** The URI in angle brackets. */
export function uriIn(value: string): string {
  return /<([^>]*)>/.exec(value)?.[1] ?? '';
}

/** The host:port of a URI. */
export function addressIn(uri: string): string {
  const [, host = '', port = '5060'] = /^sip:(?:[^@]*@)?([^:;]+)(?::(\d+))?/.exec(uri) ?? [];
  return `${host}:${port}`;
}

function tagIn(value: string): string {
  return /;tag=([^;,]*)/.exec(value)?.[1] ?? '';
}
