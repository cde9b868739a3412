import { execFile } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer, type Server } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { buildResponse, parseMessage, SipMessage } from '../../src/sip/index.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { until } from '../../workbench/until.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { Fleet, hangUp } from './fleet.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;

const authority = new TestAuthority();
let carrier: Server;
let fleet: Fleet;

// The first call of a fleet goes to a carrier that refuses it over TLS, and the others to the callees.
beforeAll(async () => {
  carrier = createServer(pemIn(authority.issue('carrier', 'IP:127.0.0.1')), (socket) => {
    socket.on('error', () => undefined);
    socket.setEncoding('latin1').on('data', (text: string) => {
      const request = parseMessage(text);
      if (request instanceof SipMessage && request.method === 'INVITE')
        socket.write(buildResponse(request, 403, { toTag: 'no' }).replace('Forbidden', 'Number barred'));
    });
  });
  await once(carrier.listen(0, '127.0.0.1'), 'listening');
  const addresses = [`127.0.0.1:${String((carrier.address() as AddressInfo).port)};transport=tls`];
  fleet = await Fleet.start({
    configure: (config) => {
      const target = { name: 'carrier', addresses, tls: { caDirectory: authority.directory } };
      const route = { from: 'public', to: 'carrier', via: 'internal', match: { requestUri: 'call-1' } };
      config['targets'] = [...(config['targets'] as object[]), target];
      config['routes'] = [route, ...(config['routes'] as object[])];
    },
  });
}, TIMEOUT_MS);

afterAll(async () => {
  await fleet.stop();
  carrier.close();
  authority.remove();
});

function trace(...argv: string[]): Promise<{ stdout: string; stderr: string }> {
  const urls = [0, 1, 2].map((index) => fleet.pod(index).url).join(',');
  return new Promise((resolve) => {
    execFile(REHOME, ['trace', '--url', urls, ...argv], (_error, stdout, stderr) => {
      resolve({ stdout, stderr });
    });
  });
}

test(
  'rehome trace reads the 403 of a carrier inside TLS',
  async () => {
    fleet.ring(fleet.pod(0));
    const refusal = /\nTarget carrier at 127.0.0.1:\d+ \(TLS\) refused the call with 403 Number barred\.\n$/;
    await until(async () => refusal.test((await trace('--status', '403')).stdout), WITHIN_MS, 'the refusal');
    expect((await trace('--to', 'call-1', '--full')).stdout).toContain('    Via: SIP/2.0/TLS ');
  },
  TIMEOUT_MS,
);

test(
  'rehome trace follows a call through the death of its pod',
  async () => {
    const [call] = await fleet.hold(1, fleet.pod(0));
    if (!call) throw new Error('no call');
    await call.pod.kill();
    await fleet.allRehomed([call]);
    await hangUp(call, 'callee');
    const { stderr, stdout } = await trace('--call-id', call.caller.identity.callId);
    expect(stderr).toContain(`${call.pod.url}: connect ECONNREFUSED`);
    expect(stdout).toContain(`~~~ ${call.pod.name} had the call, and is gone`);
    expect(stdout).toMatch(
      /\nThe callee hung up after [\d.]+ s\. Pod edge-\d took it over from edge-\d: .+\n$/,
    );
  },
  TIMEOUT_MS,
);
