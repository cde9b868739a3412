// Just enough SIP over UDP to answer, place and transfer calls through Rehome. It needs an offer in each INVITE.
// A real agent uses a SIP library instead.
import { Buffer } from 'node:buffer';
import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { clearInterval, setInterval } from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Tone } from './tone.mjs';

const PORT = 5060;
const REPEAT_MS = 500;
const CHECK_MS = 2000;
/** Together they take 32 s, in which another pod would have taken the call over. */
const MAX_UNANSWERED_CHECKS = 8;
const COPIED = /^(via|from|to|call-id|cseq):/i;
const ALLOW = { Allow: 'INVITE, ACK, BYE, CANCEL, OPTIONS, NOTIFY' };

const socket = createSocket({ type: 'udp4', recvBufferSize: 1 << 20 });
const calls = new Map();
/** What to do with the ACK or the response that ends a retransmission. */
const awaited = new Map();

/** Calls `onCall` for each new call. Resolves to the calls that are up, by Call-ID. */
export async function listen(address, onCall) {
  socket.on('message', (datagram, source) => {
    receive(parse(datagram.toString(), source), onCall).catch((error) => console.error(error));
  });
  socket.bind(PORT, address);
  await once(socket, 'listening');
  return calls;
}

/** A call to a SIP URI that has the address of a pod. `place` begins it. */
export function callTo(uri) {
  const { address } = socket.address();
  // As if the callee had called.
  const headers = {
    From: `<${uri}>`,
    To: `<sip:agent@${address}>`,
    'Call-ID': randomUUID(),
    Contact: `<${uri}>`,
  };
  return new Call({ header: (name) => headers[name] });
}

async function receive(message, onCall) {
  const { method, header } = message;
  const call = calls.get(header('Call-ID'));
  if (method === 'ACK' || method === 'SIP/2.0') return awaited.get(idOf(message))?.(message);
  if (call) return call.receive(message);
  // After a restart, this 481 tells Rehome that the agent has lost the call.
  if (/;tag=/.test(header('To'))) return send(response(message, '481 Call Does Not Exist'), message.source);
  if (method === 'INVITE') return onCall(new Call(message));
  send(response(message, method === 'OPTIONS' ? '200 OK' : '405 Method Not Allowed', ALLOW), message.source);
}

class Call {
  /** Gets the Reason of the BYE, '' if it has none, and undefined without a BYE. */
  onEnd = () => {};
  #invite;
  #tag = randomUUID();
  #tone = new Tone();
  #contact;
  #remote;
  #cseq = 0;
  #onTransferred;

  constructor(invite) {
    this.#invite = invite;
    this.header = invite.header;
    this.#contact = invite.header('Contact');
    this.#remote = invite.header('From');
  }

  get isUp() {
    return calls.get(this.header('Call-ID')) === this;
  }

