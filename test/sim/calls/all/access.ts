import { streamOf } from '../../random.ts';
import { LOGIN } from '../endpoints/login.ts';
import type { Access } from '../middleboxes.ts';
import { PHONES, SERVICE } from '../sip-network.ts';
import type { Stage } from './stage.ts';

/** What the pods see of a balancer with source NAT, in the network of the phones and in that of the servers. */
export const BALANCER_SOURCE = { outer: '203.0.8.1', inner: '10.0.8.1' };
/** So often the phones use their flow, and so soon at the latest they replace a connection, in ms. */
const KEEP_ALIVE_MS = 10_000;
const RECONNECT_MS = 2_000;

/** Puts the endpoints behind the middleboxes of the scenario, and has the phones keep a flow open. Returns a function that stops that. */
export function addMiddleboxes(stage: Stage): () => void {
  const { network, run, scenario } = stage;
  const { seed, traits } = scenario;
  const random = streamOf(seed, 'reconnections');
  let keepsFlow = !traits.has('onlyListens');
  const useFlow = (): void => {
    if (!keepsFlow) return;
    if (traits.has('accounts')) run.people.phones.register(LOGIN.username, SERVICE, 'pods.test');
    else run.people.phones.ping(SERVICE);
  };
  const keepAlive = (): void => {
    useFlow();
    network.after(KEEP_ALIVE_MS, keepAlive);
  };
  const ofPhones: Access = {
    resets: traits.has('resets') || !traits.has('balancer'),
    translatedTo: traits.has('sourceNat') ? BALANCER_SOURCE.outer : undefined,
    admitsOnlyFlows: traits.has('firewall') || traits.has('correctsContact'),
    sendsOnlyTo: traits.has('firewall') ? SERVICE : undefined,
    correctsContact: traits.has('correctsContact'),
    usesSecondConnection: traits.has('secondConnection'),
    respondsThrough: traits.has('respondsAnew') ? SERVICE : undefined,
    failsOpenRequests: traits.has('failsOpenRequests'),
    onClosed: () => network.after(RECONNECT_MS * random(), useFlow),
  };
  run.sip.addMiddleboxes(
    (endpoint) => (endpoint === PHONES ? ofPhones : accessOfServer(stage, endpoint)),
    run.sip.readyPods,
  );
  network.after(KEEP_ALIVE_MS * random(), keepAlive);
  return () => (keepsFlow = false);
}

/** The balancer of the servers translates only their private addresses. Nobody answers at its own. */
function accessOfServer({ scenario: { traits } }: Stage, endpoint: string): Access | undefined {
  if (!traits.has('balancer')) return undefined;
  // The pods carry out a REFER only if it has the source address of its server.
  const isTranslated = traits.has('sourceNat') && endpoint.startsWith('10.') && !traits.has('transfers');
  return {
    resets: traits.has('resets'),
    translatedTo: isTranslated ? BALANCER_SOURCE.inner : undefined,
    admitsOnlyFlows: Object.values(BALANCER_SOURCE).includes(endpoint.split(':')[0]),
  };
}
