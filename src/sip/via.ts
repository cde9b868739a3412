import { decimal } from '../common/decimal.ts';
import { MAX_PORT, type HostPort } from '../common/host-port.ts';
import { parseHostPort } from './host.ts';
import { parseParameters, type Parameters } from './parameters.ts';
import { isToken } from './token.ts';
import { indexOfWhitespace } from './whitespace.ts';

/** One Via value (RFC 3261 §20.42); its branch is `SipMessage.branch`. */
export class Via {
  /** In upper case, such as `UDP`. */
  readonly transport: string;
  /** Host of sent-by in lower case, an IPv6 address without brackets. */
  readonly host: string;
  readonly port: number | undefined;
  readonly #params: Parameters;

  constructor(transport: string, { host, port }: HostPort, params: Parameters) {
    this.transport = transport;
    this.host = host;
    this.port = port;
    this.#params = params;
  }

  /** Source address that the next hop noted, '' when there is none; IPv6 comes with and without brackets (RFC 5118 §4.5). */
  get received(): string {
    const received = this.#params.get('received') ?? '';
    return received.startsWith('[') && received.endsWith(']') ? received.slice(1, -1) : received;
  }

  /** Where the sender wants the response, '' when it names no such address. */
  get maddr(): string {
    return this.#params.get('maddr') ?? '';
  }

  /** Source port that the next hop noted; 0 when it is requested but not filled in, undefined when absent (RFC 3581 §3). */
  get rport(): number | undefined {
    const rport = this.#params.get('rport');
    return rport === undefined ? undefined : (decimal(rport) ?? 0);
  }
}

/** Parses one Via value; undefined when it is malformed. */
export function parseVia(value: string): Via | undefined {
  const semicolon = value.indexOf(';');
  const paramsAt = semicolon < 0 ? value.length : semicolon;
  const params = parseParameters(value, paramsAt);
  if (params === undefined) return undefined;
  const usual = parseUsualVia(value, params);
  if (usual) return usual;
  const sent = parseSentProtocol(value.slice(0, paramsAt));
  const sentBy = sent && parseHostPort(sent.sentBy);
  return sent && sentBy && new Via(sent.transport, sentBy, params);
}

/** How nearly every sender starts a Via; RFC 3261 §25.1 also allows white space around the slashes. */
const USUAL_START = /^SIP\/2\.0\/([A-Z]+) ([-.0-9a-z]+)(?::(\d{1,5}))?;/;

function parseUsualVia(value: string, params: Parameters): Via | undefined {
  const found = USUAL_START.exec(value);
  if (!found) return undefined;
  const port = decimal(found[3] ?? '');
  return (port ?? 0) > MAX_PORT ? undefined : new Via(found[1] ?? '', { host: found[2] ?? '', port }, params);
}

interface SentProtocol {
  transport: string;
  sentBy: string;
}

function parseSentProtocol(head: string): SentProtocol | undefined {
  const [protocol = '', version = '', rest = '', more] = head.split('/').map((part) => part.trim());
  const gap = indexOfWhitespace(rest);
  const transport = rest.slice(0, gap);
  if (more !== undefined || ![protocol, version, transport].every(isToken)) return undefined;
  return { transport: transport.toUpperCase(), sentBy: withoutSpaces(rest.slice(gap + 1)) };
}

/** RFC 3261 §25.1 allows white space around the colon before the port. */
function withoutSpaces(sentBy: string): string {
  if (!sentBy.includes(' ') && !sentBy.includes('\t')) return sentBy;
  const colon = sentBy.lastIndexOf(':');
  if (colon <= sentBy.lastIndexOf(']')) return sentBy.trim();
  return `${sentBy.slice(0, colon).trim()}:${sentBy.slice(colon + 1).trim()}`;
}
