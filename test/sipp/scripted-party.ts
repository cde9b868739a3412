import { randomUUID } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import {
  buildRequest,
  buildResponse,
  H,
  parseMessage,
  parseUri,
  SipMessage,
  withTag,
  type HeaderLine,
} from '../../src/sip/index.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { destinationIn } from '../../workbench/phones/voice.ts';
import { until } from '../../workbench/until.ts';
import { SrtpKey } from './srtp-key.ts';

const WITHIN_MS = 20_000;
const HEADER_BYTES = 12;
const SAMPLES = 160;
const NAMES = { 0: 'PCMU/8000', 8: 'PCMA/8000', 9: 'G722/8000', 97: 'unknown/8000' };

/** What a message has besides its place in a dialog. */
export interface Content {
  headers?: readonly HeaderLine[];
  body?: string;
  type?: string;
}

async function bind({ address, port }: SocketAddress): Promise<Socket> {
  const socket = createSocket('udp4');
  socket.bind(port, address);
  await once(socket, 'listening');
  return socket;
}

/** One RTP stream of an endpoint. It counts only packets that its SRTP key, if any, accepts. */
export class ScriptedAudio {
  /** The payload types of its descriptions. It sends the first one. */
  types = [0, 101];
  key: SrtpKey | undefined;
  isSending = true;
  /** The address in its descriptions, if that is not its own. */
  shownAddress: string | undefined;
  /** The description of the other side. */
  remote = '';
  readonly heard: Buffer[] = [];
  readonly #socket: Socket;
  readonly #timer = setInterval(this.#speak.bind(this), 20);
  #sent = 0;
  static #version = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (packet) => {
      if (this.remote === '') return;
      if (!this.key || SrtpKey.in(this.remote).accepts(packet, 0)) this.heard.push(packet);
    });
  }

  static async open(address: string): Promise<ScriptedAudio> {
    return new ScriptedAudio(await bind({ address, port: 0 }));
  }

  /** The DTMF events that it has got in RTP, each once. */
  get keys(): number[] {
    const events = this.heard.filter((packet) => (packet[1] & 0x7f) > 95);
    return [...new Map(events.map((packet) => [packet.readUInt32BE(4), packet[HEADER_BYTES]])).values()];
  }

  describe(direction = 'sendrecv', further = ''): string {
    const { address, port } = this.#socket.address();
    const tag = /a=crypto:(\d+) AES_CM_128_HMAC_SHA1_80/.exec(this.remote)?.[1] ?? '1';
    const lines = [
      'v=0',
      `o=- 1 ${String(++ScriptedAudio.#version)} IN IP4 ${address}`,
      's=-',
      `c=IN IP4 ${this.shownAddress ?? address}`,
      't=0 0',
      `m=audio ${String(port)} ${this.key ? 'RTP/SAVP' : 'RTP/AVP'} ${this.types.join(' ')}`,
      ...this.types.map((type) => `a=rtpmap:${String(type)} ${NAMES[type] ?? 'telephone-event/8000'}`),
      ...(this.key ? [this.key.line.replace(':1 ', `:${tag} `)] : []),
      `a=${direction}`,
    ];
    return `${lines.join('\r\n')}\r\n${further}`;
  }

  /** Waits for so many further packets of its own codec. */
  async hears(packets: number, what: string): Promise<void> {
    const before = this.heard.length;
    const count = (): number =>
      this.heard.slice(before).filter((each) => (each[1] & 0x7f) === this.types[0]).length;
    await until(() => count() >= packets, WITHIN_MS, what);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#socket.close();
  }

  #speak(): void {
    const { address, port } = destinationIn(this.remote);
    if (!this.isSending || port === 0) return;
    const packet = Buffer.alloc(HEADER_BYTES + SAMPLES, 0x22);
    packet.writeUInt16BE(0x8000 + this.types[0], 0);
    packet.writeUInt16BE(++this.#sent, 2);
    packet.writeUInt32BE(this.#sent * SAMPLES, 4);
    packet.writeUInt32BE(this.#socket.address().port, 8);
    this.#socket.send(this.key?.signed(packet, 0) ?? packet, port, address);
  }
}

/** A SIP endpoint over UDP with one call at a time. It sends only what a test tells it to. */
export class ScriptedParty {
  /** All messages of the present call, without retransmissions. */
  got: SipMessage[] = [];
  /** Answers requests without the test's help. */
  onRequest: (request: SipMessage) => void = () => undefined;
  readonly #socket: Socket;
  readonly #tag = randomUUID();
  readonly #taken = new Set<SipMessage>();
  #dialog = { callId: '', from: '', to: '', uri: '' };
  #cseq = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', (datagram, source) => {
      const message = parseMessage(datagram.toString('latin1'), source);
      if (message instanceof SipMessage) this.#receive(message);
    });
  }

  static async open(at: SocketAddress): Promise<ScriptedParty> {
    return new ScriptedParty(await bind(at));
  }

  get methods(): string[] {
    return this.got.filter(({ isRequest }) => isRequest).map(({ method }) => method);
  }

  /** The next message that starts like this, and is about this method. */
  async next(start: string | number, method = ''): Promise<SipMessage> {
    const prefix = typeof start === 'number' ? `SIP/2.0 ${String(start)}` : start;
    const find = (): SipMessage | undefined =>
      this.got.find(
        (each) => !this.#taken.has(each) && each.text.startsWith(prefix) && each.method.startsWith(method),
      );
    await until(() => find() !== undefined, WITHIN_MS, `${prefix} ${method}`);
    const message = find();
    this.#taken.add(message);
    return message;
  }

  call(pod: SocketAddress, content: Content): void {
    const uri = `sip:100@${hostPort(pod)}`;
    this.got = [];
    this.#dialog = {
      callId: randomUUID(),
      from: `<sip:200@example.com>;tag=${this.#tag}`,
      to: `<${uri}>`,
      uri,
    };
    this.send('INVITE', content);
  }

  send(
    method: string,
    { body = '', headers = [], type = 'application/sdp' }: Content = {},
    cseq = ++this.#cseq,
  ): void {
    const { callId, from, to, uri } = this.#dialog;
    const all: HeaderLine[] = [
      [H.Via, `SIP/2.0/UDP ${hostPort(this.#socket.address())};branch=z9hG4bK${randomUUID()}`],
      [H.From, from],
      [H.To, to],
      [H.CallId, callId],
      [H.CSeq, `${String(cseq)} ${method}`],
      this.#contact,
      ...headers,
    ];
    const { host, port } = parseUri(uri);
    this.#socket.send(buildRequest({ method, uri, headers: all, body: { type, text: body } }), port, host);
  }

  /** Sends a request, and returns its final response. A 2xx to an INVITE gets an ACK with what `answer` returns. */
  async ask(method: string, content: Content = {}, answer = (): string => ''): Promise<SipMessage> {
    this.send(method, content);
    const cseq = this.#cseq;
    const find = (): SipMessage | undefined =>
      this.got.find((each) => each.cseq === cseq && each.status >= 200);
    await until(() => find() !== undefined, WITHIN_MS, `the response to ${method}`);
    const response = find();
    this.#taken.add(response);
    if (method === 'INVITE' && response.status < 300) this.send('ACK', { body: answer() }, cseq);
    return response;
  }

  respond(request: SipMessage, status: number, { body = '', headers = [] }: Content = {}): void {
    const parts = {
      toTag: this.#tag,
      headers: [this.#contact, ...headers],
      body: { type: 'application/sdp', text: body },
    };
    this.#socket.send(buildResponse(request, status, parts), request.via.port, request.via.host);
  }

  close(): void {
    this.#socket.close();
  }

  get #contact(): HeaderLine {
    return [H.Contact, `<sip:${hostPort(this.#socket.address())}>`];
  }

  #receive(message: SipMessage): void {
    const { callId, contact, from, isRequest, status, to, toTag } = message;
    if (message.text.startsWith('INVITE') && toTag === '' && callId !== this.#dialog.callId) {
      this.got = [];
      this.#dialog = { callId, from: withTag(to, this.#tag), to: from, uri: '' };
    }
    if (callId !== this.#dialog.callId || this.got.some(({ text }) => text === message.text)) return;
    if (!isRequest && toTag !== '' && status < 300) this.#dialog.to = to;
    this.#dialog.uri = contact?.uri ?? this.#dialog.uri;
    this.got.push(message);
    if (isRequest) this.onRequest(message);
  }
}
