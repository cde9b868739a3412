// The replicated record of a registered phone, its encoding, and the rules by which bindings are compared. The registrar is
// either a target behind the pods, or the pods themselves (`own`).

import { clockReading, type ClockReading } from '../../../common/clock-reading.ts';
import {
  decode,
  encode,
  flag,
  list,
  optional,
  record,
  struct,
  text,
  uint,
  type MessageType,
} from '../../../common/codec.ts';
import { fnv1a } from '../../../common/fnv.ts';
import { canonicalHost } from '../../../common/ip-address.ts';
import { sortedBy } from '../../../common/order.ts';
import { defaultPort, isWebSocket } from '../../../common/transport.ts';
import {
  digestIdentity,
  flat,
  H,
  parseUri,
  uriOf,
  uriTransport,
  userAtHost,
  type SipMessage,
} from '../../../sip/index.ts';
import { flowType } from '../../cluster/pod-message.ts';
import { keyOf } from '../../cluster/flows/reconnections.ts';
import type { Flow } from '../../transport/flow.ts';
import { instanceOf, isSameBinding, type PhoneName } from './registered-contact.ts';

/** How long a binding outlasts its expiry, in ms: as long as a REGISTER may take when its first packets are lost. */
export const GRACE_MS = 32_000;
/** Memory of a binding on its owner, besides the strings that are counted: its objects, and its entries in the tables and the mesh. */
const OWNED_BYTES = 1_300;
/** Memory of a standby's copy of a binding, besides its strings. */
const COPY_BYTES = 600;

/** A phone that a registrar has accepted, and the way to it. */
export interface Binding extends PhoneName {
  /** The token that names it towards the registrar, without its last letter. */
  id: string;
  /** Another token that the registrar may have in its Path, such as that of another Contact of the same REGISTER; '' for none. */
  pathId: string;
  shard: string;
  version: number;
  /** Address of record, as user@host in lower case. */
  aor: string;
  /**
   * `aor` with the user's original case, which tells accounts apart (RFC 3261 §19.1.4); '' in bindings of older
   * releases.
   */
  account: string;
  /** Call-ID of its REGISTER. */
  callId: string;
  /** {@link loginOf} its REGISTER. */
  login: number;
  /** The flow over which the accepted REGISTER came, as `pod` knows it. */
  flow: Flow;
  /** The pod with that socket or connection. */
  pod: string;
  /** Whether the flow is over UDP, and passes a NAT. */
  isBehindNat: boolean;
  /** Name of the target with the media relays of its calls; '' for none. */
  media: string;
  /** When the phone counts as gone, in ms since 1970. */
  untilMs: number;
  /** Present if the pod may answer refreshes. */
  accepted: AcceptedRegister | undefined;
  /** Present if the pods themselves are its registrar. `account` is then a name in a table of accounts, and `untilMs` has no grace. */
  own?: OwnBinding | undefined;
  /** The clock by which its times count; undefined for the system clock. */
  clock: ClockReading | undefined;
}

/** What the pods keep of a REGISTER as its registrar. */
interface OwnBinding {
  cseq: number;
  seconds: number;
  /** The number in To, from `numberKey`; undefined if To has the name of the account. */
  number?: string | undefined;
  /** The values of Path (RFC 3327), if there are any. */
  path?: string[] | undefined;
}

/** What a pod may know of a new binding before it is stored. */
export type NewBinding = Omit<Binding, 'clock' | 'version'>;

/** The last REGISTER that the registrar has accepted. The pod compares refreshes with it, and answers them from it. */
export interface AcceptedRegister {
  /** Hash of the parts of the REGISTER that must be the same in a refresh. */
  proof: string;
  cseq: number;
  /** The response, as the phone got it. */
  response: string;
  /** The expiry that the phone was told, in seconds. */
  seconds: number;
  /** When the registration expires at the registrar, in ms since 1970. */
  registrarUntilMs: number;
}

