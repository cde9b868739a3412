import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { openTls } from '../../workbench/phones/phone-socket.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { ENDS, Fleet, hangUp, holdAndResume, rehomeFaults, type HeldCall } from './fleet.ts';
import { testNetwork } from './network.ts';
import { startEdge, type TlsEdge } from './tls-edge.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 10;

describe('calls between trunks with mutual TLS and further servers in the route, after a SIGKILL of their pod', () => {
  let authority: TestAuthority;
  let fleet: Fleet;
  let calls: HeldCall[];
  let edges: [ofCallers: TlsEdge, ofCallees: TlsEdge];

  beforeAll(async () => {
    authority = new TestAuthority();
    const network = await testNetwork();
    const addresses = Array.from({ length: 60 }, (_, host) => `IP:127.0.${String(network)}.${String(host)}`);
    const directory = authority.issue('all', [...addresses, 'DNS:trunk.example'].join());
    const openSocket = openTls({ ...pemIn(directory), ca: authority.certificate });
    const tls = { directories: [directory] };
    const edgeFiles = { ...pemIn(authority.issue('edge', 'DNS:trunk.example')), ca: authority.certificate };
    const edgeOf = (host: number): Promise<TlsEdge> =>
      startEdge(at(network, 250 + host, 5061), at(network, host, 5060), edgeFiles);
    edges = [await edgeOf(1), await edgeOf(2)];
    const tlsAs = (account: string): object => ({
      caDirectory: authority.directory,
      directory: authority.issue(account, `DNS:${account}`),
      serverName: 'trunk.example',
    });
    const [asCallee, asCaller] = [tlsAs('callee.example'), tlsAs('caller.example')];
    fleet = await Fleet.start({
      network,
      caller: { openSocket, recordRoutes: [edges[0].recordRoute] },
      callee: { openSocket, recordRoutes: [edges[1].recordRoute] },
      configure: (config) => {
        const listeners = config['listeners'] as object[];
        const [callees] = config['targets'] as [{ addresses: string[] }];
        config['listeners'] = listeners.map((each) => ({ ...each, transports: ['TLS'], tls }));
        const trunk = callees.addresses.map((each) => `${each};transport=tls`);
        // The caller is a trunk, too, which the pods know by its source.
        config['targets'] = [
          { ...callees, addresses: trunk, tls: asCaller },
          {
            name: 'callers',
            addresses: [`127.0.${String(network)}.1:5060;transport=tls`],
            tls: asCallee,
          },
        ];
      },
    });
    calls = await fleet.hold(CALLS, fleet.pod(0));
    // An edge leads only inwards.
    for (const { caller } of calls) caller.dialog.routeSet = [];
    fleet.pod(0).signal('SIGKILL');
    await fleet.allRehomed(calls);
  }, TIMEOUT_MS);

  afterAll(async () => {
    await fleet.stop();
    for (const edge of edges) edge.close();
    authority.remove();
  });

  test('continue over new connections of another pod', () => {
    expect(calls.flatMap((call) => ENDS.flatMap((end) => rehomeFaults(fleet, call, end)))).toEqual([]);
    const contacts = calls.flatMap((call) => ENDS.map((end) => call[end].dialog.remoteTarget));
    expect(contacts.filter((contact) => !contact.includes(';transport=tls'))).toEqual([]);
    expect(calls.map((call) => hostPort(fleet.pod(0).place.public) === call.caller.farContact)).not.toContain(
      true,
    );
  });

  test('show each trunk the certificate of its target', () => {
    const shown = edges.map(({ clients }) => [...new Set(clients)]);
    expect(shown).toEqual([['DNS:callee.example'], ['DNS:caller.example']]);
  });

  test.each(ENDS)(
    'can be held, resumed and ended by the %s',
    async (end) => {
      const call = calls.pop();
      if (call === undefined) throw new Error('no call is left');
      await holdAndResume(call, end);
      await hangUp(call, end);
      expect([call.caller.state, call.callee.state]).toEqual(['ended', 'ended']);
      expect(ENDS.flatMap((each) => call[each].ledger.errors)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
