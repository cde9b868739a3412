import { withTables } from '../../../../../src/proxy/routing/numbers/numbered-routing.ts';
import type { NumberTable } from '../../../../../src/numbers/number-table.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { sampleRecord } from '../../../dialog/sample-record.ts';
import { proxyConfig } from '../../fakes.ts';
import { ONE } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';
import { CARRIER, HOOK, TransferringPod } from '../../b2bua/transfers/transferring-pod.ts';

export const FIRST = '10.0.0.9';

/** The blocks of a listener, and how its calls reach a carrier. */
export interface DialPlan {
  blocked: string[];
  /** Without it, all other numbers are allowed. */
  allowed?: string[];
  /** Whether a last route rejects the rest. */
  hasCatchAll?: boolean;
  sender?: object;
  receiver?: object;
  /** The rules for the Request-URI. */
  ofRoute?: object;
  ofTarget?: object;
  table?: NumberTable;
}

/** What the carrier is asked to dial; undefined if it gets no call. */
type Way = (plan: DialPlan, user: string) => string | undefined;

function routesOf(
  { allowed, blocked, hasCatchAll, ofRoute }: DialPlan,
  from: string,
  route: object,
): object[] {
  const match = allowed && { requestUris: allowed };
  return [
    ...(blocked.length > 0
      ? [{ from, match: { requestUris: blocked }, reject: { status: 403, reason: 'Barred' } }]
      : []),
    { from, match, via: 'trunk', rewrite: ofRoute && { requestUri: ofRoute }, ...route },
    ...(hasCatchAll ? [{ from, reject: { status: 603 } }] : []),
  ];
}

function carrierOf({ ofTarget, receiver }: DialPlan): object {
  return {
    name: 'carrier',
    addresses: [CARRIER],
    dialing: receiver,
    rewrite: ofTarget && { requestUri: ofTarget },
  };
}

export function configOf(plan: DialPlan, route: object = { to: 'carrier' }) {
  const config = proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', sources: ['any'], dialing: plan.sender },
      { name: 'trunk', bind: '10.0.0.1' },
    ],
    targets: [{ name: 'first', addresses: [FIRST], redirects: { to: ['carrier'] } }, carrierOf(plan)],
    routes: routesOf(plan, 'public', route),
  });
  return { ...config, routes: withTables(config.routes, () => plan.table) };
}

export function inviteTo(user: string, to = 'c'): string {
  return requestText('INVITE', user.startsWith('tel:') ? user : `sip:${user}@b`).replace(
    'sip:c@d',
    `sip:${to}@d`,
  );
}

/** A pod that has got this INVITE. Its hook gives this answer. */
export function called(config, invite: string, answer: object = {}): TestPod {
  const post = (_hook, _json, use) => void use(JSON.stringify(answer));
  const pod = new TestPod(config, undefined, undefined, {
    hookClient: { post: (...all) => post(...all) ?? (() => undefined) },
  });
  pod.receive(invite);
  return pod;
}

/** The first target responds. */
export function responding(pod: TestPod, status: number, user?: string, method = 'INVITE'): TestPod {
  const headers = user === undefined ? [] : [[H.Contact, `<sip:${user}@${CARRIER}>`]];
  for (const invite of pod.sentTo(FIRST, method))
    pod.receive(buildResponse(invite, status, { headers, toTag: 'x' }), {
      ...CALLER,
      listener: 'trunk',
      address: FIRST,
    });
  return pod;
}

export function atCarrier(pod: TestPod): string | undefined {
  return pod.sentTo(CARRIER, 'INVITE')[0]?.target.user;
}

function copying(plan: DialPlan): DialPlan {
  return { ...plan, ofTarget: { ...plan.ofTarget, copyFrom: 'To' } };
}

const OVERFLOWING = { to: 'first', overflow: ['carrier'] };

/** Each way in which a number gets to a carrier. Where it is not the dialled one, the caller has dialled 700. */
export const WAYS: Record<string, Way> = {
  route: (plan, user) => atCarrier(called(configOf(plan), inviteTo(user))),
  table: (plan, user) => atCarrier(called(configOf(plan, { numbers: { file: 'n' } }), inviteTo(user))),
  overflow: (plan, user) => atCarrier(responding(called(configOf(plan, OVERFLOWING), inviteTo(user)), 503)),
  'resumed search': (plan, user) => {
    const pod = new TestPod(configOf(plan, { ...OVERFLOWING, timeouts: { ringing: '5s' } }));
    pod.pod.challenges.resume(message(inviteTo(user)), [{ target: 'carrier', address: CARRIER, port: 5060 }]);
    pod.pod.dispatcher.resumeInvite(inviteTo(user), CALLER, sampleRecord());
    return atCarrier(pod);
  },
  copyFrom: (plan, user) => atCarrier(called(configOf(copying(plan)), inviteTo('700', user))),
  'target of a hook': (plan, user) =>
    atCarrier(
      called(configOf(copying(plan), { to: 'first', hook: HOOK }), inviteTo('700', user), {
        targets: ['carrier'],
      }),
    ),
  'user of a hook': (plan, user) =>
    atCarrier(
      called(configOf(plan, { to: 'carrier', hook: HOOK }), inviteTo('700'), {
        rewrite: { requestUri: { user } },
      }),
    ),
  redirect: (plan, user) =>
    atCarrier(responding(called(configOf(plan, { to: 'first' }), inviteTo('700')), 302, user)),
  'redirect server': (plan, user) => {
    const route = { to: 'first', ask: { target: 'first', targets: ['carrier'] } };
    return atCarrier(responding(called(configOf(plan, route), inviteTo('700')), 302, user));
  },
  transfer: (plan, user) => {
    const routes = routesOf(plan, 'trunk', { to: 'carrier', via: 'untrusted' });
    const pod = new TransferringPod({ agents: { dialing: plan.sender }, carrier: carrierOf(plan), routes });
    pod.talk();
    pod.refer(user, {}, ONE);
    return atCarrier(pod);
  },
};