  refuse(status) {
    send(response(this.#invite, status), this.#invite.source);
  }

  /** Resolves when the answer has been acknowledged, or the call has ended. */
  async accept(headers) {
    calls.set(this.header('Call-ID'), this);
    await this.#tone.open(socket.address().address);
    if (!(await this.#answer(this.#invite, headers))) this.#end(undefined);
  }

  /** Resolves when the callee has answered, or the call has ended. */
  async place(headers) {
    calls.set(this.header('Call-ID'), this);
    await this.#tone.open(socket.address().address);
    const [invite, pod] = this.#write(
      'INVITE',
      { ...ALLOW, ...headers, 'Content-Type': 'application/sdp' },
      this.#tone.offer(),
    );
    const answer = await repeat(invite, pod, 120);
    if (answer?.status !== 200) return this.#end('');
    this.#contact = answer.header('Contact');
    this.#remote = answer.header('To');
    this.#tone.answer(answer.body);
    send(...this.#write('ACK'));
  }

  /** Resolves to whether the call has gone to this URI. Rehome then sends a BYE. */
  async transfer(uri) {
    const result = new Promise((resolve) => (this.#onTransferred = resolve));
    return (await this.request('REFER', { 'Refer-To': `<${uri}>` })) === 202 && result;
  }

  play(hertz) {
    this.#tone.play(hertz);
  }

  /** Resolves when the call has ended. Its BYE may be lost, so this asks whether it still exists (RFC 3261 §12.2.1.2). */
  async untilGone() {
    let unanswered = 0;
    while (this.isUp) {
      await sleep(CHECK_MS);
      const status = this.isUp && (await this.request('OPTIONS'));
      unanswered = status === undefined ? unanswered + 1 : 0;
      if (status === 481 || unanswered === MAX_UNANSWERED_CHECKS) this.#end(undefined);
    }
  }

  /** Resolves to the status of the response, or to undefined without one. */
  async request(method, headers) {
    return (await repeat(...this.#write(method, headers), 4))?.status;
  }

  /** A request, and where it goes. */
  #write(method, headers, body) {
    const [, uri, address, port = PORT] = /<(sip:(?:[^@>]*@)?([^:;>]+)(?::(\d+))?[^>]*)>/.exec(this.#contact);
    const all = {
      Via: `SIP/2.0/UDP ${socket.address().address}:${PORT};branch=z9hG4bK${randomUUID()}`,
      'Max-Forwards': 70,
      From: `${this.header('To')};tag=${this.#tag}`,
      To: this.#remote,
      'Call-ID': this.header('Call-ID'),
      CSeq: `${method === 'ACK' ? this.#cseq : ++this.#cseq} ${method}`,
      Contact: ownContact(),
      ...headers,
    };
    return [write([`${method} ${uri} SIP/2.0`], all, body), { address, port: Number(port) }];
  }

  async receive(request) {
    const { method, header, source } = request;
    // The timer of the 200 takes care of retransmitted INVITEs.
    if (method === 'INVITE' && (awaited.has(idOf(request)) || !/;tag=/.test(header('To')))) return;
    if (method === 'INVITE') return this.#answer(request);
    const status = ALLOW.Allow.includes(method) ? '200 OK' : '405 Method Not Allowed';
    send(response(request, status, ALLOW), source);
    if (/^terminated/.test(header('Subscription-State')))
      this.#onTransferred?.(request.body.startsWith('SIP/2.0 2'));
    if (method === 'BYE') this.#end(header('Reason') ?? '');
  }

  /** Resolves to the ACK, or to undefined if there is none or the offer is unusable. */
  async #answer(invite, headers) {
    const sdp = this.#tone.answer(invite.body);
    if (!sdp) return send(response(invite, '488 Not Acceptable Here'), invite.source);
    // A re-INVITE names the pod that has the call now.
    this.#contact = invite.header('Contact');

    const all = { Contact: ownContact(), ...ALLOW, ...headers, 'Content-Type': 'application/sdp' };
    return repeat(response(invite, '200 OK', all, sdp, this.#tag), invite.source, 64);
  }

  #end(reason) {
    if (!calls.delete(this.header('Call-ID'))) return;
    this.#tone.close();
    this.onEnd(reason);
  }
}

function ownContact() {
  return `<sip:agent@${socket.address().address}:${PORT}>`;
}

/** Sends a message at most so many times. Resolves to its ACK or final response, if one comes. */
function repeat(text, destination, times) {
  const id = idOf(parse(text));
  return new Promise((resolve) => {
    const finish = (message) => {
      if (message?.status < 200) return;
      clearInterval(timer);
      awaited.delete(id);
      resolve(message);
    };
    const timer = setInterval(() => (--times > 0 ? send(text, destination) : finish()), REPEAT_MS);
    awaited.set(id, finish);
    send(text, destination);
  });
}

/** The same for an INVITE, its responses and its ACK. */
function idOf({ header }) {
  return `${header('Call-ID')} ${header('CSeq')?.replace('ACK', 'INVITE')}`;
}

function parse(text, source) {
  const [head, body = ''] = text.split('\r\n\r\n');
  const [first, ...lines] = head.split('\r\n');
  const [method, status] = first.split(' ');
  const header = (name) => {
    const line = lines.find((each) => each.toLowerCase().startsWith(`${name.toLowerCase()}:`));
    return line?.slice(name.length + 1).trim();
  };
  return { method, status: Number(status), lines, header, body, source };
}

function response({ lines }, status, headers = {}, body = '', tag = randomUUID()) {
  const withTag = (line) => (/^to:(?!.*;tag=)/i.test(line) ? `${line};tag=${tag}` : line);
  return write(
    [`SIP/2.0 ${status}`, ...lines.filter((line) => COPIED.test(line)).map(withTag)],
    headers,
    body,
  );
}

function write(lines, headers, body = '') {
  const added = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  return [...lines, ...added, `Content-Length: ${Buffer.byteLength(body)}`, '', body].join('\r\n');
}

function send(text, { address, port }) {
  // A message that cannot be sent counts as lost.
  socket.send(text, port, address, () => {});
}
