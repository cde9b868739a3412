// The binary encoding of a call's record, for standbys and the call file. Pods of other releases read it too, so the id
// of a field never changes and is never reused.

import { clockReading } from '../../common/clock-reading.ts';
import {
  bytes as binary,
  decode,
  encode,
  flag,
  list,
  oneOf,
  optional,
  record,
  sharedText,
  struct,
  text,
  uint,
  type Fields,
  type FieldType,
  type MessageType,
} from '../../common/codec.ts';
import type { Dialing } from '../../common/phone-number.ts';
import { TRANSPORTS } from '../../common/transport.ts';
import type { KeyPress } from '../../sip/index.ts';
import { ATTEMPT_FAILURES, type CallTerms, type RoutedRow, type FailedAttempt } from './billing-record.ts';
import {
  emptyHome,
  emptyLeg,
  emptyOpenRequest,
  emptyPeer,
  emptyRecord,
  emptyRehomeResult,
} from './empty-record.ts';
import { withoutLongPrefixes } from './long-prefixes.ts';
import type {
  AcceptedInvite,
  AddedCredentials,
  Attachments,
  Calling,
  CallNumbers,
  Consent,
  ContinuedSession,
  DialogRecord,
  EditableLeg,
  EditableRecord,
  FirstOnly,
  Formats,
  FormerServer,
  HangUp,
  Home,
  Leg,
  MediaSession,
  OpenRequest,
  PassedRequest,
  PayloadType,
  PeerAddress,
  ReferNumbers,
  RehomeResult,
  Replacement,
  SessionTimer,
  Subscription,
  Switched,
} from './record.ts';
import type { Rewrite } from '../rewriting/rewrite.ts';
import type { AddressRewrite } from '../rewriting/address-rewrite.ts';
import type {
  KeptHeader,
  Branch,
  DialledLeg,
  Dialling,
  JoinedLeg,
  MediaName,
  Transfer,
} from './transfer-record.ts';

/** The members of a part, without the one that exists only for the compiler. */
type Stored<Part> = Omit<Part, symbol>;

const peer: FieldType<PeerAddress> = struct<PeerAddress>({ address: [1, text], port: [2, uint] }, emptyPeer);

const addressRewrite: FieldType<AddressRewrite> = struct<
  Omit<AddressRewrite, 'formatted' | 'numberParameters'>
>({
  prefixes: [
    1,
    readonlyList(
      struct<AddressRewrite['prefixes'][number]>({
        strip: [1, text],
        add: [2, text],
        length: [3, optional(uint)],
      }),
    ),
  ],
  user: [2, optional(text)],
  domain: [3, optional(text)],
  lacksPrefixes: [4, optional(flag)],
  removeParameters: [5, optional(readonlyList(text))],
  setParameters: [6, optional(readonlyList(text))],
  verstat: [7, optional(text)],
  copied: [8, optional(text)],
  format: [9, optional(oneOf('E164', 'International', 'National'))],
  name: [10, optional(text)],
});

const dialing: FieldType<Dialing | undefined> = optional(
  struct<Dialing>({ country: [1, text], areaCode: [2, optional(text)], international: [3, optional(flag)] }),
);

const rewrite: FieldType<Rewrite> = struct<Omit<Rewrite, 'firstHeaders'>>({
  requestUri: [1, optional(addressRewrite)],
  from: [2, optional(addressRewrite)],
  to: [3, optional(addressRewrite)],
  assertedIdentity: [4, optional(addressRewrite)],
  diversion: [5, optional(addressRewrite)],
  preferredIdentity: [8, optional(addressRewrite)],
  identities: [9, optional(addressRewrite)],
  sender: [10, dialing],
  receiver: [11, dialing],
  removeHeaders: [6, readonlyList(text)],
  setHeaders: [
    7,
    readonlyList(struct<{ name: string; value: string }>({ name: [1, text], value: [2, text] })),
  ],
});

