import type { Flow } from '../../../src/proxy/transport/flow.ts';
import { SHARD } from './fakes.ts';
import { CONTACT, PHONE, REGISTRAR, type PhonePod } from './routing/location/phone-pod.ts';
import { ALICE, CALLER, message, requestText } from './test-pod.ts';

type Settings = Record<string, unknown>;

/** A change of a setting, and what shows whether a pod has it. */
export interface LiveCase {
  /** The path of the setting. It stands for all settings below it. */
  readonly setting: string;
  /** What the config has before and after the change. */
  readonly given?: Settings;
  readonly change: Settings;
  readonly observe: (pod: PhonePod) => unknown;
}

const URI = 'sip:100@203.0.113.1';
const ROUTE = { from: 'public', match: { methods: ['REGISTER', 'INVITE'] }, to: 'pbx', via: 'trunk' };

/** What all cases start with. */
export const COMMON: Settings = { routes: [ROUTE] };

function listener(settings: Settings): Settings {
  const outer = { name: 'public', bind: '203.0.113.1', sources: ['any'], ...settings };
  return { listeners: [outer, { name: 'trunk', bind: '10.0.0.1' }] };
}

function invite(pod: PhonePod, headers = '', flow: Flow = CALLER): void {
  const id = String(++pod.lastBranch);
  pod.receive(
    requestText('INVITE', URI, { branch: id }).replace('Call-ID: x\r\n', `Call-ID: ${id}\r\n${headers}`),
    flow,
  );
}

/** The start lines that the pod sends for so many new calls. */
function calling(count: number, headers = ''): LiveCase['observe'] {
  return (pod) => {
    for (let left = count; left > 0; left--) invite(pod, headers);
    return pod.lines;
  };
}

function relayedHeader(name: string, headers = ''): LiveCase['observe'] {
  return (pod) => {
    invite(pod, headers);
    return new RegExp(`^${name}: .*`, 'm').exec(pod.lastTo(REGISTRAR, 'INVITE').text)?.[0];
  };
}

function relayedRegister(pod: PhonePod): string {
  pod.register();
  return pod.lastTo(REGISTRAR, 'REGISTER').text;
}

/** What the caller of a silent call gets in ten minutes. */
function silentCall(pod: PhonePod): string[] {
  pod.clock.advance(1_000);
  pod.addCall({ answeredMs: pod.runtime.wallMs() });
  pod.clock.advance(600_000);
  return pod.sentTo(ALICE).map(({ method }) => method);
}

function listenerCases(): LiveCase[] {
  const asserted = 'P-Asserted-Identity: <sip:1@a>\r\n';
  return [
    { setting: 'listeners.sources', change: listener({ sources: ['192.0.2.2'] }), observe: calling(1) },
    {
      setting: 'listeners.contact',
      change: listener({ contact: '203.0.113.9:5060' }),
      observe: (pod) => {
        invite(pod);
        pod.answer(pod.sentTo('10.0.0.9', 'INVITE')[0], 200);
        return pod.sentTo('192.0.2.1', 'SIP/2.0 200')[0].contact.uri.includes('203.0.113.9');
      },
    },
    {
      setting: 'listeners.contactTransports',
      given: listener({ contact: '203.0.113.9:5060' }),
      change: listener({ contact: '203.0.113.9:5060', contactTransports: ['TCP'] }),
      observe: (pod) => pod.pod.listeners.contactOf('public', 'UDP'),
    },
    {
      setting: 'listeners.trusted',
      change: listener({ trusted: false }),
      observe: relayedHeader('P-Asserted-Identity', asserted),
    },
    {
      setting: 'listeners.dialing',
      change: listener({ dialing: { country: 'DE' } }),
      observe: (pod) => {
        invite(pod, 'P-Asserted-Identity: <sip:030123456@a>\r\n');
        return [...pod.pod.calls.values()].map(({ record }) => record.numbers);
      },
    },
    {
      setting: 'listeners.formerNames',
      change: listener({ formerNames: ['old'] }),
      observe: ({ pod }) => pod.listeners.nameOf('old'),
    },
    {
      setting: 'listeners.endpoints',
      given: { routes: [] },
      change: listener({ endpoints: { reach: 'Source', media: 'SRTP', mediaInterface: 'outer' } }),
      observe: ({ pod: { listeners } }) => [
        listeners.reachOf('public'),
        listeners.mediaOf('public'),
        listeners.mediaInterfaceOf('public'),
      ],
    },
    {
      setting: 'topologyHiding.untrustedHeaders',
      given: listener({ trusted: false }),
      change: { topologyHiding: { untrustedHeaders: ['X-*'] } },
      observe: relayedHeader('P-Asserted-Identity', asserted),
    },
    {
      setting: 'topologyHiding.callId',
      change: { topologyHiding: { callId: 'mask' } },
      observe: relayedHeader('Call-ID'),
    },
  ];
}

