/** Prints how much memory registrations and subscriptions take whose messages have a long header. Run with --expose-gc. */
import { memoryUsage } from 'node:process';
import { encodePodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { requestText, TestPod } from '../../test-pod.ts';
import { FROM_REGISTRAR, PHONE, REGISTRAR } from './phone-pod.ts';

/** Memory of one registration or subscription in bytes, and what the pod counts for it. */
export interface KeptByPhone {
  method: string;
  isForwarded: boolean;
  taken: number;
  estimated: number;
}

const PHONES = 120;
const LONG = 'x'.repeat(14_000);

function send(pod: TestPod, method: string, phone: number, isForwarded: boolean): void {
  const text = requestText(method, 'sip:voice.example.com', { branch: String(phone) })
    .replace('sip:c@d', `sip:Phone${phone}@voice.example.com`)
    .replace('Call-ID: x', `Call-ID: ${String(phone).padStart(32, '0')}`)
    .replace('Max-Forwards', `Event: message-summary\r\nExpires: 3600\r\nSubject: ${LONG}\r\nMax-Forwards`);
  const flow = { ...PHONE, address: '198.151.100.207' };
  if (!isForwarded) pod.receive(text, flow);
  else
    pod.pod.inbox.receive(
      'b',
      encodePodMessage({ kind: 'handle', text, flow: { ...flow, via: 'edge-1.0a1b2c3d' } }),
    );
  const [request] = pod.sentTo(REGISTRAR, method);
  const headers = [
    ['Contact', request.get(H.Contact) ?? ''],
    ['Expires', '3600'],
    // The pod removes it, so the response is short enough to be kept.
    ['Record-Route', method === 'REGISTER' ? `<sip:${LONG}@b>` : '<sip:10.0.0.9;lr>'],
  ] as const;
  pod.receive(buildResponse(request, 200, { headers, toTag: 'r' }), FROM_REGISTRAR);
}

function memoryOf(method: string, isForwarded: boolean): KeptByPhone {
  const routes = [{ from: 'public', match: { methods: [method] }, to: 'pbx', via: 'trunk' }];
  const pod = new TestPod(
    proxyConfig({ routes, registrations: { expires: '10m' }, replication: { factor: 0 } }),
  );
  const before = heapBytes();
  for (let phone = 0; phone < PHONES; phone++) {
    send(pod, method, phone, isForwarded);
    pod.sent.length = 0;
    pod.clock.advance(20);
  }
  pod.clock.advance(40_000);
  for (const list of [pod.sent, pod.mesh.sent, pod.mesh.records]) list.length = 0;
  const taken = (heapBytes() - before) / PHONES;
  const { bytes, size } = method === 'REGISTER' ? pod.pod.registrations : pod.pod.calls;
  if (size !== PHONES) throw new Error(`${size} are left of ${method}`);
  return { method, isForwarded, taken, estimated: bytes / PHONES };
}

function heapBytes(): number {
  globalThis.gc?.();
  return memoryUsage().heapUsed;
}

const kept = ['REGISTER', 'SUBSCRIBE'].flatMap((method) => {
  // The first run loads code.
  memoryOf(method, true);
  return [memoryOf(method, false), memoryOf(method, true)];
});
process.stdout.write(JSON.stringify(kept));
