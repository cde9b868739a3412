import { beforeEach, describe, expect, test } from '@jest/globals';
import type { DialogRecord } from '../../../../../src/dialog/record/record.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { buildResponse, H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { copyOfRecord, EPOCH, proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const PBX = '10.0.0.9';
const SECOND_PBX = '10.0.0.10';
const FROM_PBX: Flow = { listener: 'trunk', transport: 'UDP', address: PBX, port: 5060 };
const PHONE = CALLER.address;

/** A phone subscribes through this pod to the dialogs of another one, and the PBX notifies it. */
class SubscriptionPod extends TestPod {
  #branch = 0;
  #method = 'SUBSCRIBE';

  constructor(changes: Record<string, unknown> = {}) {
    const match = { methods: ['INVITE', 'SUBSCRIBE'] };
    super(
      proxyConfig({
        routes: [{ from: 'public', match, to: 'pbx', via: 'trunk' }],
        targets: [{ name: 'pbx', addresses: [PBX, SECOND_PBX] }],
        ...changes,
      }),
    );
  }

  subscribe(expires = 600): void {
    const text = requestText('SUBSCRIBE', 'sip:c@d', { branch: `s${String(++this.#branch)}` });
    this.receive(withHeaders(text, `Event: dialog\r\nAccept: application/dialog-info+xml\r\n`, expires));
  }

  /** A request of the phone in its dialog. */
  refresh(cseq: number, expires = 600): void {
    const accepted = this.lastTo(PHONE, 'SIP/2.0 200');
    const text = requestText('SUBSCRIBE', accepted.contact?.uri ?? '', {
      toTag: accepted.toTag,
      branch: `s${String(++this.#branch)}`,
    });
    this.receive(
      withHeaders(text.replace('CSeq: 1 ', `CSeq: ${String(cseq)} `), 'Event: dialog\r\n', expires),
    );
  }

  /** An application makes a phone of the PBX call someone. */
  refer(uri = 'sip:c@d'): void {
    this.#method = 'REFER';
    const text = requestText('REFER', uri, { branch: `r${String(++this.#branch)}` });
    this.receive(text.replace('Content-Length', 'Refer-To: <sip:+4930@d>\r\nContent-Length'));
  }

