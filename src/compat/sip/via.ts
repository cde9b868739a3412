import { decimal } from '../../common/decimal.ts';
import { bracketed } from '../../common/host-port.ts';
import * as current from '../../sip/via.ts';
import { Parameters } from './parameters.ts';

/** One Via value (RFC 3261 §20.42). */
export interface Via extends current.Via {
  /** @deprecated It is `SIP` in every valid message. */
  readonly protocol: string;
  /** @deprecated Use `SipMessage.version`. */
  readonly version: string;
  /** @deprecated Use `headerParam`. */
  readonly params: Parameters;
  /** @deprecated Use `headerParam`. */
  readonly ttl: number | undefined;
}

/** @deprecated Only for `formatVia`. */
export interface ViaFields {
  transport: string;
  /** Host and port as written. */
  sentBy: string;
  branch: string;
  received?: string;
  /** 0 asks the next hop to fill it in. */
  rport?: number;
  maddr?: string;
  ttl?: number;
}

/** Parses one Via value; undefined when it is malformed. */
export function parseVia(value: string): Via | undefined {
  const via = current.parseVia(value);
  if (via === undefined) return undefined;
  const { branch, host, maddr, port, received, rport, transport } = via;
  const [protocol = '', version = ''] = value.split('/', 2).map((part) => part.trim());
  const params = new Parameters(value.slice(`${value};`.indexOf(';')));
  return {
    protocol: protocol.toUpperCase(),
    version,
    transport,
    host,
    port,
    params,
    branch,
    received,
    rport,
    maddr: unbracketed(maddr),
    ttl: decimal(params.get('ttl') ?? ''),
  };
}

/** @deprecated Write the value as text, and use `withParam`. */
export function formatVia({ branch, maddr, received, rport, sentBy, transport, ttl }: ViaFields): string {
  let value = `SIP/2.0/${transport} ${sentBy};branch=${branch}`;
  if (rport !== undefined) value += rport === 0 ? ';rport' : `;rport=${rport}`;
  if (received !== undefined) value += `;received=${unbracketed(received)}`;
  if (maddr !== undefined) value += `;maddr=${bracketed(maddr)}`;
  return ttl === undefined ? value : `${value};ttl=${ttl}`;
}

function unbracketed(host: string): string {
  return host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host;
}
