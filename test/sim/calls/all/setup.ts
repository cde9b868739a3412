import type { Habits } from '../endpoints/phone-dialog.ts';
import { routesTo, targetOf } from '../peers/peer-plan.ts';
import { ATTEMPT } from '../rules/history.ts';
import { PCMA, PCMU, strictSessions } from '../servers/strict-session.ts';
import { byName } from '../sim-dns.ts';
import { INNER_SERVICE, PHONES } from '../sip-network.ts';
import { BALANCER_SOURCE } from './access.ts';
import type { Scenario } from './scenario.ts';
import { LOGIN } from '../endpoints/login.ts';

/** The third site has the fifth pod, or the witness. */
export const SITE_OF: Readonly<Record<string, string>> = {
  A: 'fra',
  B: 'fra',
  C: 'ams',
  D: 'ams',
  E: 'par',
  W: 'par',
};
/** Each site has relays of its own at these addresses. */
export const RELAYS: readonly string[] = ['10.1.0.7', '10.1.0.8'];
/** Callees take up to 4 s, so some run into each limit. */
export const TIMEOUTS = { ringingMs: 1_500, answerMs: 3_000 };
/** The number of each phone as it writes that, and as the servers must get it. */
export const CALLING = { written: '<sip:2345678@caller.test>', sent: '<sip:+49302345678@caller.test>' };
/** The carrier in the first row of a table with priorities. It refuses all calls. */
export const CHEAP_CARRIER = '198.51.100.20:5060';
/** Where people take the calls that servers transfer. */
export const DESK = '198.51.100.50:5060';
const FIRST_ONLY_HABITS = { usesPrack: false, offersLate: false, usesTimer: false, hasNoTimer: true };

const SHARED_MEDIA = '10.0.9.100';

/** The sites with pods; [''] without sites. */
export function sitesOf({ pods, traits }: Scenario): string[] {
  return traits.has('sites') ? [...new Set(Object.values(SITE_OF).slice(0, pods))] : [''];
}

/** Three servers, or two in each site. */
export function serversOf(scenario: Scenario): { address: string; site?: string }[] {
  if (scenario.servers === 'public') return [1, 2, 3].map((host) => ({ address: `198.51.100.${host}:5060` }));
  if (!scenario.traits.has('sites')) return [1, 2, 3].map((host) => ({ address: `10.0.9.${host}:5060` }));
  return sitesOf(scenario).flatMap((site, index) =>
    [1, 2].map((host) => ({ site, address: `10.0.9.${2 * index + host}:5060` })),
  );
}

/** The settings of all pods, while the server at `drained` is out of its target. */
export function settingsOf(scenario: Scenario, drained = ''): Record<string, unknown> {
  const { peers, servers, traits } = scenario;
  const route = {
    from: 'public',
    via: servers === 'public' ? 'public' : 'trunk',
  };
  const calls = {
    ...route,
    match: { methods: ['INVITE'] },
    ...(traits.has('table') ? { numbers: { file: 'numbers.csv' } } : { to: 'pbx' }),
    ...(traits.has('hook') && {
      hook: { url: 'http://hook.test/', timeout: '500ms', onFailure: 'Default', targets: ['pbx'] },
    }),
    ...(traits.has('relays') && { media: 'relays' }),
    ...(traits.has('timeouts') && {
      timeouts: { ringing: `${TIMEOUTS.ringingMs}ms`, answer: `${TIMEOUTS.answerMs}ms` },
    }),
    ...(traits.has('dialing') && {
      rewrite: { preferredIdentity: { copyFrom: 'AssertedIdentity' }, identities: { format: 'E164' } },
    }),
    ...(traits.has('callLimit') && { callsPerSecond: 2 }),
  };
  return {
    routes: [
      ...peers
        .flatMap(routesTo)
        .map((each) => ({ ...each, ...(traits.has('relays') && { media: 'relays' }) })),
      ...routesOfServers(scenario, route.via),
      calls,
      {
        ...route,
        to: 'pbx',
        match: { methods: ['REGISTER'], requestUri: 'callee.test' },
        ...ifFirstOnly(scenario, { media: 'relays' }),
      },
    ],
    targets: [...targetsOf(scenario, drained), ...targetsOfServers(scenario), ...peers.map(targetOf)],
    ...(traits.has('keepAlive') && { calls: { keepAlive: {} } }),
    failover: { suspectAfter: `${scenario.suspectAfterMs}ms` },
    ...(traits.has('maskedCallIds') && { topologyHiding: { callId: 'mask' } }),
    ...(servers === 'routed' && { sites: { reachable: ['10.0.0.0/16'] } }),
  };
}

function ifFirstOnly({ traits }: Scenario, settings: object): object {
  return traits.has('firstOnly') ? settings : {};
}

