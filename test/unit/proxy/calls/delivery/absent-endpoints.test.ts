import { beforeEach, describe, expect, test } from '@jest/globals';
import { callsText } from '../../../../../src/cli/calls/live-calls-text.ts';
import { reportDialogs } from '../../../../../src/proxy/admin/call-reports.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { readDialogFilter } from '../../../../../src/proxy/calls/dialog-filter.ts';
import { encodePodMessage, type PodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { copyOfRecord, takenOver } from '../../fakes.ts';
import {
  FROM_REGISTRAR,
  newPhonePod,
  PHONE,
  REGISTRAR,
  type PhonePod,
} from '../../routing/location/phone-pod.ts';
import { BOB, CALLER, callersRequest, endpointsRequest, TestPod } from '../../test-pod.ts';

const NAT = '198.51.100.7';
const WAITING = 'rehome_calls_awaiting_endpoint';
const MINUTES_MS = 60_000;
/** The connection of the caller to the pod that died, and that to another one. */
const OLD: Flow = { listener: 'public', transport: 'TCP', address: NAT, port: 40_000, via: 'c' };
const NEW: Flow = { ...OLD, port: 40_001, via: 'b' };

let pod: TestPod;
let call: Call;

/** Takes over a call whose caller is behind a NAT, and had its connection to the pod that died. */
beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  pod.refusing.add(NAT);
  const record = pod.newRecord();
  const peer = { address: NAT, port: OLD.port };
  Object.assign(record.legs[0], { transport: 'TCP', peer, connectedTo: 'c', isDirect: true });
  record.legs[0].remoteTarget = 'sip:alice@192.168.1.5:5062;transport=tcp';
  pod.events.dispatch(takenOver([copyOfRecord(record)], { reason: 'dead', previous: undefined }));
  pod.clock.advance(2_000);
  const taken = pod.pod.calls.get(record.id);
  if (!taken) throw new Error('the call was not taken over');
  call = taken;
  pod.answer(pod.sentTo(BOB, 'INVITE')[0], 200);
});

function receive(message: PodMessage): void {
  pod.events.dispatch({ kind: 'payload', from: 'b', bytes: encodePodMessage(message) });
}

/** Start lines of the requests to the caller over the connection of the other pod. */
function toCaller(): string[] {
  return pod.mesh.sent.flatMap(({ message }) =>
    message.kind === 'emit' && !message.text.startsWith('SIP/2.0 ') ? [message.text.replace(/ .*/s, '')] : [],
  );
}

