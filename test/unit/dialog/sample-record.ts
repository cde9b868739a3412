import type { DialogRecord, Leg } from '../../../src/dialog/record/record.ts';

export const OFFER =
  'v=0\r\no=alice 1 1 IN IP4 192.0.2.10\r\ns=-\r\nc=IN IP4 192.0.2.10\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n';
export const ANSWER =
  'v=0\r\no=bob 7 7 IN IP4 192.0.2.20\r\ns=-\r\nc=IN IP4 192.0.2.20\r\nt=0 0\r\nm=audio 5000 RTP/AVP 0\r\n';

const caller: Leg = {
  callId: 'call-1@192.0.2.10',
  local: '"Bob" <sip:bob@example.com>',
  localTag: 'bob-tag',
  remote: '"Alice" <sip:alice@example.com>',
  remoteTag: 'alice-tag',
  remoteTarget: 'sip:alice@192.0.2.10:5062;ob',
  routeSet: ['<sip:edge.example.com;lr>', '<sip:core.example.com;lr>'],
  listener: 'public',
  transport: 'UDP',
  peer: { address: '192.0.2.10', port: 5062 },
  target: '',
  serverName: '',
  gateway: '',
  site: '',
  connectedTo: '',
  balancedTo: '',
  sharedSource: '',
  account: '',
  login: '',
  isDirect: false,
  secret: '',
  contactUser: 'bob',
  stableContact: '',
  listenerContact: '',
  contactParams: '',
  localCSeq: 0,
  localCSeqEpoch: 3,
  remoteCSeq: 102,
  skippedCSeqs: 0,
  endpointChoseCallId: true,
  sdpSent: ANSWER,
  sdpReceived: OFFER,
  allow: 'INVITE, ACK, CANCEL, OPTIONS, BYE, UPDATE',
  supported: 'timer, replaces',
  userAgent: 'Alice Phone 1.0',
  assertedIdentity: '<sip:+4930123@example.com>',
  remotePartyId: '',
  privacy: '',
  sdpOriginal: '',
  session: { intervalSeconds: 1800, refresher: 'endpoint', refreshedAtMs: 1_700_000_000_123 },
  home: { pod: 'edge-0', epoch: 3 },
  rehomeResult: { state: 'settled', status: 0, sinceMs: 1_700_000_000_000, attempts: 0 },
  firstPeer: undefined,
  firstContact: '',
  registeredAs: '',
  firstListener: '',
  answerSource: undefined,
  isOfferDue: false,
  versionDuringHold: '',
  firstOnly: undefined,
  aliases: '',
  aliveMs: 0,
  attendedMs: 0,
  isUnconfirmed: false,
  lastInvite: undefined,
  server: undefined,
};

const callee: Leg = {
  ...caller,
  local: caller.remote,
  localTag: caller.remoteTag,
  remote: caller.local,
  remoteTag: caller.localTag,
  remoteTarget: 'sip:bob@192.0.2.20:5070;transport=tcp',
  routeSet: [],
  listener: 'internal',
  transport: 'TCP',
  peer: { address: '192.0.2.20', port: 5070 },
  secret: '',
  contactUser: 'alice',
  localCSeq: 102,
  remoteCSeq: 0,
  skippedCSeqs: 0,
  endpointChoseCallId: false,
  sdpSent: OFFER,
  sdpReceived: ANSWER,
  allow: 'INVITE, ACK, BYE',
  supported: '',
  userAgent: '',
  assertedIdentity: '',
  session: { intervalSeconds: 1800, refresher: 'pod', refreshedAtMs: 1_700_000_000_123 },
  rehomeResult: { state: 'refused', status: 488, sinceMs: 1_700_000_000_500, attempts: 2 },
};

export const SAMPLE_ID = '1aabbccdd0123456789abcdef01fedcba9876543210';

