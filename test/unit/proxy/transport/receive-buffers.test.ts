import { expect, it, jest } from '@jest/globals';
import { existsSync, readFileSync } from 'node:fs';
import { ProxyMetrics } from '../../../../src/proxy/base/metrics.ts';
import { reportReceiveBuffers } from '../../../../src/proxy/transport/receive-buffers.ts';
import { UdpSocket } from '../../../../src/proxy/transport/udp-socket.ts';

const SYSCTL = '/proc/sys/net/core/rmem_max';

it('the granted receive buffer is in the unit of the sysctl that caps it', async () => {
  const socket = new UdpSocket(4, { message: () => undefined, error: () => undefined });
  await socket.bind('127.0.0.1', 0);
  const { grantedBytes, wantedBytes } = socket.receiveBuffer;
  await socket.close();
  expect(grantedBytes).toBe(
    Math.min(wantedBytes, existsSync(SYSCTL) ? Number(readFileSync(SYSCTL, 'utf8')) : Infinity),
  );
});

it.each([
  [212_992, 1],
  [4_194_304, 0],
])('receive buffers of %d bytes are exported, with %d warnings', async (grantedBytes, warnings) => {
  const [warn, metrics] = [jest.fn(), new ProxyMetrics()];
  const mesh = { wantedBytes: 1_048_576, grantedBytes };
  const sip = { wantedBytes: 4_194_304, grantedBytes };
  reportReceiveBuffers({ log: { warn }, metrics }, { mesh, sip, unbound: undefined });
  const warning = [expect.stringContaining('net.core.rmem_max'), { code: 'RECEIVE_BUFFER_CAPPED', ...sip }];
  expect(warn.mock.calls).toEqual(new Array(warnings).fill(warning));
  expect(await metrics.registry.metrics()).toContain(
    `rehome_udp_receive_buffer_bytes{socket="mesh"} ${String(grantedBytes)}`,
  );
});
