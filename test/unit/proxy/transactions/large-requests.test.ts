import { describe, expect, test } from '@jest/globals';
import type { Leg } from '../../../../src/dialog/record/record.ts';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { proxyConfig } from '../fakes.ts';
import { ALICE, CALLER, callersRequest, message, requestText, TestPod } from '../test-pod.ts';

const PBX = '10.0.0.9';
const PADDING = `Identity: ${'x'.repeat(1_300)}\r\n`;

function large(request: string): string {
  return request.replace('Content-Length', `${PADDING}$&`);
}

function invite(branch = 'one'): string {
  return requestText('INVITE', 'sip:1@203.0.113.1', { branch }).replace('Call-ID: x', `Call-ID: ${branch}`);
}

function newPod(target: object = {}): TestPod {
  const pod = new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses: [PBX], ...target }] }));
  pod.connectMs.set(PBX, 0).set(ALICE, 0);
  return pod;
}

/** Method and transport of each request to an address. Throws if a Via names another transport. */
function requests(pod: TestPod, address = PBX): string[] {
  const sent = pod.sent.filter(({ flow, text }) => flow.address === address && !text.startsWith('SIP/'));
  return sent.map(({ flow, text }) => {
    const { method, via } = message(text);
    if (via?.transport !== flow.transport) throw new Error(`${method} has a wrong Via`);
    return `${method} ${flow.transport}`;
  });
}

/** The PBX responds to the first INVITE that it has got. */
function respond(pod: TestPod, status: number): void {
  const sent = pod.sent.find(({ flow }) => flow.address === PBX);
  const headers: [string, string][] = [['Contact', `<sip:${PBX}>`]];
  if (sent) pod.receive(buildResponse(message(sent.text), status, { toTag: 'far', headers }), sent.flow);
}

/** A pod that has got a large INVITE, 20 ms ago. */
function calling(prepare: (pod: TestPod) => unknown = () => undefined): TestPod {
  const pod = newPod();
  prepare(pod);
  pod.receive(large(invite()));
  pod.clock.advance(20);
  return pod;
}

async function counts(pod: TestPod): Promise<number[]> {
  return Promise.all(
    ['TCP', 'UDP'].map((each) => pod.metric(`rehome_large_requests_total{transport="${each}"}`)),
  );
}

describe('a large request to a target with TCP', () => {
  test('goes over TCP once, and a small one still over UDP', async () => {
    const pod = calling();
    respond(pod, 180);
    pod.clock.advance(3_000);
    pod.receive(invite('two'));
    expect(requests(pod)).toEqual(['INVITE TCP', 'INVITE UDP']);
    expect(await counts(pod)).toEqual([1, 0]);
  });

  test('is followed there by its CANCEL and the ACK of its rejection', () => {
    const pod = calling();
    respond(pod, 180);
    pod.receive(invite().replaceAll(/INVITE(?= sip|\r)/g, 'CANCEL'));
    respond(pod, 487);
    expect(requests(pod)).toEqual(['INVITE TCP', 'CANCEL TCP', 'ACK TCP']);
  });

  test('is followed there by the ACK of its answer, but not by a small BYE', () => {
    const pod = calling();
    respond(pod, 200);
    const [call] = pod.pod.calls.values();
    pod.receive(callersRequest(call as Call, 'ACK', 1));
    pod.receive(callersRequest(call as Call, 'BYE', 2));
    expect(requests(pod)).toEqual(['INVITE TCP', 'ACK TCP', 'BYE UDP']);
  });

  test('is cancelled over TCP by the next owner of the call, too', () => {
    const text = requestText('CANCEL', `sip:1@${PBX}`).replace('/UDP', '/TCP');
    const flow = { ...CALLER, listener: 'trunk', address: PBX, target: 'pbx' };
    const pod = newPod();
    const ignore = (): undefined => undefined;
    pod.pod.transactions.openClient(
      { text, method: 'CANCEL', branch: 'z9hG4bKCANCEL', flow },
      { response: ignore, failed: ignore },
    );
    pod.clock.advance(20);
    expect(requests(pod)).toEqual(['CANCEL TCP']);
  });

  test.each([
    ['its setting says so', newPod({ largeRequests: 'UDP' })],
    [
      'the listener has no TCP',
      new TestPod(
        proxyConfig({
          listeners: ['public', 'trunk'].map((name, at) => ({
            name,
            bind: `10.0.0.${String(at + 1)}`,
            sources: ['any'],
          })),
        }),
      ),
    ],
  ])('goes over UDP at once if %s', async (_, pod) => {
    pod.receive(large(invite()));
    expect([requests(pod), pod.opened]).toEqual([['INVITE UDP'], []]);
    expect(await counts(pod)).toEqual([0, 1]);
  });
});