/** The two legs share many strings: what one shows as local is often remote on the other. */
const legFields: Fields<Stored<Leg>> = {
  callId: [1, sharedText],
  local: [2, sharedText],
  localTag: [3, sharedText],
  remote: [4, sharedText],
  remoteTag: [5, sharedText],
  remoteTarget: [6, text],
  routeSet: [7, list(text)],
  listener: [8, text],
  transport: [9, oneOf(...TRANSPORTS)],
  peer: [10, peer],
  contactUser: [11, text],
  localCSeq: [12, uint],
  localCSeqEpoch: [13, uint],
  remoteCSeq: [14, uint],
  endpointChoseCallId: [15, flag],
  sdpSent: [16, sharedText],
  sdpReceived: [17, sharedText],
  allow: [18, text],
  supported: [19, text],
  userAgent: [20, text],
  assertedIdentity: [21, text],
  session: [
    22,
    optional(
      struct<SessionTimer>({
        intervalSeconds: [1, uint],
        refresher: [2, oneOf('pod', 'endpoint')],
        refreshedAtMs: [3, uint],
      }),
    ),
  ],
  home: [23, struct<Home>({ pod: [1, text], epoch: [2, uint] }, emptyHome)],
  rehomeResult: [
    24,
    struct<RehomeResult>(
      {
        state: [1, oneOf('settled', 'refused', 'unreached')],
        status: [2, uint],
        sinceMs: [3, uint],
        attempts: [4, uint],
      },
      emptyRehomeResult,
    ),
  ],
  contactParams: [25, text],
  remotePartyId: [26, text],
  privacy: [27, text],
  isDirect: [28, flag],
  firstPeer: [29, optional(peer)],
  sdpOriginal: [30, text],
  connectedTo: [31, text],
  balancedTo: [70, sharedText],
  account: [32, text],
  login: [59, text],
  registeredAs: [140, text],
  firstListener: [141, text],
  answerSource: [142, optional(peer)],
  secret: [33, text],
  skippedCSeqs: [34, uint],
  stableContact: [35, text],
  target: [36, text],
  sharedSource: [105, text],
  serverName: [37, text],
  server: [45, optional(peer)],
  site: [46, sharedText],
  gateway: [47, text],
  listenerContact: [48, sharedText],
  aliases: [52, text],
  firstContact: [53, text],
  aliveMs: [56, uint],
  isUnconfirmed: [57, flag],
  attendedMs: [161, uint],
  isOfferDue: [110, flag],
  versionDuringHold: [111, text],
  firstOnly: [
    160,
    optional(
      struct<FirstOnly>({
        keys: [1, readonlyList(struct<KeyPress>({ event: [1, uint], durationMs: [2, uint] }))],
      }),
    ),
  ],
  lastInvite: [58, optional(struct<AcceptedInvite>({ cseq: [1, uint], atMs: [2, uint] }))],
};

const openRequestFields: Fields<Stored<OpenRequest>> = {
  method: [1, oneOf('INVITE', 'UPDATE')],
  from: [2, oneOf(0, 1)],
  cseqIn: [3, uint],
  cseqOut: [4, uint],
  branchOut: [5, text],
  vias: [6, list(text)],
  recordRoutes: [7, list(text)],
  peer: [8, peer],
  offer: [9, text],
  lateOffer: [10, flag],
  settled: [11, flag],
  answer: [12, text],
  acked: [13, flag],
  credentials: [
    14,
    optional(
      struct<AddedCredentials>({ authorization: [1, list(text)], proxyAuthorization: [2, list(text)] }),
    ),
  ],
};

const payloadTypes = list(struct<PayloadType>({ stream: [1, uint], number: [2, text], encoding: [3, text] }));

const continuedSession: FieldType<ContinuedSession> = struct<ContinuedSession>({
  payloadTypes: [1, payloadTypes],
  calleePayloadTypes: [4, payloadTypes],
  callerVersion: [2, text],
  calleeVersion: [3, text],
  hasFirstEndpoints: [5, optional(flag)],
});

