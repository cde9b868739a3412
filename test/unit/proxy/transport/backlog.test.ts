import { beforeEach, expect, jest, test } from '@jest/globals';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { encodePodMessage, type PodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { MAX_BACKLOG_BYTES, URGENT_IN_A_ROW } from '../../../../src/proxy/transport/backlog.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { SHARD, takenOver } from '../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

/** Each relayed request takes this long, so that a slice has time for three. */
const FORMER_OWNER_MS = 10;
const FIRST_CSEQ = 200;

let pod: TestPod;
let call: Call;
/** CSeq of each request that was given to the call, less `FIRST_CSEQ`. */
let handled: number[];

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  call = pod.addCall();
  handled = [];
  const { inDialog } = pod.pod;
  const receive = inDialog.receive.bind(inDialog);
  jest.spyOn(inDialog, 'receive').mockImplementation((...given) => {
    pod.clock.sleep(FORMER_OWNER_MS);
    handled.push(given[1].cseq - FIRST_CSEQ);
    receive(...given);
  });
});

function info(number: number): string {
  return callersRequest(call, 'INFO', FIRST_CSEQ + number);
}

function forward(...numbers: number[]): void {
  for (const number of numbers)
    pod.pod.dispatcher.receiveForwarded('b', info(number), { ...CALLER, via: 'b' });
}

test('a burst of forwarded requests is handled in slices', () => {
  forward(1, 2, 3, 4, 5, 6, 7);
  expect(handled).toEqual([1, 2, 3]);
  pod.clock.advance(200);
  expect(handled).toEqual([1, 2, 3, 4, 5, 6, 7]);
});

/** The status lines that went back to the pod that forwarded the requests. */
function statusLines(): string[] {
  const emitted = pod.mesh.sent.flatMap(({ message }) => (message.kind === 'emit' ? [message.text] : []));
  return emitted.map((text) => text.slice(0, text.indexOf('\r')));
}

test('requests from the sockets do not overtake the backlog', () => {
  forward(1, 2, 3, 4);
  pod.receive(info(5));
  expect(handled).toEqual([1, 2, 3]);
  pod.clock.advance(200);
  expect(handled).toEqual([1, 2, 3, 4, 5]);
});

test('a response is handled in the next slice, ahead of the requests that wait', () => {
  forward(...Array.from({ length: 100 }, (_, index) => index + 1));
  pod.answer(pod.sentTo(BOB, 'INFO')[0], 200);
  expect(statusLines()).toEqual([]);
  pod.clock.advance(100);
  expect(statusLines()).toEqual(['SIP/2.0 200 OK']);
  expect(handled.length).toBeLessThan(100);
});

test.each([
  ['a failure', 'INFO', 481, 'UDP'],
  ['the response to a BYE', 'BYE', 200, 'UDP'],
  ['a response over a connection', 'INFO', 200, 'TCP'],
] as const)('%s does not overtake the backlog', (_name, method, status, transport) => {
  forward(1, 2);
  pod.pod.dispatcher.receiveForwarded('b', callersRequest(call, method, FIRST_CSEQ + 3), {
    ...CALLER,
    via: 'b',
  });
  const later = jest.fn(statusLines);
  pod.pod.backlog.append(later);
  for (const request of pod.sentTo(BOB, method).slice(-1))
    pod.receive(buildResponse(request, status), { ...CALLER, listener: 'trunk', transport });
  pod.clock.advance(200);
  expect(later).toHaveReturnedWith([]);
  expect(statusLines()).toHaveLength(1);
});

test('urgent tasks do not starve the others', () => {
  const { backlog } = pod.pod;
  const urgent = jest.fn();
  const ordinary = jest.fn(() => urgent.mock.calls.length);
  forward(1, 2, 3);
  backlog.append(ordinary);
  for (let count = 0; count < 3 * URGENT_IN_A_ROW; count++) backlog.appendUrgent(urgent, String(count));
  pod.clock.advance(100);
  expect(ordinary).toHaveReturnedWith(URGENT_IN_A_ROW);
  expect(urgent).toHaveBeenCalledTimes(3 * URGENT_IN_A_ROW);
});

test('a retransmission is dropped while its request waits, and answered afterwards', () => {
  const find = jest.spyOn(pod.pod.transactions, 'find');
  forward(1, 2, 3, 4, 4, 4);
  pod.clock.advance(200);
  expect(find).toHaveBeenCalledTimes(4);
  pod.answer(pod.sentTo(BOB, 'INFO').at(-1), 200);
  forward(4);
  expect(pod.mesh.sent).toMatchObject(Array(2).fill({ pod: 'b', message: { kind: 'emit' } }));
});

test('a new call gets its 100 at once', () => {
  forward(1, 2, 3, 4);
  pod.receive(requestText('INVITE', 'sip:c@203.0.113.1'));
  expect(pod.lines).toContain('SIP/2.0 100 Trying');
  expect(handled).toEqual([1, 2, 3]);
});

test('held requests are released in slices, ahead of later ones in the backlog', () => {
  pod.events.dispatch({ kind: 'paused', shard: SHARD, epoch: pod.mesh.epoch, to: 'b' });
  for (const number of [1, 2, 3, 4]) pod.receive(info(number));
  forward(5);
  // The slice that began with the forwarded request is over.
  pod.clock.sleep(100);
  forward(6);
  pod.events.dispatch(takenOver([], { reason: 'renew' }));
  expect(handled).toEqual([]);
  pod.clock.advance(200);
  expect(handled).toEqual([1, 2, 3, 4, 5, 6]);
});