describe('a large request goes over UDP', () => {
  test('if the connection is refused, and so do CANCEL and ACK', () => {
    const pod = calling(({ connectMs }) => connectMs.delete(PBX));
    respond(pod, 180);
    pod.receive(invite().replaceAll(/INVITE(?= sip|\r)/g, 'CANCEL'));
    respond(pod, 487);
    expect(requests(pod)).toEqual(['INVITE UDP', 'CANCEL UDP', 'ACK UDP']);
  });

  test('after 100 ms without a connection, and for a minute the next ones do so at once', () => {
    const pod = calling(({ connectMs }) => connectMs.set(PBX, Infinity));
    pod.receive(large(invite('two')));
    expect(requests(pod)).toEqual([]);
    pod.clock.advance(100);
    pod.receive(large(invite('three')));
    expect([requests(pod), pod.opened]).toEqual([new Array(3).fill('INVITE UDP'), [PBX]]);
    pod.clock.advance(60_000);
    pod.receive(large(invite('four')));
    expect(pod.opened).toEqual([PBX, PBX]);
  });

  test('and is repeated over a connection that has opened late', () => {
    const pod = calling(({ connectMs }) => connectMs.set(PBX, 300));
    pod.clock.advance(600);
    expect(requests(pod)).toEqual(['INVITE UDP', 'INVITE TCP']);
  });

  test('if nothing comes back over the connection within T1, and the next one does so at once', async () => {
    const pod = calling();
    pod.clock.advance(1_600);
    pod.receive(large(invite('two')));
    expect(requests(pod)).toEqual(['INVITE TCP', 'INVITE UDP', 'INVITE UDP', 'INVITE UDP']);
    expect(await counts(pod)).toEqual([1, 2]);
  });

  test('but a late response over TCP brings the CANCEL and the next one back there', () => {
    const pod = calling();
    pod.clock.advance(600);
    respond(pod, 180);
    pod.receive(invite().replaceAll(/INVITE(?= sip|\r)/g, 'CANCEL'));
    pod.receive(large(invite('two')));
    expect(requests(pod)).toEqual(['INVITE TCP', 'INVITE UDP', 'CANCEL TCP', 'INVITE TCP']);
  });
});

describe("a large re-INVITE of the pod's own", () => {
  const peer = { address: ALICE, port: 5070 };
  const routeSet = [`<sip:${ALICE};lr>`];

  function sendTo(leg: Partial<Leg>): TestPod {
    const pod = newPod();
    const { record } = pod.addCall();
    Object.assign(record.legs[0], { peer }, leg);
    const ignore = (): undefined => undefined;
    const request = { method: 'INVITE', branch: 'z9hG4bKone', text: large(invite()) };
    pod.pod.legService.open(record, 0, request, { response: ignore, failed: ignore });
    return pod;
  }

  test.each<[string, Partial<Leg>, string]>([
    ['a proxy in the route', { routeSet }, 'TCP'],
    ['the Contact of a target', { target: 'pbx' }, 'TCP'],
    ['a phone behind NAT', { remoteTarget: 'sip:a@192.168.1.5', isDirect: true }, 'UDP'],
    ['a phone behind the NAT of a target', { remoteTarget: 'sip:a@192.168.1.5', target: 'pbx' }, 'UDP'],
    ['a phone that only this pod reaches', { connectedTo: 'a', target: 'pbx' }, 'UDP'],
    ['a registered phone', { account: 'a@b', target: 'pbx' }, 'UDP'],
    ['a stranger, whose Contact may be the address of its NAT', {}, 'UDP'],
  ])('to %s', (_, leg, transport) => {
    const pod = sendTo(leg);
    pod.clock.advance(20);
    expect(requests(pod, ALICE)).toEqual([`INVITE ${transport}`]);
  });

  test('is not sent if the lease has ended while it waited', () => {
    const pod = sendTo({ routeSet });
    pod.mesh.hasLease = false;
    pod.clock.advance(1_000);
    expect(requests(pod, ALICE)).toEqual([]);
    pod.mesh.hasLease = true;
    pod.clock.advance(500);
    expect(requests(pod, ALICE)).toEqual(['INVITE TCP']);
  });
});
