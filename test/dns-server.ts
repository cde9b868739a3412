import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { Resolver } from 'node:dns/promises';
import { SocketAddress } from 'node:net';

const TYPES = { A: 1, AAAA: 28, SRV: 33, NAPTR: 35 } as const;
const HEADER_BYTES = 12;
const CLASS_IN = 1;
const AUTHORITATIVE_ANSWER = 0x8400;
const [SERVER_FAILURE, NO_SUCH_NAME, REFUSED] = [2, 3, 5];

/**
 * Records by name and type, as a zone file has them: `'_sip._udp.a.example SRV': ['10 5 5060 b.a.example']`. Without any, the
 * answer is NXDOMAIN; `fails` stands for SERVFAIL, and `silent` for no answer. A name such as `*.example` is a wildcard.
 */
export type Zone = Record<string, readonly string[] | 'fails' | 'silent'>;

/** A DNS server over UDP, by default on the loopback interface. */
export class DnsServer {
  readonly #socket: Socket = createSocket('udp4');
  zone: Zone;
  /** The resolver of Node 20 caches answers, and tests change their zones. */
  ttlSeconds = 0;
  /** What it does with every question. */
  fault: 'refuses' | 'silent' | undefined;
  delayMs = 0;
  /** The questions so far, such as `a.example A`. */
  readonly asked: string[] = [];

  private constructor(zone: Zone) {
    this.zone = zone;
  }

  static async open(zone: Zone = {}, at = { address: '127.0.0.1', port: 0 }): Promise<DnsServer> {
    const server = new DnsServer(zone);
    const socket = server.#socket;
    socket.on('message', (query, { address, port }) => {
      const answer = server.#answer(query);
      if (!answer) return;
      const send = socket.send.bind(socket, answer, port, address);
      if (server.delayMs > 0) setTimeout(send, server.delayMs);
      else if (server.fault !== 'silent') send();
    });
    socket.bind(at);
    await once(socket, 'listening');
    return server;
  }

  get address(): string {
    return `127.0.0.1:${String(this.#socket.address().port)}`;
  }

  /** A client that asks this server only. */
  get client(): Resolver {
    const resolver = new Resolver({ timeout: 1_000, tries: 1 });
    resolver.setServers([this.address]);
    return resolver;
  }

  close(): void {
    this.#socket.close();
  }

  #recordsOf(name: string, type: string): Zone[string] {
    const labels = name.split('.');
    const owners = [name, ...labels.map((_, at) => ['*', ...labels.slice(at + 1)].join('.'))];
    return (
      owners.map((owner) => this.zone[`${owner} ${type}`]).find((records) => records !== undefined) ?? []
    );
  }

  #answer(query: Buffer): Buffer | undefined {
    const { name, end } = readName(query);
    const code = query.readUInt16BE(end);
    const [type = ''] = Object.entries(TYPES).find(([, each]) => each === code) ?? [];
    this.asked.push(`${name} ${type}`);
    const records = this.fault ? 'fails' : this.#recordsOf(name, type);
    if (records === 'silent') return undefined;
    const failure =
      records === 'fails' ? (this.fault ? REFUSED : SERVER_FAILURE) : records.length === 0 ? NO_SUCH_NAME : 0;
    const data = records === 'fails' ? [] : records.map((record) => dataOf(type, record.split(' ')));
    const header = Buffer.from(query.subarray(0, HEADER_BYTES));
    header.writeUInt16BE(AUTHORITATIVE_ANSWER + failure, 2);
    [1, data.length, 0, 0].forEach((count, at) => header.writeUInt16BE(count, 4 + 2 * at));
    // Each record repeats the name by a pointer to the question (RFC 1035 §4.1.4).
    const answers = data.map((each) => [
      numbers(0xc000 + HEADER_BYTES, code, CLASS_IN, 0, this.ttlSeconds, each.length),
      each,
    ]);
    return Buffer.concat([header, query.subarray(HEADER_BYTES, end + 4), ...answers.flat()]);
  }
}

function readName(query: Buffer): { name: string; end: number } {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  return { name: labels.join('.').toLowerCase(), end: at + 1 };
}

function dataOf(type: string, [first = '', second = '', ...others]: readonly string[]): Buffer {
  if (type === 'A') return Buffer.from(first.split('.').map(Number));
  if (type === 'AAAA') return ipv6(first);
  const order = numbers(Number(first), Number(second));
  if (type === 'SRV') return Buffer.concat([order, numbers(Number(others[0])), nameOf(others[1] ?? '')]);
  const [flags = '', service = '', replacement = ''] = others;
  return Buffer.concat([order, label(flags), label(service), label(''), nameOf(replacement)]);
}

function ipv6(text: string): Buffer {
  const [head = '', tail = ''] = new SocketAddress({ address: text, family: 'ipv6' }).address.split('::');
  const groups = [head, tail].map((half) => half.split(':').filter(Boolean));
  const zeros = new Array<string>(8 - groups.flat().length).fill('0');
  return numbers(...[...(groups[0] ?? []), ...zeros, ...(groups[1] ?? [])].map((each) => parseInt(each, 16)));
}

function numbers(...values: readonly number[]): Buffer {
  const buffer = Buffer.alloc(2 * values.length);
  values.forEach((value, at) => buffer.writeUInt16BE(value, 2 * at));
  return buffer;
}

function label(text: string): Buffer {
  return Buffer.concat([Buffer.from([text.length]), Buffer.from(text, 'latin1')]);
}

/** `.` is the root. */
function nameOf(text: string): Buffer {
  return Buffer.concat([...text.split('.').filter(Boolean), ''].map(label));
}
