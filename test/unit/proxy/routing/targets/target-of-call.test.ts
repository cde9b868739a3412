import { afterAll, describe, expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DialogRecord, LegIndex } from '../../../../../src/dialog/record/record.ts';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { FROM_ANYONE, proxyConfig } from '../../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

const CARRIER = '192.0.2.50';
const EDGE = '192.0.2.51';
const root = mkdtempSync(join(tmpdir(), 'accounts-'));

afterAll(() => {
  rmSync(root, { recursive: true });
});

function account(name: string, more: object = {}): object {
  const directory = join(root, name);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'username'), name);
  writeFileSync(join(directory, 'password'), 'secret');
  return { name, addresses: [CARRIER], credentials: { directory }, ...more };
}

/** Calls from `public` go to the last of the targets. */
function newPod(targets: object[]): TestPod {
  const to = (targets.at(-1) as { name: string }).name;
  return new TestPod(
    proxyConfig({ targets, routes: [{ from: 'public', match: FROM_ANYONE, to, via: 'trunk' }] }),
  );
}

/** The record of the pod's only call, as the next owner gets it. */
function copyOfCall({ pod }: TestPod): DialogRecord {
  const [call] = pod.calls.values();
  const copy = call && decodeRecord(encodeRecord(call.record));
  if (!copy) throw new Error('there is no call');
  return copy;
}

/** A call that the carrier has answered with these headers. */
function callTo(targets: object[], headers: [string, string][]): DialogRecord {
  const pod = newPod(targets);
  pod.receive(requestText('INVITE', 'sip:1@203.0.113.1'));
  const [invite] = pod.sentTo(CARRIER, 'INVITE');
  if (invite)
    pod.receive(buildResponse(invite, 200, { toTag: 'far', headers }), { ...CALLER, listener: 'trunk' });
  return copyOfCall(pod);
}

/** Another pod hangs up, and is challenged. Returns where the BYE went, and the user that logged in. */
function hangUp(targets: object[], record: DialogRecord, leg: LegIndex): { flow?: Flow; user?: string } {
  const next = newPod(targets);
  next.pod.legService.hangUp(record, leg);
  const [bye] = next.sent;
  const headers: [string, string][] = [['WWW-Authenticate', 'Digest realm="r", nonce="n"']];
  if (bye) next.receive(buildResponse(message(bye.text), 401, { headers }), bye.flow);
  const credentials = next.sent[1] && message(next.sent[1].text).get(H.Authorization);
  return { flow: bye?.flow, user: /username="([^"]*)"/.exec(credentials ?? '')?.[1] };
}

describe('at the next owner of a call, a server that its target does not list', () => {
  const targets = [account('first'), account('second')];

  test.each(['Record-Route', 'Contact'])('gets the credentials of that target: %s', (header) => {
    const record = callTo(targets, [[header, `<sip:${EDGE};lr>`]]);
    expect(hangUp(targets, record, 1)).toMatchObject({ flow: { address: EDGE }, user: 'second' });
  });

  test('gets them with a stored record whose leg names no target, too', () => {
    const record = callTo(targets, [['Contact', `<sip:${EDGE}>`]]);
    record.legs[1].target = '';
    expect(hangUp(targets, decodeRecord(encodeRecord(record)), 1).user).toBe('second');
  });

  test('is not confused with the caller, who gets none', () => {
    const record = callTo(targets, [['Contact', `<sip:${EDGE}>`]]);
    expect(hangUp(targets, record, 0)).toMatchObject({ flow: { address: CALLER.address }, user: undefined });
  });

  test.each([
    ['tcp', '', 'TCP', 5060],
    ['tcp', ';transport=udp', 'UDP', 5060],
    ['tls', '', 'TLS', 5061],
    ['tls', ';transport=tcp', 'TLS', 5061],
  ])('of a target with %s and a URI with "%s" is reached over %s', (configured, named, transport, port) => {
    const carrier = [account('carrier', { addresses: [`${CARRIER};transport=${configured}`] })];
    const record = callTo(carrier, [['Record-Route', `<sip:${EDGE}${named};lr>`]]);
    expect(hangUp(carrier, record, 1).flow).toMatchObject({
      address: EDGE,
      port,
      transport,
      target: 'carrier',
    });
  });
});

describe('a call that a carrier begins', () => {
  const source: Flow = { ...CALLER, address: CARRIER, port: 40_000 };
  const pbx = { name: 'pbx', addresses: ['10.0.0.9'] };
  const invite = requestText('INVITE', 'sip:4930@203.0.113.1')
    .replace(';branch', ';rport$&')
    .replace('Contact:', `Record-Route: <sip:${EDGE}:5080;lr>\r\nContact:`);

  test.each<[string, object, Partial<Flow>]>([
    ['the account that is called', { register: { address: '4930@carrier.example', via: 'trunk' } }, {}],
    ['the listener', { register: { address: '1@carrier.example', via: 'public' } }, {}],
    ['the transport', { addresses: [`${CARRIER};transport=tcp`] }, { transport: 'TCP' }],
    ['the port of the source', { addresses: [`${CARRIER}:40000`] }, {}],
    ['the port in the route', { addresses: [`${CARRIER}:5080`] }, {}],
    ['the connection that the pod has opened', {}, { target: 'second' }],
  ])('belongs to the target at its source, chosen among several by %s', (_, settings, flow) => {
    const targets = [account('first'), account('second', settings), pbx];
    const pod = newPod(targets);
    pod.receive(invite, { ...source, ...flow });
    const record = copyOfCall(pod);
    record.legs[0].localTag = 'callee';
    record.legs[0].connectedTo = '';
    expect(hangUp(targets, record, 0)).toMatchObject({ flow: { address: EDGE }, user: 'second' });
  });
});
