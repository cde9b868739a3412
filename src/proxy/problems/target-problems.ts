import { groupBy } from '../../common/group-by.ts';
import type { TargetReport } from '../../schema/reports/pod-report.ts';
import type { MediaRelays } from '../media/relays.ts';
import type { TargetChooser } from '../routes/target-chooser.ts';
import type { TargetRegistrations } from '../routes/target-registrations.ts';
import type { Targets } from '../routes/targets.ts';
import type { TargetTls } from '../transport/target-tls.ts';
import type { Finding } from './problem-list.ts';

export interface TargetProblemParts {
  readonly chooser: Pick<TargetChooser, 'failing'>;
  readonly relays: Pick<MediaRelays, 'unavailable'>;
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
    ...targetTls.failures.reports.map(({ address, target, why }): Finding => ({
      kind: 'TlsFailing',
      subject: `${target} ${address}`,
      what: `TLS to ${address} of target ${target} fails: ${why}`,
    })),
    ...relays.unavailable.map((relay): Finding => ({
      kind: 'RelayDown',
      subject: relay,
      what: `media relay ${relay} does not answer`,
    })),
    ...chooser.failing.map(({ kind, name, why }): Finding => ({
      kind: 'ServiceFailing',
      subject: name,
      what: `${kind === 'hook' ? 'hook' : 'redirect server'} ${name} fails: ${why}`,
    })),
  ];
}

/** A server that drains is meant to go down. */
function serverProblems([target, servers]: [string, TargetReport[]]): Finding[] {
  const isDown = ({ health, state }: TargetReport): boolean => health === 'down' || state === 'lost';
  const whyOf = ({ why }: TargetReport): string => why || 'no answer';
  const [first] = servers;
  if (first && servers.every(isDown))
    return [{ kind: 'TargetDown', subject: target, what: `target ${target} is down: ${whyOf(first)}` }];
  return servers
    .filter((server) => isDown(server) && server.drains === undefined)
    .map((server) => ({
      kind: 'ServerDown',
      subject: `${target} ${server.address}`,
      what: `server ${server.address} of target ${target} is down: ${whyOf(server)}`,
    }));
}
