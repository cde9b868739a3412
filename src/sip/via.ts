import { decimal } from '../common/decimal.ts';
import { MAX_PORT } from '../common/host-port.ts';
import { parseHostPort } from './host.ts';
import { parseParameters, withoutParam, withParam, type Parameters } from './parameters.ts';
import { isToken } from './token.ts';
import { indexOrEnd } from './whitespace.ts';

/** One Via value (RFC 3261 §20.42). */
export interface Via {
  /** In upper case, such as `UDP`. */
  readonly transport: string;
  /** Host of sent-by in lower case, an IPv6 address without brackets. */
  readonly host: string;
  readonly port: number | undefined;
  /** As written, '' when there is none. */
  readonly branch: string;
  /** Source address that the next hop noted, without brackets (RFC 5118 §4.5); '' when there is none. */
  readonly received: string;
  /** Source port that the next hop noted; 0 when it is requested but not filled in, undefined when absent (RFC 3581 §3). */
  readonly rport: number | undefined;
  /** Where the sender wants the response, '' when it names no such address. */
  readonly maddr: string;
}

/** Sent-protocol and sent-by of a Via. */
type Sent = Pick<Via, 'host' | 'port' | 'transport'>;

/** Parses one Via value; undefined when it is malformed. */
export function parseVia(value: string): Via | undefined {
  return parseUsualVia(value) ?? parseAnyVia(value);
}

/** A Via value, and what it parses as. */
export interface WrittenVia {
  readonly value: string;
  /** Undefined if the value is yet to be parsed. */
  readonly via: Via | undefined;
}

/** Sets `received` in a Via value that parses as `via`, and fills in its `rport`, if it has one. */
export function withReceived(value: string, via: Via, received: string, sourcePort: number): WrittenVia {
  const rport = via.rport === undefined ? undefined : sourcePort;
  if (via instanceof AnyVia || via.received !== '') {
    const bare = withoutParam(value, 'received');
    const filled = rport === undefined ? bare : withParam(bare, 'rport', String(rport));
    return { value: `${filled};received=${received}`, via: undefined };
  }
  const { branch, host, maddr, port, transport } = via;
  const filled = rport === undefined ? value : withUsualRport(value, rport);
  return {
    value: `${filled};received=${received}`,
    via: { transport, host, port, branch, received, rport, maddr },
  };
}

function withUsualRport(value: string, rport: number): string {
  const start = value.indexOf(';rport');
  const end = value.indexOf(';', start + 1);
  return `${value.slice(0, start)};rport=${String(rport)}${end < 0 ? '' : value.slice(end)}`;
}

const SENT_BY = String.raw`([-.0-9a-z]+)(?::(\d{1,5}))?`;
/** An optional rport; captures its port, or '' if it has none. */
const RPORT = String.raw`(?:;rport=?((?<==)\d{1,5}|))?`;
/** How most senders write a Via, and how most receivers mark it. */
const USUAL_VIA = new RegExp(
  String.raw`^SIP/2\.0/([A-Z]+) ${SENT_BY}${RPORT};branch=([-.\w]+)${RPORT}(?:;received=([.\d]+))?$`,
);

function parseUsualVia(value: string): Via | undefined {
  const found = USUAL_VIA.exec(value);
  if (!found) return undefined;
  const port = decimal(found[3] ?? '');
  if (port !== undefined && port > MAX_PORT) return undefined;
  return {
    transport: found[1] ?? '',
    host: found[2] ?? '',
    port,
    branch: found[5] ?? '',
    received: found[7] ?? '',
    rport: portOf(found[4] ?? found[6]),
    maddr: '',
  };
}

function parseAnyVia(value: string): Via | undefined {
  const paramsAt = indexOrEnd(value, ';', 0);
  const params = parseParameters(value, paramsAt);
  const sent = parseSent(value.slice(0, paramsAt));
  return params && sent && new AnyVia(sent, params);
}

/** A Via of any form. It may have thousands of parameters, so they are searched only on use. */
class AnyVia implements Via {
  readonly transport: string;
  readonly host: string;
  readonly port: number | undefined;
  readonly #params: Parameters;

  constructor({ host, port, transport }: Sent, params: Parameters) {
    this.transport = transport;
    this.host = host;
    this.port = port;
    this.#params = params;
  }

  get branch(): string {
    return this.#params.get('branch') ?? '';
  }

  get received(): string {
    const received = this.#params.get('received') ?? '';
    return received.startsWith('[') && received.endsWith(']') ? received.slice(1, -1) : received;
  }

  get rport(): number | undefined {
    return portOf(this.#params.get('rport'));
  }

  get maddr(): string {
    return this.#params.get('maddr') ?? '';
  }
}

/** RFC 3261 §25.1 allows white space around the slashes. */
const SENT_PROTOCOL = /^\s*([^\s/]+)\s*\/\s*([^\s/]+)\s*\/\s*([^\s/]+)[ \t]([^/]*)$/;

/** Parses what precedes the parameters. */
function parseSent(head: string): Sent | undefined {
  const [, protocol = '', version = '', transport = '', rest = ''] = SENT_PROTOCOL.exec(head) ?? [];
  if (![protocol, version, transport].every(isToken)) return undefined;
  const sentBy = parseHostPort(withoutSpaces(rest.trimEnd()));
  return sentBy && { transport: transport.toUpperCase(), host: sentBy.host, port: sentBy.port };
}

function portOf(rport: string | undefined): number | undefined {
  return rport === undefined ? undefined : (decimal(rport) ?? 0);
}

/** RFC 3261 §25.1 allows white space around the colon before the port. */
function withoutSpaces(sentBy: string): string {
  if (!sentBy.includes(' ') && !sentBy.includes('\t')) return sentBy;
  const colon = sentBy.lastIndexOf(':');
  if (colon <= sentBy.lastIndexOf(']')) return sentBy.trim();
  return `${sentBy.slice(0, colon).trim()}:${sentBy.slice(colon + 1).trim()}`;
}