const binding: MessageType<Binding> = record<Binding>({
  id: [1, text],
  shard: [2, text],
  version: [3, uint],
  aor: [4, text],
  phone: [5, text],
  contact: [6, text],
  flow: [7, flowType],
  pod: [8, text],
  untilMs: [9, uint],
  media: [10, text],
  accepted: [
    11,
    optional(
      struct<AcceptedRegister>({
        proof: [1, text],
        cseq: [2, uint],
        response: [3, text],
        seconds: [4, uint],
        registrarUntilMs: [5, uint],
      }),
    ),
  ],
  callId: [12, text],
  login: [13, uint],
  clock: [14, optional(clockReading)],
  account: [15, text],
  pathId: [16, text],
  isBehindNat: [17, flag],
  own: [
    18,
    optional(
      struct<OwnBinding>({
        cseq: [1, uint],
        seconds: [2, uint],
        number: [3, optional(text)],
        path: [4, optional(list(text))],
      }),
    ),
  ],
});

/** Encodes a binding for other pods. */
export function encodeBinding(value: Binding): Uint8Array {
  return encode(binding, value);
}

/** Decodes a binding; undefined if it is malformed. */
export function decodeBinding(bytes: Uint8Array): Binding | undefined {
  const value = decode(binding, bytes);
  return typeof value === 'string' || value.id === '' ? undefined : value;
}

/** The binding with its times moved by `ms`, so that they count by another clock. */
export function withShiftedTimes(value: Binding, ms: number): Binding {
  const { accepted, untilMs } = value;
  return {
    ...value,
    untilMs: untilMs + ms,
    accepted: accepted && { ...accepted, registrarUntilMs: accepted.registrarUntilMs + ms },
  };
}

/** The address of record that a REGISTER is for (RFC 3261 §10.2), as user@host with the host in lower case. */
export function accountOf(register: SipMessage): string {
  return flat(userAtHost(uriOf(register.to)));
}

/** Hash of the user and nonce in the credentials of a REGISTER; 0 if it has none. */
export function loginOf(register: SipMessage): number {
  const given = register.all(H.Authorization);
  return given.length === 0 ? 0 : fnv1a(given.map(digestIdentity).join());
}

/**
 * Whether two registrations of one address of record are those of one phone. Without an instance, its Call-ID tells (RFC 3261
 * §10.2): the Contacts of phones behind different NATs may be the same.
 */
export function isSamePhone(one: NewBinding, other: NewBinding): boolean {
  const hasInstance = instanceOf(one) !== undefined && instanceOf(other) !== undefined;
  return hasInstance ? isSameBinding(one, other) : one.callId === other.callId;
}

/** Of some bindings, those whose registrar the pods are; the one that was registered or refreshed last comes first. */
export function ownNewestFirst(bindings: readonly Binding[], nowMs: number): Binding[] {
  const current = bindings.filter(({ own, untilMs }) => own !== undefined && untilMs > nowMs);
  return sortedBy(current.reverse(), ({ own, untilMs }) => [(own?.seconds ?? 0) * 1000 - untilMs]);
}

/** The flow of a binding, as every pod can use it. */
export function flowOf({ flow, pod }: NewBinding): Flow {
  return { ...flow, via: pod };
}

/**
 * Where an endpoint that has registered over a connection may take a new one: at its Contact, if that has the host which has sent the
 * REGISTER. The new connection is encrypted if the former one was, or if the Contact asks for it.
 */
export function contactFlowOf({ contact, flow, own }: Binding): Flow | undefined {
  const uri = parseUri(contact);
  if (!uri || own?.path || isWebSocket(flow.transport) || canonicalHost(uri.host) !== flow.address)
    return undefined;
  const transport = uriTransport(contact) === 'TLS' ? 'TLS' : flow.transport;
  return { ...flow, transport, port: uri.port ?? defaultPort(transport) };
}

/** Whether a binding has this flow, whose `via` names its pod. */
export function hasFlow(binding: Binding, flow: Flow): boolean {
  return binding.pod === flow.via && keyOf(flowOf(binding)) === keyOf(flow);
}

/** Estimated memory of a binding and its copies. A pod holds about as many copies for others as they hold for it. */
export function bindingBytes(binding: NewBinding, copies: number): number {
  const { accepted, account, aor, callId, contact, own, phone } = binding;
  const names = account.length + aor.length + callId.length + contact.length + phone.length;
  const path = own?.path?.join().length ?? 0;
  const text = names + path + (accepted ? accepted.proof.length + accepted.response.length : 0);
  return OWNED_BYTES + text + copies * (COPY_BYTES + text);
}
