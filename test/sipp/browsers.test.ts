import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { until } from '../../workbench/until.ts';
import { TestAuthority } from '../test-authority.ts';
import { Browser } from './browser.ts';
import { Fleet, hangUp, holdAndResume, type HeldCall } from './fleet.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 120_000;

let authority: TestAuthority;
let browser: Browser;
let fleet: Fleet;
let call: HeldCall;

beforeAll(async () => {
  authority = new TestAuthority();
  const network = await testNetwork();
  const addresses = Array.from({ length: 60 }, (_, host) => `IP:127.0.${String(network)}.${String(host)}`);
  const tls = { directories: [authority.issue('pods', addresses.join())] };
  browser = new Browser(authority.certificate);
  fleet = await Fleet.start({
    network,
    caller: { openSocket: browser.openSocket },
    configure: (config) => {
      const [callers, ...others] = config['listeners'] as object[];
      config['listeners'] = [{ ...callers, transports: ['WSS'], sources: ['any'], tls }, ...others];
    },
  });
  await browser.connect(fleet.pod(0).place.public);
  [call] = (await fleet.hold(1, fleet.pod(0))) as [HeldCall];
}, TIMEOUT_MS);

afterAll(async () => {
  await fleet.stop();
  authority.remove();
});

test(
  'a browser gets the requests of the phone over a WebSocket to another pod than the owner of its call',
  async () => {
    await browser.connect(fleet.pod(1).place.public);
    await holdAndResume(call, 'caller');
    await holdAndResume(call, 'callee');
    expect([...call.caller.ledger.errors, ...call.callee.ledger.errors]).toEqual([]);
  },
  TIMEOUT_MS,
);

test(
  'a browser is re-homed over its WebSocket to another pod when the owner of its call is killed',
  async () => {
    await fleet.pod(0).kill();
    await fleet.allRehomed([call]);
    await holdAndResume(call, 'callee');
    fleet.pod(0).start();
    const isReady = async (): Promise<boolean> =>
      (await Promise.all(fleet.pods.map((pod) => pod.ready()))).every(Boolean);
    await until(isReady, TIMEOUT_MS, 'all pods to be ready');
    expect([...call.caller.ledger.errors, ...call.callee.ledger.errors]).toEqual([]);
  },
  TIMEOUT_MS,
);

test(
  'the call of a browser goes on when the pod with its WebSocket is killed, once the page has connected again and sent a re-INVITE',
  async () => {
    await fleet.pod(1).kill();
    await browser.connect(fleet.pod(2).place.public);
    await holdAndResume(call, 'caller');
    await holdAndResume(call, 'callee');
    await hangUp(call, 'callee');
    expect([call.caller.state, call.callee.state]).toEqual(['ended', 'ended']);
  },
  TIMEOUT_MS,
);
