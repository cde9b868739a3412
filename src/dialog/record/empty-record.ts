import type { Editable } from './editable.ts';
import type {
  EditableLeg,
  EditableRecord,
  Home,
  OpenRequest,
  PeerAddress,
  RehomeResult,
  Replacement,
} from './record.ts';

/*
 * The parts of a record before anything is filled in. Each member has the value that a snapshot leaves out. New and decoded records both
 * start from these, so V8 gives them the same layout, and code that it has compiled for new calls also serves those that are taken over.
 */

/**
 * What a time holds before it is set to 0. V8 would otherwise lay the member out for small integers, and the first real time
 * would change that layout, and discard all code that was compiled for records.
 */
const FRACTION = 0.5;

export function emptyRecord(legs: EditableRecord['legs']): EditableRecord {
  const record: EditableRecord = {
    id: '',
    shard: '',
    epoch: 0,
    version: 0,
    state: 'early',
    createdMs: FRACTION,
    answeredMs: FRACTION,
    negotiatedMs: FRACTION,
    legs,
    open: [],
    ringMs: FRACTION,
    requestUri: '',
    sentRequestUri: '',
    numbers: undefined,
    reasonPhrase: '',
    wasSentOverTcp: false,
    target: '',
    formerPods: [],
    formerShards: [],
    route: '',
    chosenBy: '',
    terms: undefined,
    cdrHeaders: undefined,
    attempts: undefined,
    isBetweenAttempts: false,
    balanceKey: '',
    rewrites: [],
    hangUp: undefined,
    media: undefined,
    mediaName: undefined,
    remainingTarget: undefined,
    callerHolds: false,
    calleeHolds: false,
    continuedSession: undefined,
    refers: [],
    subscription: undefined,
    replacement: undefined,
    callerReplacement: undefined,
    transfer: undefined,
    beforeTransfer: undefined,
    passed: undefined,
    clock: undefined,
  };
  record.createdMs = record.answeredMs = record.negotiatedMs = record.ringMs = 0;
  return record;
}

export function emptyLeg(): EditableLeg {
  return withoutAliveTime({
    callId: '',
    local: '',
    localTag: '',
    remote: '',
    remoteTag: '',
    remoteTarget: '',
    routeSet: [],
    listener: '',
    transport: 'UDP',
    peer: emptyPeer(),
    contactUser: '',
    stableContact: '',
    localCSeq: 0,
    localCSeqEpoch: 0,
    remoteCSeq: 0,
    skippedCSeqs: 0,
    endpointChoseCallId: false,
    sdpSent: '',
    sdpReceived: '',
    allow: '',
    supported: '',
    userAgent: '',
    assertedIdentity: '',
    session: undefined,
    home: emptyHome(),
    rehomeResult: emptyRehomeResult(),
    contactParams: '',
    remotePartyId: '',
    privacy: '',
    aliases: '',
    isDirect: false,
    firstPeer: undefined,
    firstContact: '',
    firstListener: '',
    answerSource: undefined,
    sdpOriginal: '',
    isOfferDue: false,
    versionDuringHold: '',
    firstOnly: undefined,
    target: '',
    server: undefined,
    serverName: '',
    site: '',
    gateway: '',
    listenerContact: '',
    connectedTo: '',
    balancedTo: '',
    sharedSource: '',
    account: '',
    login: '',
    registeredAs: '',
    secret: '',
    lastInvite: undefined,
    aliveMs: FRACTION,
    isUnconfirmed: false,
    attendedMs: FRACTION,
  });
}

function withoutAliveTime(leg: EditableLeg): EditableLeg {
  leg.aliveMs = leg.attendedMs = 0;
  return leg;
}

export function emptyOpenRequest(): OpenRequest {
  return {
    method: 'INVITE',
    from: 0,
    cseqIn: 0,
    cseqOut: 0,
    branchOut: '',
    vias: [],
    recordRoutes: [],
    peer: emptyPeer(),
    offer: '',
    lateOffer: false,
    settled: false,
    answer: '',
    acked: false,
    credentials: undefined,
  };
}

export function emptyReplacement(): Editable<Replacement> {
  return {
    consent: undefined,
    keptHeaders: [],
    offeredVersion: '',
    firstCallId: '',
    attempts: 0,
    serversUsed: 0,
    formerServers: [],
    calling: undefined,
    switched: undefined,
    leaving: [],
  };
}

export function emptyPeer(): PeerAddress {
  return { address: '', port: 0 };
}

export function emptyHome(): Home {
  return { pod: '', epoch: 0 };
}

export function emptyRehomeResult(): RehomeResult {
  return { state: 'settled', status: 0, sinceMs: 0, attempts: 0 };
}