describe('a call whose caller has lost its connection with a pod', () => {
  test('waits for it, and goes on with the callee', async () => {
    expect(await pod.metric(WAITING)).toBe(1);
    expect(call.slot.offers?.isDue(1) ?? false).toBe(false);
    pod.clock.advance(4 * MINUTES_MS);
    expect(call.phase.name).toBe('up');
  });

  test('is shown as waiting, and for how long', () => {
    pod.clock.advance(30_000);

    const filter = readDialogFilter(new URLSearchParams());
    if (typeof filter === 'string') throw new Error(filter);
    const text = callsText([reportDialogs(pod.pod, filter, pod.clock.nowMs())]);
    expect(text).toMatch(/the caller cannot be reached, and has not reconnected for 3\d s/);
    expect(text).not.toContain('waiting for the callee');
  });

  test('gets a re-INVITE as soon as the phone has registered again with the same account', async () => {
    receive({ kind: 'reconnected', aor: 'alice@example.com', from: OLD, to: NEW });
    pod.clock.advance(1_100);
    expect(toCaller()).toEqual(['INVITE']);
    expect(await pod.metric(WAITING)).toBe(0);
  });

  test('gets a re-INVITE as soon as another pod has its connection again, from the same port', () => {
    call.record.legs[0].connectedTo = 'b';
    pod.clock.advance(1_100);
    const [request] = pod.mesh.sent.flatMap(({ message }) => (message.kind === 'emit' ? [message.text] : []));
    const branch = /branch=([^;]+)/.exec(request ?? '')?.[1] ?? '';
    receive({ kind: 'unsent', key: `${branch}\nINVITE` });
    pod.clock.advance(3_000);
    expect(toCaller()).toEqual(['INVITE']);
    receive({ kind: 'connected', flow: OLD });
    pod.clock.advance(1_100);
    expect(toCaller()).toEqual(['INVITE', 'INVITE']);
  });

  test('does not send an unanswered re-INVITE after the next one when the phone moves again', () => {
    receive({ kind: 'reconnected', aor: 'alice@example.com', from: OLD, to: NEW });
    pod.clock.advance(1_100);
    receive({ kind: 'reconnected', aor: 'alice@example.com', from: NEW, to: { ...NEW, port: 40_002 } });
    pod.clock.advance(10_000);
    const sent = pod.mesh.sent.filter(
      ({ message }) => message.kind === 'emit' && message.flow.port === 40_002,
    );
    expect(sent.map(({ message }) => message.text.split(' ')[0])).toEqual(['INVITE']);
  });

  test('sends nothing to someone else who has registered from the same port of a NAT', () => {
    receive({ kind: 'reconnected', aor: 'mallory@example.com', from: OLD, to: NEW });
    pod.clock.advance(10_000);
    expect(toCaller()).toEqual([]);
  });

  test('gets a re-INVITE as soon as the caller has sent a request in it to another pod', () => {
    const text = callersRequest(call, 'INFO', 200).replace('203.0.113.1', '203.0.113.3');
    receive({ kind: 'handle', flow: NEW, text });
    pod.clock.advance(1_100);
    expect(toCaller()).toEqual(['INVITE']);
  });

  test('gets the requests that waited for it before the re-INVITE, as their CSeq numbers are lower', () => {
    const callee = { ...CALLER, listener: 'trunk', address: BOB };
    for (const cseq of [300, 301]) pod.receive(endpointsRequest(call, 1, 'INFO', cseq), callee);
    receive({ kind: 'reconnected', aor: 'alice@example.com', from: OLD, to: NEW });
    pod.clock.advance(1_100);
    expect(toCaller()).toEqual(['INFO', 'INFO', 'INVITE']);
  });

  test('ends at once when the callee hangs up', async () => {
    pod.receive(endpointsRequest(call, 1, 'BYE', 300), { ...CALLER, listener: 'trunk', address: BOB });
    pod.clock.advance(100);
    expect(pod.sentTo(BOB, 'SIP/2.0 200')).toHaveLength(1);
    expect(await pod.metric(WAITING)).toBe(0);
  });

  test('ends for the callee when the caller is not back after five minutes', async () => {
    pod.clock.advance(5 * MINUTES_MS + 5_000);
    expect(pod.sentTo(BOB, 'BYE')).toHaveLength(1);
    expect(call.phase.name).toBe('ended');
    expect(await pod.metric(WAITING)).toBe(0);
  });
});

