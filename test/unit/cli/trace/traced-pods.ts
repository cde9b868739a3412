import { runTrace } from '../../../../src/cli/trace/command.ts';
import { AdminServer, type AdminSource } from '../../../../src/proxy/admin/admin-server.ts';
import { reportDialogs } from '../../../../src/proxy/admin/call-reports.ts';
import { reportEndedCalls } from '../../../../src/proxy/admin/ended-call-reports.ts';
import type { Pod } from '../../../../src/proxy/pod.ts';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import type { Ladder } from '../../../../src/schema/reports/ladder.ts';
import { freePort } from '../../../integration/mesh/mesh-cluster.ts';
import { proxyConfig } from '../../proxy/fakes.ts';
import { CALLER } from '../../proxy/test-pod.ts';
import { TwoPhones } from '../../proxy/two-phones.ts';
import { TestCluster, type Ran } from '../cluster.ts';

/** Two phones whose messages pass the sockets of the pod. */
export class TracedPhones extends TwoPhones {
  constructor(settings: Record<string, unknown> = {}) {
    super(proxyConfig(settings));
    void this.pod.wire.start(this.pod.dispatcher.receive);
    this.clock.advance(1_000);
  }

  override receive(text: string, flow: Flow = CALLER): void {
    this.arrive(text, flow);
  }

  trace(...argv: string[]): Promise<Ran> {
    return trace([this.pod], argv);
  }

  async ladders(...argv: string[]): Promise<Ladder[]> {
    return JSON.parse((await this.trace(...argv, '-o', 'json')).stdout) as Ladder[];
  }

  /** The last line of the only ladder. */
  async lastLine(...argv: string[]): Promise<string | undefined> {
    return (await this.trace(...argv)).stdout.trimEnd().split('\n').at(-1);
  }
}

/** Runs `rehome trace` against the HTTP servers of these pods. Each may get the token `read` or `admin`. */
export async function trace(
  pods: readonly Pod[],
  argv: readonly string[],
  cluster = new TestCluster(),
  tokens: readonly string[] = [],
): Promise<Ran> {
  const servers: AdminServer[] = [];
  const urls: string[] = [];
  try {
    for (const pod of pods) {
      const { mesh, recentCdrs, runtime, traces } = pod;
      const source = {
        traces,
        details: () => ({ pod: mesh.pod, members: [], shards: [] }),
        dialogs: (filter) => reportDialogs(pod, filter, runtime.wallMs()),
        endedCalls: (query) => reportEndedCalls(mesh.pod, recentCdrs, query),
        limitReached: () => undefined,
      } as unknown as AdminSource;
      const server = new AdminServer(source, runtime.log);
      server.access = { token: 'read', adminToken: 'admin' };
      const port = await freePort('127.0.0.1');
      await server.start({ address: '127.0.0.1', port });
      const token = tokens[servers.push(server) - 1] ?? 'admin';
      urls.push('--url', `127.0.0.1:${String(port)}?token=${token}`);
    }
    return await cluster.run('trace', runTrace, [...urls, ...argv]);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}

/** A session description with one audio stream. */
export function sdp(address: string, ...attributes: string[]): string {
  const lines = [
    'v=0',
    `o=- 1 1 IN IP4 ${address}`,
    's=-',
    `c=IN IP4 ${address}`,
    't=0 0',
    'm=audio 4000 RTP/AVP 8',
  ];
  return [...lines, ...attributes.map((attribute) => `a=${attribute}`), ''].join('\r\n');
}
