import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { openTls } from '../../workbench/phones/phone-socket.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { ENDS, Fleet, hangUp, holdAndResume, rehomeFaults, type HeldCall } from './fleet.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 10;

describe('calls between trunks that speak only TLS, after a SIGKILL of their pod', () => {
  let authority: TestAuthority;
  let fleet: Fleet;
  let calls: HeldCall[];

  beforeAll(async () => {
    authority = new TestAuthority();
    const network = await testNetwork();
    const addresses = Array.from({ length: 60 }, (_, host) => `IP:127.0.${String(network)}.${String(host)}`);
    const directory = authority.issue('all', addresses.join());
    const openSocket = openTls({ ...pemIn(directory), ca: authority.certificate });
    const tls = { directories: [directory] };
    fleet = await Fleet.start({
      network,
      caller: { openSocket },
      callee: { openSocket },
      configure: (config) => {
        const listeners = config['listeners'] as object[];
        const [callees] = config['targets'] as [{ addresses: string[] }];
        config['listeners'] = listeners.map((each) => ({ ...each, transports: ['TLS'], tls }));
        const trunk = callees.addresses.map((each) => `${each};transport=tls`);
        // The caller is a trunk, too: the pods connect to it with the same authority.
        config['targets'] = [
          { ...callees, addresses: trunk, tls: { caDirectory: authority.directory } },
          {
            name: 'callers',
            addresses: [`127.0.${String(network)}.1:5060;transport=tls`],
            tls: { caDirectory: authority.directory },
          },
        ];
      },
    });
    calls = await fleet.hold(CALLS, fleet.pod(0));
    fleet.pod(0).signal('SIGKILL');
    await fleet.allRehomed(calls);
  }, TIMEOUT_MS);

  afterAll(async () => {
    await fleet.stop();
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