describe('a request to a phone that has lost its connection', () => {
  const FIRST: Flow = { ...PHONE, transport: 'TCP' };
  const NEXT: Flow = { ...FIRST, port: 40_001 };

  let pod: PhonePod;
  let call: Call;

  /** A phone behind NAT talks, and has just lost its connection. */
  beforeEach(() => {
    pod = newPhonePod();
    call = pod.callThenDisconnect(FIRST);
    pod.refusing.add(FIRST.address);
  });

  function connectAgain(): void {
    pod.refusing.clear();
    pod.connections.add(`${NEXT.address}:${String(NEXT.port)}`);
    pod.registered(NEXT);
  }

  function send(method: string, cseq = 200, body = ''): void {
    const text = endpointsRequest(call, 0, method, cseq);
    pod.receive(text.replace('Content-Length: 0', `Content-Length: ${body.length}`) + body, FROM_REGISTRAR);
    pod.clock.advance(10);
  }

  /** Status codes of the final responses to requests of that method. */
  function answers(method: string): number[] {
    const responses = pod.sentTo(REGISTRAR, 'SIP/2.0 ').filter((each) => each.method === method);
    return responses.map(({ status }) => status).filter((status) => status >= 200);
  }

  /** Methods of the requests that the phone got by its next connection. */
  function received(): string[] {
    const texts = pod.sent.filter(({ flow }) => flow.port === NEXT.port).map(({ text }) => text);
    return texts.filter((text) => !text.startsWith('SIP/2.0 ')).map((text) => text.replace(/ .*/s, ''));
  }

  test('waits until the phone has connected again', () => {
    send('INFO');
    connectAgain();
    pod.clock.advance(1_100);
    expect(received()).toEqual(['INFO']);
    pod.answer(pod.lastTo(NEXT.address, 'INFO'), 200);
    expect(answers('INFO')).toEqual([200]);
  });

  test('waits until the phone has connected again from the same port', () => {
    send('INFO');
    pod.refusing.clear();
    pod.connections.add(`${FIRST.address}:${String(FIRST.port)}`);
    pod.clock.advance(1_100);
    pod.answer(pod.lastTo(FIRST.address, 'INFO'), 200);
    expect(answers('INFO')).toEqual([200]);
  });

  test('is tried again after 10 s by another pod, to which the phone may have connected from the same port', () => {
    pod.mesh.setAlive('b');
    call.record.legs[1].connectedTo = 'b';
    const emitted = (): string[] =>
      pod.mesh.sent.flatMap(({ message }) => (message.kind === 'emit' ? [message.text] : []));
    /** The other pod has no such connection, and knows no other account at that address. */
    const fail = (): void => {
      const branch = /branch=([^;]+)/.exec(emitted().at(-1) ?? '')?.[1] ?? '';
      const bytes = encodePodMessage({ kind: 'unsent', key: `${branch}\nINFO` });
      pod.events.dispatch({ kind: 'payload', from: 'b', bytes });
      const { question } = pod.mesh.sent.at(-1).message;
      pod.pod.inbox.deliver('b', { kind: 'bindings', question, bindings: [], isOwner: true });
    };
    send('INFO');
    fail();
    pod.clock.advance(9_000);
    expect(emitted()).toHaveLength(1);
    pod.clock.advance(2_000);
    expect([emitted().length, answers('INFO')]).toEqual([2, []]);
    fail();
    pod.clock.advance(100);
    expect(answers('INFO')).toEqual([503]);
  });

  test('is not overtaken by the next one', () => {
    send('INFO', 200);
    connectAgain();
    send('MESSAGE', 201);
    pod.clock.advance(1_100);
    expect(received()).toEqual(['INFO', 'MESSAGE']);
  });

  test('gets 503 if the phone stays away for 10 s', () => {
    send('INFO');
    pod.clock.advance(9_000);
    expect(answers('INFO')).toEqual([]);
    pod.clock.advance(2_000);
    expect(answers('INFO')).toEqual([503]);
    connectAgain();
    pod.clock.advance(1_100);
    expect(received()).toEqual([]);
  });

  test('gets 503 at once if too much waits already', () => {
    const body = 'x'.repeat(60_000);
    for (let cseq = 200; cseq < 500; cseq++) send('INFO', cseq, body);
    const refused = answers('INFO');
    expect(new Set(refused)).toEqual(new Set([503]));
    expect(300 - refused.length).toBeLessThan(280);
  });

  test('does not reach the phone if it is a hold that has been cancelled', () => {
    send('INVITE');
    const cancel = endpointsRequest(call, 0, 'INVITE', 200).replaceAll(/INVITE(?!200)/g, 'CANCEL');
    pod.receive(cancel, FROM_REGISTRAR);
    connectAgain();
    pod.clock.advance(1_100);
    expect(answers('INVITE')).toEqual([200, 487]);
    expect(received()).toEqual([]);
  });

  test('ends the call at once if it is a BYE, which the phone gets when it has connected again', () => {
    send('BYE');
    expect(answers('BYE')).toEqual([200]);
    expect(call.phase.name).toBe('ended');
    pod.clock.advance(MINUTES_MS);
    connectAgain();
    pod.clock.advance(1_100);
    expect(received()).toEqual(['BYE']);
  });

  test('is not repeated if it is a BYE that the phone ignores while it is connected', () => {
    pod.refusing.clear();
    pod.connections.add(`${FIRST.address}:${String(FIRST.port)}`);
    send('BYE');
    pod.clock.advance(3 * MINUTES_MS);
    expect(pod.sentTo(FIRST.address, 'BYE')).toHaveLength(1);
  });

  test('follows the phone only until its timeout if it is a BYE that has the phone connect again each time', () => {
    pod.refusing.clear();
    pod.connections.add(`${FIRST.address}:${String(FIRST.port)}`);
    send('BYE');
    for (let port = FIRST.port + 1; port <= FIRST.port + 30; port++) {
      pod.connections.clear();
      pod.connections.add(`${FIRST.address}:${String(port)}`);
      pod.registered({ ...FIRST, port });
      pod.clock.advance(20_000);
    }
    const byes = pod.sent.filter(({ text }) => text.startsWith('BYE '));
    expect(byes.map(({ flow }) => flow.port)).toEqual([FIRST.port, FIRST.port + 1, FIRST.port + 2]);
  });
});
