import { isEmergencyNumber } from '../../../../common/emergency-number.ts';
import type { UserField } from '../../../../schema/config/proxy-config.ts';
import { isIP } from 'node:net';
import { networkBits } from '../../../../common/network-bits.ts';
import { isLongNumber, type Dialing } from '../../../../common/phone-number.ts';
import type { CallNumbers } from '../../../../dialog/record/record.ts';
import {
  H,
  headerId,
  headerName,
  parseUri,
  splitList,
  uriOf,
  type SipMessage,
} from '../../../../sip/index.ts';
import type { Flow } from '../../../transport/flow.ts';
import { calledBy, forBlock, type Called } from './called.ts';
import { emergencyIn, numbersIn, readNumber, uriIn, type ReadNumber } from './request-numbers.ts';

/** The most values of one header that routes compare, and their size together. They bound the time that matching takes. */
const MAX_VALUES = 64;
const MAX_BYTES = 4_096;

/** The URIs of a request that routes compare. */
export type Party = 'requestUri' | 'from' | 'to' | 'assertedIdentity';

/** The name of a header in lower case, and in its long form. */
export function plainHeaderName(name: string): string {
  const id = headerId(name);
  return (id === H.Other ? name : headerName(id)).toLowerCase();
}

/** A request as the conditions of routes see it. Each part is read once, when the first route asks for it. */
export class RoutedRequest {
  readonly message: SipMessage;
  readonly source: string;
  readonly listener: string;
  /** The account of its sender. */
  readonly login: string | undefined;
  /** How its sender writes numbers. */
  readonly dialing: Dialing | undefined;
  /** The name of a header that was asked for, and that has too many values or bytes to be compared; '' for none. */
  oversized = '';
  /** The emergency number that it calls, with which it passes all blocks that do not name that very number. */
  emergency: string | undefined;
  readonly #isTrusted: boolean;
  readonly #uris: Partial<Record<Party, readonly Called[]>> = {};
  #forBlocks: Map<string, readonly Called[]> | undefined;
  readonly #read: Partial<Record<UserField, ReadNumber>> = {};
  #numbers: CallNumbers | undefined;
  #sourceBits: readonly string[] | undefined;
  /** The header fields, by their plain name. */
  #lines: Map<string, string[]> | undefined;
  #values: Map<string, readonly string[]> | undefined;

  /** `isTrusted`: whether its sender may assert an identity (RFC 3325 §5). */
  constructor(
    message: SipMessage,
    { address, listener, login }: Pick<Flow, 'address' | 'listener'> & { login?: string | undefined },
    isTrusted: boolean,
    dialing?: Dialing,
  ) {
    this.dialing = dialing;
    this.message = message;
    this.source = address;
    this.listener = listener;
    this.login = login;
    this.#isTrusted = isTrusted;
    this.emergency = emergencyIn(message, dialing);
  }

  /** The source as binary digits; nothing if it is known only by a name. */
  get sourceBits(): readonly string[] {
    return (this.#sourceBits ??= isIP(this.source) === 0 ? [] : [networkBits(this.source)]);
  }

  /** The called and calling numbers, in E.164 if they are public. Undefined without `dialing`. */
  get numbers(): CallNumbers | undefined {
    return this.dialing && (this.#numbers ??= numbersIn(this.message, this.dialing));
  }

  /** The plain names of its headers. */
  get headerNames(): readonly string[] {
    return [...(this.#lines ??= linesOf(this.message)).keys()];
  }

  /** A copy of this request with `called` in place of its Request-URI. */
  calling(called: Called, dialing: Dialing | undefined = this.dialing): RoutedRequest {
    const flow = { address: this.source, listener: this.listener, login: this.login };
    const other = new RoutedRequest(this.message, flow, this.#isTrusted, dialing);
    other.#uris.requestUri = [called];
    // The last digits of a public number, which a rewrite has left, are an extension.
    const [user = ''] = isLongNumber(this.message.target?.user ?? '') ? [] : called.users;
    other.emergency = isEmergencyNumber(user, dialing) ? user : undefined;
    return other;
  }

  /** The number in a field; undefined if its URI has no user. */
  numberIn(field: UserField): ReadNumber | undefined {
    const uri = uriIn(this.message, field);
    return uri?.user === '' ? undefined : (this.#read[field] ??= readNumber(uri, this.dialing));
  }

  uris(party: Party): readonly Called[] {
    return (this.#uris[party] ??= this.#readUris(party));
  }

  /** The URIs as the patterns of blocks see them, which have `fixed` characters before their wildcard. */
  urisForBlock(party: Party, fixed: number): readonly Called[] {
    const key = `${party} ${fixed}`;
    let uris = (this.#forBlocks ??= new Map<string, readonly Called[]>()).get(key);
    if (uris === undefined)
      this.#forBlocks.set(key, (uris = this.uris(party).map((uri) => forBlock(uri, this.dialing, fixed))));
    return uris;
  }

  /** Each field of a header and each element of its comma lists, in lower case. `name` is from `plainHeaderName`. */
  header(name: string): readonly string[] {
    const lines = (this.#lines ??= linesOf(this.message)).get(name);
    if (lines === undefined) return [];
    let values = (this.#values ??= new Map<string, readonly string[]>()).get(name);
    if (values === undefined) {
      const elements = lines.flatMap(splitList);
      const all = this.#fit(name, lines) && this.#fit(name, elements) ? [...lines, ...elements] : [];
      this.#values.set(name, (values = [...new Set(all)].map((value) => value.toLowerCase())));
    }
    return values;
  }

  #readUris(party: Party): readonly Called[] {
    const { message } = this;
    if (party === 'requestUri') return [calledBy(message, this.dialing)];
    if (party !== 'assertedIdentity') return this.#urisIn(party, [message[party]]);
    return this.#isTrusted ? this.#urisIn('p-asserted-identity', message.list(H.PAssertedIdentity)) : [];
  }

  #urisIn(name: string, addresses: readonly string[]): readonly Called[] {
    const uris = addresses.map(uriOf);
    if (!this.#fit(name, uris)) return [];
    return uris.map((uri) => calledBy({ method: '', requestUri: uri, target: parseUri(uri) }, this.dialing));
  }

  #fit(name: string, values: readonly string[]): boolean {
    const fit = values.length <= MAX_VALUES && values.join('').length <= MAX_BYTES;
    if (!fit) this.oversized = name;
    return fit;
  }
}

function linesOf(message: SipMessage): Map<string, string[]> {
  const lines = new Map<string, string[]>();
  for (const [line, id] of message.headers.ids.entries()) {
    const name = (id === H.Other ? message.lineName(line) : headerName(id)).toLowerCase();
    const value = message.lineValue(line);
    if (lines.get(name)?.push(value) === undefined) lines.set(name, [value]);
  }
  return lines;
}