function limitCases(): LiveCase[] {
  const limit = (name: string, value: number, observe: LiveCase['observe']): LiveCase => ({
    setting: `limits.${name}`,
    change: { limits: { [name]: value } },
    observe,
  });
  const large = `X-Large: ${'x'.repeat(15_000)}\r\n`;
  return [
    limit('maxDialogs', 1, calling(2)),
    limit('callBytes', 1_000_000, (pod) => {
      for (let left = 1_000; left > 0; left--) pod.addCall();
      return calling(1)(pod);
    }),
    limit('transactions', 100, calling(60)),
    limit('transactionBytes', 1_000_000, calling(60, large)),
    limit('messageBytes', 1_000, calling(1, large)),
    limit('callsPerSource', 1, calling(2)),
    limit('callsPerSecondPerSource', 1, calling(2)),
    limit('heldMessages', 7, ({ pod }) => [pod.held.limit, pod.forwarded.limit]),
    limit('registrations', 1, (pod) => {
      pod.registered();
      pod.register({ ...PHONE, port: 40_001 }, { account: 'bob@example.com', callId: 'y' });
      return pod.finalStatuses;
    }),
    { setting: 'bans.requestsPerSecond', change: { bans: { requestsPerSecond: 1 } }, observe: calling(10) },
    {
      setting: 'bans.userAgents',
      change: { bans: { userAgents: ['Probe'] } },
      observe: calling(1, 'User-Agent: probe\r\n'),
    },
    {
      setting: 'bans.duration',
      change: { bans: { duration: '1s' } },
      observe: (pod) => {
        invite(pod, 'User-Agent: sipvicious\r\n');
        pod.clock.advance(2_000);
        return calling(1)(pod);
      },
    },
  ];
}

/** Without its function, which is another one in each pod. */
const policyOf = ({ rehoming }) => ({ ...rehoming.policy, methodOf: undefined });

function timerCases(): LiveCase[] {
  const timers: LiveCase['observe'] = ({ pod }) => [pod.transactions.timers, policyOf(pod)];
  return [
    {
      setting: 'sip.t1',
      change: { sip: { t1: '100ms' } },
      observe: (pod) => {
        invite(pod);
        pod.clock.advance(1_000);
        return [pod.lines, timers(pod)];
      },
    },
    { setting: 'sip.t2', change: { sip: { t2: '2s' } }, observe: timers },
    { setting: 'sip.t4', change: { sip: { t4: '2s' } }, observe: timers },
    { setting: 'calls.maxDuration', change: { calls: { maxDuration: '1m' } }, observe: silentCall },
    { setting: 'calls.checkLongCalls', change: { calls: { checkLongCalls: false } }, observe: silentCall },
    {
      setting: 'calls.keepAlive',
      change: { calls: { keepAlive: { every: '10s', misses: 2 } } },
      observe: silentCall,
    },
    {
      setting: 'rehoming',
      change: { rehoming: { method: 'Update', legsPerSecond: 7, perPeer: { maxInFlight: 3 } } },
      observe: ({ pod }) => [policyOf(pod)],
    },
    {
      setting: 'drain',
      change: { drain: { deletionWait: '1s', relayWait: '1s' } },
      observe: async (pod) => {
        let isDrained = false;
        pod.addCall();
        void pod.pod
          .newDrain(() => [])
          .run()
          .then(() => (isDrained = true));
        let seconds = 0;
        for (; seconds < 100 && !isDrained; seconds++) {
          pod.clock.advance(1_000);
          await new Promise((resolve) => setImmediate(resolve));
        }
        return seconds;
      },
    },
  ];
}

function registrationCases(): LiveCase[] {
  const registration = (name: string, value: string, observe: LiveCase['observe']): LiveCase => ({
    setting: `registrations.${name}`,
    change: { registrations: { [name]: value } },
    observe,
  });
  return [
    registration('header', 'Contact', relayedRegister),
    registration('address', 'edge.example:5060', relayedRegister),
    registration('expires', '30s', relayedRegister),
    {
      setting: 'registrations.registrarExpires',
      given: { registrations: { expires: '30s' } },
      change: { registrations: { expires: '30s', registrarExpires: '2h' } },
      observe: relayedRegister,
    },
    registration('keepAlive', '5s', (pod) => {
      pod.registered();
      pod.clock.advance(30_000);
      return pod.sentTo(PHONE.address, `OPTIONS ${CONTACT}`).length;
    }),
  ];
}

/** When the answer to a call is relayed while no standby confirms its copy. */
function answerDelay(pod: PhonePod): number {
  pod.mesh.setStandbys(1);
  invite(pod);
  pod.clock.advance(200);
  pod.answer(pod.lastTo(REGISTRAR, 'INVITE'), 200);
  let ms = 0;
  for (; pod.finalStatuses.length === 0 && ms < 1_000; ms += 10) pod.clock.advance(10);
  return ms;
}

function otherCases(): LiveCase[] {
  const acknowledged = { replication: { durability: 'acknowledged' } };
  return [
    {
      setting: 'dnsNames',
      given: { routes: [{ from: 'public', to: 'pbx', via: 'trunk' }] },
      change: { dnsNames: ['sip.example'] },
      observe: (pod) => {
        pod.receive(requestText('INVITE', 'sip:100@sip.example'));
        return pod.lines;
      },
    },
    { setting: 'routes', change: { routes: [] }, observe: calling(1) },
    {
      setting: 'targets',
      change: { targets: [{ name: 'pbx', addresses: ['10.0.0.8'] }] },
      observe: (pod) => {
        invite(pod);
        return pod.sent.map(({ flow, text }) => [flow.address, message(text).method]);
      },
    },
    { setting: 'shardGroups', change: { shardGroups: { [SHARD]: 'gold' } }, observe: calling(1) },
    { setting: 'replication.durability', change: acknowledged, observe: answerDelay },
    {
      setting: 'replication.protectTimeout',
      given: acknowledged,
      change: { replication: { durability: 'acknowledged', protectTimeout: '100ms' } },
      observe: answerDelay,
    },
    {
      setting: 'replication.factor',
      change: { replication: { factor: 1 } },
      observe: (pod) => {
        pod.registered();
        return pod.pod.registrations.bytes;
      },
    },
  ];
}

/** The settings that show in a pod without sockets. */
export const LIVE_CASES: readonly LiveCase[] = [
  listenerCases,
  limitCases,
  timerCases,
  registrationCases,
  otherCases,
].flatMap((cases) => cases());