  /** The PBX answers the last SUBSCRIBE. */
  accept(expires?: number, toTag = 'pbx', contact = 'Contact'): void {
    const request = this.lastTo(PBX, this.#method);
    const headers: HeaderLine[] = [[H.Contact, `<sip:lamps@${PBX}>`]];
    if (expires !== undefined) headers.push([H.Expires, String(expires)]);
    const text = buildResponse(request, 200, { headers, ...(request.toTag === '' && { toTag }) });
    this.receive(text.replace('Contact', contact), FROM_PBX);
  }

  notify(cseq: number, state = 'active', tag = 'pbx', contact = 'Contact'): void {
    const subscribe = this.lastTo(PBX, this.#method);
    this.receive(
      `NOTIFY ${subscribe.contact?.uri ?? ''} SIP/2.0\r\n` +
        `Via: SIP/2.0/UDP ${PBX};branch=z9hG4bKn${String(++this.#branch)}\r\nMax-Forwards: 70\r\n` +
        `From: <sip:c@d>;tag=${tag}\r\nTo: ${subscribe.from}\r\nCall-ID: ${subscribe.callId}\r\n` +
        `CSeq: ${String(cseq)} NOTIFY\r\n${contact}: <sip:lamps@${PBX}>\r\nEvent: ${this.#method === 'REFER' ? 'refer;id=1' : 'dialog'}\r\n` +
        `Subscription-State: ${state}\r\nContent-Length: 0\r\n\r\n`,
      FROM_PBX,
    );
  }

  /** The phone answers the last NOTIFY. */
  acknowledge(status = 200): void {
    this.receive(buildResponse(this.lastTo(PHONE, 'NOTIFY'), status, {}));
  }

  lastTo(address: string, start: string): SipMessage {
    const found = this.sentTo(address, start).at(-1);
    if (!found) throw new Error(`no ${start} to ${address}`);
    return found;
  }

  get records(): DialogRecord[] {
    return [...this.pod.calls.values()].map(({ record }) => record);
  }
}

function withHeaders(text: string, headers: string, expires: number): string {
  return text.replace('Content-Length', `${headers}Expires: ${String(expires)}\r\nContent-Length`);
}

let pod: SubscriptionPod;

beforeEach(() => {
  pod = new SubscriptionPod();
});

describe('a subscription', () => {
  test('passes with its event, and neither side sees the address of the other', () => {
    pod.subscribe();
    const sent = pod.lastTo(PBX, 'SUBSCRIBE sip:c@d');
    expect([sent.get(H.Event), sent.get(H.Expires)]).toEqual(['dialog', '600']);
    expect(sent.text).not.toContain(PHONE);
    pod.accept(300);
    const accepted = pod.lastTo(PHONE, 'SIP/2.0 200');
    expect([accepted.toTag, accepted.get(H.Expires)]).toEqual(['pbx', '300']);
    expect(accepted.contact?.uri).toMatch(/^sip:lamps@203\.0\.113\.1:5060;rh=/);
    pod.notify(7);
    const notified = pod.lastTo(PHONE, 'NOTIFY sip:a@192.0.2.1');
    expect(notified.contact?.uri).toBe(accepted.contact?.uri);
    expect(notified.text).not.toContain(PBX);
    pod.acknowledge();
    expect(pod.lastTo(PBX, 'SIP/2.0 200').cseq).toBe(7);
  });

  test('begins with a NOTIFY that comes before the answer; other notifiers get 481', () => {
    pod.subscribe();
    pod.notify(1);
    pod.notify(1, 'active', 'other');
    expect(pod.sentTo(PHONE, 'NOTIFY')).toHaveLength(1);
    expect(pod.lastTo(PBX, 'SIP/2.0 ').status).toBe(481);
    pod.acknowledge();
    pod.accept();
    expect(pod.lastTo(PHONE, 'SIP/2.0 200').toTag).toBe('pbx');
  });

  test('begins at its pod and goes on at the next owner if the shard moves before the NOTIFY', () => {
    pod.subscribe();
    pod.mesh.setAlive('c');
    pod.mesh.lose(SHARD, 'c');
    pod.pod.owners.lost(SHARD);
    pod.notify(1);
    expect(pod.sentTo(PHONE, 'NOTIFY')).toHaveLength(1);
    pod.accept();
    expect(pod.lastTo(PHONE, 'SIP/2.0 200').toTag).toBe('pbx');
    expect(pod.mesh.sent).toContainEqual({ pod: 'c', message: expect.objectContaining({ kind: 'adopt' }) });
    expect([...pod.pod.calls.values()].map(({ phase }) => phase.name)).toEqual(['relayed']);
  });

  test('has its own Call-ID on each side if Call-IDs are masked', () => {
    pod = new SubscriptionPod({ topologyHiding: { callId: 'mask' } });
    pod.subscribe();
    expect(pod.lastTo(PBX, 'SUBSCRIBE').callId).not.toBe('x');
    pod.notify(1);
    expect(pod.lastTo(PHONE, 'NOTIFY').callId).toBe('x');
    pod.acknowledge();
    pod.accept();
    pod.refresh(2);
    expect(pod.lastTo(PBX, 'SUBSCRIBE').toTag).toBe('pbx');
  });

  test('follows the proxies between this pod and the notifier, whichever message names them first', () => {
    const routes = 'Record-Route: <sip:10.0.0.9;lr>, <sip:far;lr>\r\nContact';
    const reversed = 'Record-Route: <sip:far;lr>, <sip:10.0.0.9;lr>\r\nContact';
    for (const first of ['NOTIFY', '200']) {
      pod = new SubscriptionPod();
      pod.subscribe();
      if (first === 'NOTIFY') pod.notify(1, 'active', 'pbx', routes);
      pod.accept(300, 'pbx', reversed);
      pod.refresh(2);
      expect(pod.lastTo(PBX, 'SUBSCRIBE').list(H.Route)).toEqual(['<sip:10.0.0.9;lr>', '<sip:far;lr>']);
    }
  });

  test('goes to the next address of the target after a 503, and leaves nothing behind if it is refused', () => {
    pod.subscribe();
    pod.answer(pod.lastTo(PBX, 'SUBSCRIBE'), 503);
    pod.answer(pod.lastTo(SECOND_PBX, 'SUBSCRIBE'), 401);
    expect(pod.lastTo(PHONE, 'SIP/2.0 ').status).toBe(401);
    expect(pod.records).toEqual([]);
    expect(pod.mesh.records).toEqual([]);
  });

  test('stays at the address that has sent a NOTIFY, whatever the answer', () => {
    pod.subscribe();
    pod.notify(1);
    pod.acknowledge();
    pod.answer(pod.lastTo(PBX, 'SUBSCRIBE'), 503);
    expect(pod.sentTo(SECOND_PBX)).toEqual([]);
    expect(pod.lastTo(PHONE, 'SIP/2.0 ').status).toBe(500);
    expect(pod.records).toEqual([]);
  });

  test('leaves nothing behind if no address of the target answers', () => {
    pod.subscribe();
    pod.clock.advance(40_000);
    expect(pod.sentTo(SECOND_PBX, 'SUBSCRIBE')).toHaveLength(1);
    pod.clock.advance(40_000);
    expect(pod.records).toEqual([]);
  });

  test('gets 405 without a route that names the method', () => {
    pod = new SubscriptionPod({ routes: [{ from: 'public', to: 'pbx', via: 'trunk' }] });
    pod.subscribe();
    expect(pod.lastTo(PHONE, 'SIP/2.0 ').status).toBe(405);
  });

  test('is not a call: it has no CDR, and is counted separately', async () => {
    pod.subscribe();
    pod.accept();
    expect(pod.pod.calls.size).toBe(1);
    pod.notify(1, 'terminated;reason=deactivated');
    pod.acknowledge();
    expect(pod.cdrs).toEqual([]);
    expect(await pod.metric('rehome_calls_started_total')).toBe(0);
  });
});

describe('subscriptions leave room for calls:', () => {
  function callAndSubscribe(): string[] {
    pod.subscribe();
    pod.receive(requestText('INVITE', 'sip:c@d'));
    return pod.sentTo(PBX).map(({ method }) => method);
  }

  test('none begins when nine tenths of all dialogs are taken', () => {
    pod = new SubscriptionPod({ limits: { maxDialogs: 10 } });
    for (let calls = 0; calls < 9; calls++) pod.addCall({ id: pod.newToken() });
    expect(callAndSubscribe()).toEqual(['INVITE']);
    expect(pod.lastTo(PHONE, 'SIP/2.0 503').method).toBe('SUBSCRIBE');
  });

  test('those of a source are counted separately', () => {
    pod = new SubscriptionPod({ limits: { callsPerSource: 1 } });
    pod.subscribe();
    expect(callAndSubscribe()).toEqual(['SUBSCRIBE', 'INVITE']);
    expect(pod.lastTo(PHONE, 'SIP/2.0 503').method).toBe('SUBSCRIBE');
    pod.answer(pod.lastTo(PBX, 'SUBSCRIBE'), 404);
    expect(callAndSubscribe().filter((method) => method === 'SUBSCRIBE')).toHaveLength(2);
  });
});

describe('a subscription ends', () => {
  beforeEach(() => {
    pod.subscribe();
    pod.accept(300);
    pod.pod.timers.start();
  });

  test('when the notifier says so', () => {
    pod.notify(1, 'terminated;reason=noresource');
    pod.acknowledge();
    expect(pod.records).toEqual([]);
    expect(pod.mesh.records.at(-1)).toMatch(/^end /);
  });

  test('when a side no longer knows it', () => {
    pod.notify(1);
    pod.acknowledge(481);
    expect(pod.lastTo(PBX, 'SIP/2.0 ').status).toBe(481);
    expect(pod.records).toEqual([]);
  });

  test('when the granted time is over, unless it is refreshed', () => {
    pod.clock.advance(290_000);
    pod.refresh(2);
    pod.accept(300);
    pod.clock.advance(300_000);
    expect(pod.records).toHaveLength(1);
    pod.clock.advance(40_000);
    expect(pod.records).toEqual([]);
    pod.refresh(3);
    expect(pod.lastTo(PHONE, 'SIP/2.0 ').status).toBe(481);
  });

  test('soon after the phone has unsubscribed, when the last NOTIFY has passed', () => {
    pod.refresh(2, 0);
    pod.accept(0);
    pod.notify(1, 'terminated');
    expect(pod.sentTo(PHONE, 'NOTIFY')).toHaveLength(1);
    pod.clock.advance(40_000);
    expect(pod.records).toEqual([]);
  });

  test('earlier if a NOTIFY shortens it', () => {
    pod.notify(1, 'active;expires=30');
    pod.acknowledge();
    pod.clock.advance(70_000);
    expect(pod.records).toEqual([]);
  });
});

describe('when its pod has died, a subscription', () => {
  let next: SubscriptionPod;

  beforeEach(() => {
    pod.subscribe();
    pod.accept(300);
    const [record] = pod.records;
    if (!record) throw new Error('no subscription');
    for (const leg of record.legs)
      Object.assign(leg, { home: { pod: 'b', epoch: EPOCH - 1 }, localCSeqEpoch: EPOCH - 1 });
    record.epoch = EPOCH - 1;
    next = new SubscriptionPod();
    next.pod.owners.takenOver(takenOver([copyOfRecord(record)], { reason: 'dead' }), () => undefined);
    next.clock.advance(100);
  });

  test('is refreshed at the notifier by the next owner, with its Contact and a higher CSeq', () => {
    const refresh = next.lastTo(PBX, `SUBSCRIBE sip:lamps@${PBX}`);
    expect([refresh.get(H.Event), refresh.get(H.Accept), refresh.get(H.Expires)]).toEqual([
      'dialog',
      'application/dialog-info+xml',
      '300',
    ]);
    expect(refresh.cseq).toBeGreaterThan(1_000);
    expect(next.sentTo(PHONE)).toEqual([]);
    next.accept(300);
    next.notify(2);
    expect(next.lastTo(PHONE, 'NOTIFY').contact?.uri).toContain(';rh=');
    expect(next.pod.rehoming.waiting).toBe(0);
  });

  test('waits until all calls are re-homed', () => {
    const [record] = next.records;
    const call = next.newRecord({ id: next.newToken(), epoch: EPOCH - 1 });
    if (!record) throw new Error('no subscription');
    for (const leg of [...record.legs, ...call.legs]) leg.home = { pod: 'b', epoch: EPOCH - 1 };
    const copies = [record, call].map((each) => copyOfRecord({ ...each, epoch: EPOCH - 1 }));
    next = new SubscriptionPod({ rehoming: { legsPerSecond: 1 } });
    next.pod.owners.takenOver(takenOver(copies, { reason: 'dead' }), () => undefined);
    next.clock.advance(5_000);
    expect(
      next.lines.map((line) => line.split(' ')[0]).filter((method, at, all) => all.indexOf(method) === at),
    ).toEqual(['INVITE', 'SUBSCRIBE']);
  });

  test.each([401, 481])('makes the phone subscribe again if the notifier answers %s', (status) => {
    next.answer(next.lastTo(PBX, 'SUBSCRIBE'), status);
    next.clock.advance(1_000);
    expect(next.records).toEqual([]);
    const notify = next.lastTo(PHONE, 'NOTIFY sip:a@192.0.2.1');
    expect([notify.get(H.Event), notify.get(H.SubscriptionState)]).toEqual([
      'dialog',
      'terminated;reason=deactivated',
    ]);
    expect(next.lines.filter((line) => line.startsWith('BYE'))).toEqual([]);
  });
});

describe('a REFER outside calls', () => {
  beforeEach(() => {
    const match = { methods: ['REFER'] };
    pod = new SubscriptionPod({ routes: [{ from: 'public', match, to: 'pbx', via: 'trunk' }] });
  });

  test('is followed by NOTIFYs until the last one', () => {
    pod.refer();
    expect(pod.lastTo(PBX, 'REFER sip:c@d').get(H.ReferTo)).toBe('<sip:+4930@d>');
    pod.accept();
    expect(pod.lastTo(PHONE, 'SIP/2.0 200').contact?.uri).toMatch(/^sip:lamps@203\.0\.113\.1:5060;rh=/);
    pod.notify(1, 'active;expires=60');
    expect(pod.lastTo(PHONE, 'NOTIFY sip:a@192.0.2.1').get(H.Event)).toBe('refer;id=1');
    pod.acknowledge();
    expect(pod.records).toHaveLength(1);
    pod.notify(2, 'terminated;reason=noresource');
    pod.acknowledge();
    expect(pod.records).toEqual([]);
  });

  test('leaves nothing behind if its receiver sends none (RFC 4488)', () => {
    pod.refer();
    const headers: HeaderLine[] = [[H.ReferSub, 'false']];
    pod.receive(buildResponse(pod.lastTo(PBX, 'REFER'), 202, { headers, toTag: 'pbx' }), FROM_PBX);
    expect(pod.lastTo(PHONE, 'SIP/2.0 202').get(H.ReferSub)).toBe('false');
    expect(pod.records).toEqual([]);
  });

  test('gets 405 without a route, even if it names a phone by the token of a call', () => {
    pod = new SubscriptionPod();
    const { record } = pod.addCall();
    pod.refer(`sip:bob@203.0.113.1;rh=${record.id}b`);
    expect(pod.lastTo(PHONE, 'SIP/2.0 ').status).toBe(405);
  });
});