test('a full backlog handles its oldest messages at once, and loses none', () => {
  const padding = `X-Padding: ${'x'.repeat(10_000)}\r\nContact:`;
  const fitting = Math.floor(MAX_BACKLOG_BYTES / padding.length);
  const numbers = Array.from({ length: fitting + 20 }, (_, index) => index + 1);
  for (const number of numbers) {
    const text = info(number).replace('Contact:', padding);
    pod.pod.dispatcher.receiveForwarded('b', text, { ...CALLER, via: 'b' });
    call.transactions.bytes = 0;
  }
  expect(handled.length).toBeGreaterThanOrEqual(20);
  expect(handled.length).toBeLessThan(fitting);
  jest.spyOn(pod.pod.inDialog, 'receive').mockImplementation((_call, { cseq }) => {
    handled.push(cseq - FIRST_CSEQ);
  });
  pod.clock.advance(200);
  expect(handled).toEqual(numbers);
});

test('held requests are not located again while a pod that was paused waits for its lease', () => {
  Object.assign(pod.mesh, { isFreshlyAwake: true, hasLease: false });
  pod.receive(info(1));
  const find = jest.spyOn(pod.pod.transactions, 'find');
  pod.clock.advance(500);
  expect(find).not.toHaveBeenCalled();
  pod.mesh.hasLease = true;
  pod.clock.advance(200);
  expect(handled).toEqual([1]);
});

test('many held requests are released in slices, too', () => {
  const count = MAX_BACKLOG_BYTES / 500;
  jest.spyOn(pod.pod.inDialog, 'receive').mockImplementation((_call, { cseq }) => {
    pod.clock.sleep(FORMER_OWNER_MS);
    handled.push(cseq);
  });
  pod.events.dispatch({ kind: 'paused', shard: SHARD, epoch: pod.mesh.epoch, to: 'b' });
  for (let number = 0; number < count; number++) pod.receive(info(number));
  pod.events.dispatch(takenOver([], { reason: 'renew' }));
  expect(handled).toHaveLength(3);
});

test('held requests that are located again and again leave time for the backlog', () => {
  pod.mesh.lose(SHARD, 'dead');
  for (let number = 0; number < 50; number++) pod.receive(info(number));
  const transactions = pod.pod.transactions;
  const find = transactions.find.bind(transactions);
  jest.spyOn(transactions, 'find').mockImplementation((request) => {
    pod.clock.sleep(FORMER_OWNER_MS);
    return find(request);
  });
  pod.clock.advance(150);
  const later = jest.fn();
  pod.pod.backlog.append(later);
  pod.clock.advance(2_000);
  expect(later).toHaveBeenCalled();
});

test('a CANCEL that another pod offers finds the re-INVITE that waits in the backlog', () => {
  const invite = callersRequest(call, 'INVITE', FIRST_CSEQ + 4);
  const cancel = invite.replace(/^INVITE|(?<= )INVITE(?=\r)/g, 'CANCEL');
  const messages: PodMessage[] = [
    { kind: 'handle', flow: CALLER, text: invite },
    { kind: 'offer', offerId: 1, flow: CALLER, text: cancel },
  ];
  forward(1, 2, 3);
  for (const each of messages)
    pod.events.dispatch({ kind: 'payload', from: 'b', bytes: encodePodMessage(each) });
  pod.clock.advance(200);
  expect(pod.mesh.sent).toContainEqual({ pod: 'b', message: { kind: 'accept', offerId: 1 } });
});

test('the death of a pod does not overtake the messages that it has passed on', () => {
  const podDied = jest.spyOn(pod.pod.transactions, 'podDied');
  forward(1, 2, 3, 4);
  pod.events.dispatch({ kind: 'member', pod: 'b', alive: false, reason: '' });
  expect(podDied).not.toHaveBeenCalled();
  pod.clock.advance(200);
  expect(podDied).toHaveBeenCalledWith('b', Infinity);
});

test.each(['append', 'appendUrgent'])('a pod has caught up only after all tasks from %s', (add) => {
  const { backlog, runtime } = pod.pod;
  const task = jest.fn(() => pod.clock.sleep(FORMER_OWNER_MS));
  const caughtUp = jest.fn(() => task.mock.calls.length);
  runtime.lag.afterInput(caughtUp);
  for (let count = 0; count < 400; count++) backlog[add](task, String(count));
  pod.clock.advance(10_000);
  expect(caughtUp).toHaveReturnedWith(400);
});

test('a BYE ends its call when it is read, however long it waits in the backlog', () => {
  call.record.answeredMs = 1;
  for (let count = 0; count < 400; count++) pod.pod.backlog.append(() => pod.clock.sleep(FORMER_OWNER_MS));
  const readMs = pod.pod.runtime.wallMs();
  pod.receive(callersRequest(call, 'BYE', FIRST_CSEQ));
  pod.clock.advance(10_000);
  expect(call.record.hangUp.atMs).toBe(readMs);
});

test('a pod that stops handles its backlog first', async () => {
  forward(1, 2, 3, 4);
  await pod.pod.stop();
  expect(handled).toEqual([1, 2, 3, 4]);
});