/** A confirmed call in epoch 3 of `edge-0`: the caller uses UDP behind two loose routers, the callee TCP. */
export function sampleRecord(): DialogRecord {
  return structuredClone<DialogRecord>({
    id: SAMPLE_ID,
    shard: 'edge-07',
    epoch: 3,
    version: 9,
    state: 'confirmed',
    createdMs: 1_700_000_000_000,
    answeredMs: 1_700_000_002_000,
    legs: [caller, callee],
    open: [],
    ringMs: 0,
    requestUri: '',
    numbers: undefined,
    sentRequestUri: '',
    chosenBy: '',
    balanceKey: '',
    negotiatedMs: 0,
    reasonPhrase: '',
    wasSentOverTcp: false,
    rewrites: [],
    route: '',
    target: '',
    formerPods: [],
    formerShards: [],
    hangUp: undefined,
    media: undefined,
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
    mediaName: undefined,
    remainingTarget: undefined,
    clock: undefined,
    terms: undefined,
    cdrHeaders: undefined,
    attempts: undefined,
    isBetweenAttempts: false,
  });
}

/** The call of `sampleRecord()` with a conference server as callee. */
export function sampleWithFocus(): DialogRecord {
  const record = sampleRecord();
  record.legs[1].contactParams = ';isfocus;+sip.instance="<urn:uuid:1>"';
  return record;
}

/** The call of `sampleRecord()` with a media relay between its endpoints. */
export function sampleWithMediaRelay(): DialogRecord {
  const record = sampleRecord();
  record.legs[0].sdpOriginal = OFFER.replace('192.0.2', '10.0.0');
  record.media = { target: 'relays', relay: { address: '192.0.2.30', port: 2223 } };
  return record;
}

/** The call of `sampleRecord()` with a caller who withholds the number. */
export function sampleWithPrivacy(): DialogRecord {
  const record = sampleRecord();
  const remotePartyId = '<sip:+4930123@example.com>;party=calling;privacy=full';
  Object.assign(record.legs[0], { remotePartyId, privacy: 'id' });
  return record;
}

/** The call of `sampleRecord()` after a failover and the BYE of the callee, which then sends from another port. */
export function sampleAfterHangUp(): DialogRecord {
  const record = sampleRecord();
  record.legs[1].firstPeer = { address: '192.0.2.20', port: 5060 };
  record.legs[1].target = 'pbx';
  return {
    ...record,
    ringMs: 1_500,
    requestUri: 'sip:bob@203.0.113.1',
    target: 'pbx',
    formerPods: ['edge-1', 'edge-2'],
    hangUp: { by: 1, atMs: 1_700_000_060_000, reason: 'Q.850;cause=16' },
  };
}

/** The call of `sampleRecord()` with an answered re-INVITE from the caller, before the ACK. */
export function sampleWithOpenInvite(): DialogRecord {
  const record = sampleRecord();
  record.open.push({
    method: 'INVITE',
    from: 0,
    cseqIn: 103,
    cseqOut: 104,
    branchOut: 'z9hG4bKout',
    vias: [
      'SIP/2.0/UDP 192.0.2.10:5062;branch=z9hG4bKin;rport=5062;received=192.0.2.10',
      'SIP/2.0/UDP ua;branch=z9hG4bK0',
    ],
    recordRoutes: ['<sip:edge.example.com;lr>'],
    peer: { address: '192.0.2.10', port: 5062 },
    offer: '',
    lateOffer: true,
    settled: true,
    answer: 'SIP/2.0 200 OK\r\n\r\n',
    acked: false,
    credentials: undefined,
  });
  return record;
}

/** The call of `sampleRecord()` with a re-INVITE that had to show credentials. */
export function sampleWithCredentials(): DialogRecord {
  const record = sampleWithOpenInvite();
  for (const open of record.open)
    open.credentials = { authorization: [], proxyAuthorization: ['Digest username="account", nonce="n"'] };
  return record;
}

/** A subscription of Alice to the calls of Bob. */
export function sampleSubscription(): DialogRecord {
  const subscription = {
    event: 'dialog',
    accept: 'application/dialog-info+xml',
    seconds: 600,
    untilMs: 1_700_000_600_000,
  };
  return { ...sampleRecord(), subscription };
}