/** Only the source of an agent's own call shows that it is from this target. */
function settingsOfAgents({ traits }: Scenario): object {
  return {
    endpoints: { offers: 'FirstOnly' },
    ...(traits.has('sourceNat') && { sources: [BALANCER_SOURCE.inner] }),
  };
}

function targetsOfServers({ traits }: Scenario): object[] {
  const desk = { name: 'desk', addresses: [DESK] };
  const carrier = {
    name: 'carrier',
    ...(traits.has('accounts')
      ? { account: LOGIN.username }
      : { addresses: [PHONES + (traits.has('tcpPhones') ? ';transport=tcp' : '')] }),
  };
  const isTrunk = traits.has('outbound') || (traits.has('firewall') && !traits.has('accounts'));
  return [...(traits.has('transfers') ? [desk] : []), ...(isTrunk ? [carrier] : [])];
}

function routesOfServers({ traits }: Scenario, from: string): object[] {
  const route = { from, via: 'public', ...(traits.has('relays') && { media: 'relays' }) };
  const toDesk = { ...route, match: { requestUri: '*@desk.test' }, to: 'desk', timeouts: { answer: '6s' } };
  const toCarrier = { ...route, match: { requestUri: '*@carrier.test' }, to: 'carrier' };
  return [...(traits.has('transfers') ? [toDesk] : []), ...(traits.has('outbound') ? [toCarrier] : [])];
}

function targetsOf(scenario: Scenario, drained: string): object[] {
  const { balance, traits } = scenario;
  const transport = traits.has('tcpServers') ? ';transport=tcp' : '';
  const pbx = {
    name: 'pbx',
    addresses: serversOf(scenario)
      .filter(({ address }) => address !== drained)
      .map(
        ({ address, site }) =>
          (traits.has('noDns') ? byName(address) : address) + transport + (site ? `;site=${site}` : ''),
      ),
    balance,
    ...(traits.has('probes') && { probe: {} }),
    ...(traits.has('dialing') && { dialing: { country: 'AT' } }),
    ...(traits.has('targetContact') && { contact: INNER_SERVICE }),
    ...((traits.has('replacement') || traits.has('serverDeath')) && {
      probe: { intervalSeconds: 1, timeoutSeconds: 1, failureThreshold: 2 },
      whenServerLost: 'HangUp',
    }),
    ...(traits.has('replacement') && { whenServerLost: 'Replace', whenServerDrains: 'Replace' }),
    ...(traits.has('transfers') && { transfers: 'Handle' }),
    ...ifFirstOnly(scenario, settingsOfAgents(scenario)),
  };
  const relays = {
    name: 'relays',
    addresses: RELAYS.map((host) => `${host}:2223`),
    mediaRelays: {},
    ...(traits.has('sites') && { scope: 'Site' }),
  };
  const cheap = { name: 'cheap', addresses: [CHEAP_CARRIER] };
  return [pbx, ...(traits.has('priorities') ? [cheap] : []), ...(traits.has('relays') ? [relays] : [])];
}

/** The habits of the phones, or of a server. */
export function habitsOf({ traits }: Scenario, address: string): Omit<Habits, 'fieldsFor'> {
  const isServer = address !== PHONES;
  return {
    sessionOf: strictSessions(
      isServer && traits.has('sameMedia') ? SHARED_MEDIA : address,
      !isServer && traits.has('transfers') ? [PCMU, PCMA] : [PCMU],
    ),
    usesTcp: traits.has(isServer ? 'tcpServers' : 'tcpPhones'),
    isLax: traits.has('lax'),
    acceptsAllOptions: traits.has('allOptions'),
    usesPrack: traits.has('prack'),
    offersLate: traits.has('lateOffers'),
    usesTimer: traits.has('timers'),
    ...(isServer && traits.has('challenges') && { screen: challengesAt(address) }),
    ...(traits.has('firstOnly') && (isServer ? FIRST_ONLY_HABITS : { requiresPrack: traits.has('prack') })),
  };
}

/** The user agents of imperfect peers are like the phones. */
export function habitsOfPeer(scenario: Scenario, address: string): Omit<Habits, 'fieldsFor'> {
  const codecs = scenario.traits.has('transfers') ? [PCMU, PCMA] : [PCMU];
  return { ...habitsOf(scenario, PHONES), sessionOf: strictSessions(address, codecs) };
}

/** A server knows only its own nonces, and trusts the pods' own calls. The first one says 503 once it has checked the password. */
function challengesAt(address: string): NonNullable<Habits['screen']> {
  return (invite) => {
    const challenge = `Digest realm="callee.test", nonce="${address}/${invite.call}"`;
    if (invite.get(ATTEMPT) !== '') return undefined;
    if (!invite.get('Authorization').startsWith(challenge))
      return { status: 401, fields: [['WWW-Authenticate', challenge]] };
    return address.endsWith('.1:5060') ? { status: 503 } : undefined;
  };
}
