import { AdminServer } from '../../../src/proxy/admin/admin-server.ts';
import { reportCandidates, reportDialogs } from '../../../src/proxy/admin/call-reports.ts';
import { freePort } from '../../integration/mesh/mesh-cluster.ts';
import { CallWorld } from '../../sim/calls/call-world.ts';
import { TestCluster, type Ran } from './cluster.ts';

/** Three simulated pods with real HTTP servers. Their time passes while a command pauses. */
export class ServedWorld extends CallWorld {
  readonly addresses: Record<string, string> = {};
  readonly #servers = new Map<string, AdminServer>();

  async serve(): Promise<this> {
    await this.run(4_000);
    for (const name of this.pods) {
      const { loop, pod } = this.proxy(name);
      const members = this.pods.filter((each) => each !== name).map((each) => ({ pod: each, role: 'proxy' }));
      const source = {
        details: () => ({ pod: name, members, shards: [], httpAddresses: this.addresses }),
        dialogs: (filter) => reportDialogs(pod, filter, pod.runtime.wallMs()),
        candidates: (filter) => reportCandidates(pod, filter, pod.runtime.wallMs()),
        hangUps: { request: (keys, client) => loop.timer(() => pod.hangUps.request(keys, client)) },
        traces: pod.traces,
        endedCalls: () => ({ pod: name, total: 0, cdrs: [] }),
        limitReached: () => undefined,
      };
      const server = new AdminServer(source, pod.runtime.log);
      server.access = { token: 'read', adminToken: 'admin' };
      const port = await freePort('127.0.0.1');
      await server.start({ address: '127.0.0.1', port });
      this.#servers.set(name, server);
      this.addresses[name] = `127.0.0.1:${port}`;
    }
    return this;
  }

  command(name, run, argv: string[], more = {}): Promise<Ran> {
    const pause = (ms: number): Promise<void> => this.run(ms);
    return new TestCluster().run(name, (line, context) => run(line, { ...context, pause, ...more }), argv);
  }

  async kill(pod: string): Promise<void> {
    this.world.node(pod).crash();
    await this.#servers.get(pod)?.stop();
    this.#servers.delete(pod);
  }

  async stop(): Promise<void> {
    for (const server of this.#servers.values()) await server.stop();
  }
}