const leg: FieldType<Leg> = struct(legFields, emptyLeg);
const consent: FieldType<Consent | undefined> = optional(
  struct<Consent>({ key: [1, text], cseq: [2, uint] }),
);
/** The stored form of a session: `relay` has the host as the config lists it, and `resolved` the address of a host name. */
const storedMedia = struct<Omit<MediaSession, 'name'> & { resolved?: string | undefined }>({
  target: [1, text],
  relay: [2, peer],
  site: [3, optional(text)],
  resolved: [95, optional(text)],
});
const media: FieldType<MediaSession | undefined> = optional<MediaSession>({
  absent: undefined,
  write: (id, session) => {
    const { name, relay } = session;
    storedMedia.write(
      id,
      name === undefined
        ? session
        : { ...session, relay: { ...relay, address: name }, resolved: relay.address },
    );
  },
  read: (reader, kind) => {
    const { resolved, ...session } = storedMedia.read(reader, kind);
    const { address: name, port } = session.relay;
    return resolved === undefined ? session : { ...session, relay: { address: resolved, port }, name };
  },
});
const cause = oneOf('lost', 'drain', 'move');

const calling: FieldType<Calling> = struct<Calling>({
  cause: [1, cause],
  server: [
    2,
    struct<Calling['server']>({
      listener: [1, text],
      transport: [2, oneOf(...TRANSPORTS)],
      peer: [3, peer],
      target: [4, text],
      serverName: [5, text],
      site: [6, text],
    }),
  ],
  cancel: [3, text],
});

const switched: FieldType<Switched> = struct<Stored<Switched>>({
  cause: [1, cause],
  ack: [2, text],
  callerSdp: [3, sharedText],
  callerCSeq: [5, uint],
  former: [
    4,
    optional(
      struct<Stored<FormerServer>>({
        leg: [1, leg],
        callerSecret: [2, text],
        consent: [3, consent],
        media: [4, media],
      }),
    ),
  ],
});

const allRewrites = readonlyList(rewrite);
const rewrites: FieldType<readonly Rewrite[]> = {
  ...allRewrites,
  write: (id, value) => {
    allRewrites.write(id, withoutLongPrefixes(value));
  },
};

const dialled = optional(
  struct<DialledLeg>({
    route: [1, text],
    target: [2, text],
    rewrites: [3, rewrites],
    sentRequestUri: [4, text],
    call: [5, binary],
    login: [6, optional(text)],
  }),
);
const mediaName = optional(struct<MediaName>({ id: [1, text], isTurned: [2, flag] }));

const attachments: FieldType<Attachments> = struct<Attachments>({
  media: [1, media],
  mediaName: [2, mediaName],
  dialled: [3, dialled],
  original: [4, text],
  received: [5, text],
});

const keptHeaders = readonlyList(struct<KeptHeader>({ name: [1, text], value: [2, text] }));

const branch = struct<Branch>({
  remoteTag: [1, text],
  remoteTarget: [2, text],
  routeSet: [3, readonlyList(text)],
});

export const diallingType: FieldType<Dialling> = struct<Dialling>({
  call: [1, binary],
  cancel: [2, text],
  pod: [3, optional(text)],
  branches: [4, optional(readonlyList(branch))],
  joined: [5, optional(struct<JoinedLeg>({ id: [1, text], leg: [2, oneOf(0, 1)] }))],
});

const transfer: FieldType<Transfer> = struct<Stored<Transfer>>({
  leg: [1, oneOf(0, 1)],
  callId: [2, text],
  cseq: [3, uint],
  referTo: [4, text],
  referredBy: [5, text],
  acceptance: [6, text],
  isUnreported: [7, flag],
  hasLeft: [8, flag],
  dialling: [9, optional(diallingType)],
  status: [10, uint],
  headers: [11, optional(keptHeaders)],
});

const replacement: FieldType<Replacement> = struct<Stored<Replacement>>({
  consent: [1, consent],
  keptHeaders: [2, keptHeaders],
  firstCallId: [3, text],
  attempts: [4, uint],
  serversUsed: [5, uint],
  formerServers: [6, list(text)],
  calling: [7, optional(calling)],
  switched: [8, optional(switched)],
  leaving: [9, list(leg)],
  offeredVersion: [10, text],
  first: [11, optional(leg)],
  dialled: [12, dialled],
  lastRefer: [13, optional(text)],
  isOtherWithheld: [14, optional(flag)],
  userToUser: [15, optional(keptHeaders)],
  otherFormats: [16, optional(struct<Formats>({ received: [1, text], original: [2, text] }))],
});

