import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { BOB, CALLER, callersRequest, TestPod } from '../../test-pod.ts';

/** The kernel has translated the port on the way to a pod that has died since. */
const FIRST: Flow = { ...CALLER, port: 31_000, via: 'b' };

let pod: TestPod;
let info: string;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('c');
  info = callersRequest(pod.addCall(), 'INFO', 200).replace(';branch', ';rport;branch');
  pod.receive(info, FIRST);
});

function answer(): void {
  pod.answer(pod.sentTo(BOB, 'INFO')[0], 200);
  pod.clock.advance(100);
}

/** Where the 200 has gone: from the socket of this pod, or through another pod. */
function ways(): string[] {
  const own = pod.sent.filter(({ text }) => text.startsWith('SIP/2.0 200'));
  const emitted = pod.mesh.sent.flatMap(({ message, pod: via }) =>
    message.kind === 'emit' ? [`${via} ${message.flow.address}:${String(message.flow.port)}`] : [],
  );
  return [...own.map(({ flow }) => `${flow.address}:${String(flow.port)}`), ...emitted];
}

describe.each(['before', 'after'])('a request that is repeated %s its response', (when) => {
  function repeat(flow: Flow): void {
    if (when === 'after') answer();
    pod.receive(info, flow);
    if (when === 'before') answer();
  }

  test.each([
    ['from another port', CALLER, '192.0.2.1:5060'],
    ['through another pod', { ...FIRST, via: 'c' }, 'c 192.0.2.1:31000'],
  ])('%s is answered along that way, and passed on once', (_case, flow, way) => {
    repeat(flow);
    expect(ways()).toContain(way);
    expect(pod.sentTo(BOB, 'INFO')).toHaveLength(1);
  });

  test('from another host is not answered there', () => {
    repeat({ ...CALLER, address: '198.51.100.9' });
    expect(ways().join()).not.toContain('198.51.100.9');
  });
});
