import { groupBy } from '../../../common/group-by.ts';
import type { RelayReport, TargetReport, TlsFailure } from '../../../schema/reports/pod-report.ts';
import type { MediaRelays } from '../../media/relays.ts';
import type { TargetChooser } from '../../routing/routes/target-chooser.ts';
import type { TargetRegistrations } from '../../routing/trunk-registration/target-registrations.ts';
import type { Targets } from '../../routing/targets/targets.ts';
import type { TargetTls } from '../../transport/target-tls.ts';
import type { Finding } from './problem-list.ts';

/** The TLS failures that no setting of the target can repair. */
const CERTIFICATE_DATES: ReadonlySet<string | undefined> = new Set([
  'CERT_HAS_EXPIRED',
  'CERT_NOT_YET_VALID',
]);
const RENEW =
  "Have the operator of that server renew its certificate. If its dates are right, correct the clock of the pod's machine.";

const UNPROVEN = {
  cost: 'It is down, or it ignores OPTIONS. Calls still try it.',
  action:
    'Check its addresses, and the firewall. If it ignores OPTIONS, place a call through it, or remove its probe.',
};

export interface TargetProblemParts {
  readonly chooser: Pick<TargetChooser, 'failing'>;
  readonly relays: Pick<MediaRelays, 'reports' | 'unavailable'>;
  readonly targetRegistrations: Pick<TargetRegistrations, 'reports'>;
  readonly targets: Pick<Targets, 'reports'>;
  readonly targetTls: Pick<TargetTls, 'failures'>;
}

/** What fails between this pod and its targets, relays, hooks and redirect servers. */
export function targetProblems(parts: TargetProblemParts): Finding[] {
  const { chooser, relays, targetRegistrations, targets, targetTls } = parts;
  const reachable = targets.reports.filter(({ unreachable }) => !unreachable);
  return [
    ...[...groupBy(reachable, ({ target }) => target)].flatMap(serverProblems),
    ...targetRegistrations.reports
      .filter(({ registered }) => !registered)
      .map(({ target, why }): Finding => ({
        kind: 'TargetUnregistered',
        subject: target,
        what: `not registered at target ${target}: ${why}`,
      })),
    ...tlsProblems(targetTls.failures.reports, reachable),
    ...relays.unavailable.map((relay): Finding => ({
      kind: 'RelayDown',
      subject: relay,
      what: `media relay ${relay} does not answer`,
      severity: sparesOf(relay, relays.reports) >= 2 ? 'warning' : 'critical',
    })),
    ...chooser.failing.map(({ kind, name, why }): Finding => ({
      kind: 'ServiceFailing',
      subject: name,
      what: `${kind === 'hook' ? 'hook' : 'redirect server'} ${name} fails: ${why}`,
    })),
  ];
}

function tlsProblems(failures: readonly TlsFailure[], servers: readonly TargetReport[]): Finding[] {
  const working = servers.filter(
    ({ health, names, state, target }) =>
      state === 'up' &&
      health !== 'down' &&
      !failures.some((each) => each.target === target && names.includes(each.address)),
  );
  return failures.map(({ address, code, target, why }) => ({
    kind: 'TlsFailing',
    subject: `${target} ${address}`,
    what: `TLS to ${address} of target ${target} fails: ${why}`,
    severity: working.some((server) => server.target === target) ? 'warning' : 'critical',
    ...(CERTIFICATE_DATES.has(code) && { advice: { action: RENEW } }),
  }));
}

/** How many relays still answer in the target of this relay. If it is in several targets, the lowest number counts. */
function sparesOf(relay: string, relays: readonly RelayReport[]): number {
  const targets = relays.filter(({ address }) => address === relay).map(({ target }) => target);
  return Math.min(...targets.map((name) => relays.filter(({ target, up }) => up && target === name).length));
}

/** The problems of one target's servers. A single server that drains is no problem, since it is meant to go down. */
function serverProblems([target, servers]: [string, TargetReport[]]): Finding[] {
  const isDown = ({ health, state }: TargetReport): boolean => health === 'down' || state === 'lost';
  const whyOf = ({ why }: TargetReport): string => why || 'no answer';
  const [first] = servers;
  if (servers.every(({ silence }) => silence === 'unproven'))
    return [
      {
        kind: 'TargetDown',
        subject: target,
        what: `target ${target} has never answered a probe or a call`,
        severity: 'warning',
        advice: UNPROVEN,
      },
    ];
  if (first && servers.every(isDown))
    return [{ kind: 'TargetDown', subject: target, what: `target ${target} is down: ${whyOf(first)}` }];
  return servers
    .filter((server) => isDown(server) && server.drains === undefined && server.silence === undefined)
    .map((server) => ({
      kind: 'ServerDown',
      subject: `${target} ${server.address}`,
      what: `server ${server.address} of target ${target} is down: ${whyOf(server)}`,
    }));
}