const terms = struct<CallTerms>({
  row: [1, optional(struct<RoutedRow>({ place: [1, text], pattern: [2, text], rate: [3, text] }))],
  fields: [2, keptHeaders],
  maxDurationMs: [3, uint],
});

const failedAttempt = struct<FailedAttempt>({
  target: [1, text],
  address: [2, text],
  status: [3, uint],
  outcome: [4, oneOf(...ATTEMPT_FAILURES)],
  afterMs: [5, uint],
  cause: [6, optional(uint)],
});

const recordFields: Fields<Stored<DialogRecord>> = {
  id: [1, text],
  shard: [2, text],
  epoch: [3, uint],
  version: [4, uint],
  state: [5, oneOf('early', 'confirmed', 'ended')],
  createdMs: [6, uint],
  answeredMs: [7, uint],
  negotiatedMs: [40, uint],
  // `decodeRecord` checks that there are two.
  legs: [8, list(leg) as FieldType<unknown> as FieldType<DialogRecord['legs']>],
  open: [9, list(struct(openRequestFields, emptyOpenRequest))],
  ringMs: [10, uint],
  requestUri: [11, text],
  sentRequestUri: [24, text],
  numbers: [56, optional(struct<CallNumbers>({ called: [1, text], calling: [2, text] }))],
  reasonPhrase: [25, text],
  wasSentOverTcp: [26, flag],
  target: [12, text],
  formerPods: [13, list(text)],
  formerShards: [20, list(text)],
  route: [19, text],
  chosenBy: [30, text],
  terms: [66, optional(terms)],
  cdrHeaders: [67, optional(keptHeaders)],
  attempts: [68, optional(readonlyList(failedAttempt))],
  isBetweenAttempts: [69, flag],
  balanceKey: [36, text],
  rewrites: [15, rewrites],
  hangUp: [14, optional(struct<HangUp>({ by: [1, oneOf(0, 1)], atMs: [2, uint], reason: [3, text] }))],
  media: [16, media],
  callerHolds: [29, flag],
  calleeHolds: [60, flag],
  continuedSession: [31, optional(continuedSession)],
  refers: [
    18,
    list(
      struct<Stored<ReferNumbers>>({
        from: [1, oneOf(0, 1)],
        cseqIn: [2, uint],
        cseqOut: [3, uint],
        isOver: [4, flag],
      }),
    ),
  ],
  subscription: [
    17,
    optional(
      struct<Subscription>({ event: [1, text], accept: [2, text], seconds: [3, uint], untilMs: [4, uint] }),
    ),
  ],
  replacement: [32, optional(replacement)],
  callerReplacement: [61, optional(replacement)],
  transfer: [62, optional(transfer)],
  beforeTransfer: [63, optional(attachments)],
  passed: [
    80,
    optional(list(struct<PassedRequest>({ from: [1, oneOf(0, 1)], cseqIn: [2, uint], response: [3, text] }))),
  ],
  mediaName: [64, mediaName],
  remainingTarget: [96, optional(text)],
  // 65 is reserved: stored records may have it with another meaning.
  clock: [21, optional(clockReading)],
};

const dialogRecord: MessageType<DialogRecord> = record(recordFields, () =>
  emptyRecord([] as EditableLeg[] as EditableRecord['legs']),
);

function readonlyList<T>(item: FieldType<T>): FieldType<readonly T[]> {
  return list(item) as FieldType<unknown> as FieldType<readonly T[]>;
}

/** Encodes a record for standbys. */
export function encodeRecord(value: DialogRecord): Uint8Array {
  return encode(dialogRecord, value);
}

/** Decodes a record; undefined if the bytes are malformed or of another version. */
export function decodeRecord(bytes: Uint8Array): EditableRecord | undefined {
  const value = decode(dialogRecord, bytes);
  if (typeof value === 'string' || !isComplete(value)) return undefined;
  // A record that release 0.2 has stored has the target of the callee only in the record itself.
  if (!value.replacement?.dialled) value.legs[1].target ||= value.target;
  return value;
}

/** Nobody else has a record that was just decoded, so a complete one may be edited. */
function isComplete(decoded: DialogRecord): decoded is EditableRecord {
  const legs: readonly Leg[] = decoded.legs;
  return decoded.id !== '' && legs.length === 2;
}
