import { splitHostPort } from '../../../common/host-port.ts';
import { contactFault, type ContactReport } from '../../../schema/reports/contact-report.ts';
import type { Core } from '../../calls/core.ts';
import type { Holding } from '../../routing/paths/floating-addresses.ts';
import type { Finding } from './problem-list.ts';

type Parts = Pick<Core, 'floatingAddresses' | 'lastingContacts' | 'listeners' | 'live' | 'servers'>;

/** Each `contact` that would not help after the loss of a machine. */
export function contactProblems(parts: Parts): Finding[] {
  const { reports } = parts.lastingContacts;
  const floating = parts.floatingAddresses
    .look()
    .flatMap((holding) => [...wrongHolders(holding, reports), ...missingStandbys(holding)]);
  const faulty = reports.flatMap((report): Finding[] => {
    const { address, hasWorked, listener, state, target, transport } = report;
    const fault = contactFault(report);
    const subject = target === undefined ? `listener ${listener}` : `target ${target}`;
    const what = `the contact ${address} of ${subject} ${fault ?? ''}`;
    if (fault === undefined) return [];
    return state === 'onePod'
      ? [{ kind: 'ContactOnOnePod', subject, what }]
      : [
          {
            kind: 'ContactUnreachable',
            subject,
            what: `${what} (tested over ${transport})`,
            severity: hasWorked ? 'critical' : 'warning',
          },
        ];
  });
  return [...floating, ...faulty, ...missedTargets(parts)];
}

/**
 * Finds a floating address that several machines have, or none. An address that no pod has ever had counts as floating
 * only if nothing answers there.
 */
function wrongHolders(holding: Holding, reports: readonly ContactReport[]): Finding[] {
  const { address: subject, holders, isComplete, wasHeld } = holding;
  if (holders.length > 1) {
    const what = `the machines of ${holders.join(', ')} all have the floating address ${subject}: VRRP does not pass between them`;
    return [{ kind: 'FloatingAddressShared', subject, what }];
  }
  const tests = reports.filter(({ address }) => splitHostPort(address)?.host === subject);
  const isSilent =
    tests.some(({ state }) => state === 'silent') &&
    tests.every(({ state }) => state === 'silent' || state === 'untested');
  if (holders.length === 1 || !isComplete || !(wasHeld || isSilent)) return [];
  const what = `no machine has the floating address ${subject}, which keepalived should place by VRRP`;
  return [{ kind: 'FloatingAddressMissing', subject, what }];
}

/**
 * Finds the machines on which keepalived does not run. That can be told only if the holder of the address is checked, since
 * a keepalived.conf need not check the proxy.
 */
function missingStandbys({ address: subject, checks, holders }: Holding): Finding[] {
  const [holder] = holders;
  const standbys = [...checks].filter(([pod]) => pod !== holder);
  const idle = standbys.flatMap(([pod, check]) => (check === 'none' ? pod : [])).sort();
  if (holders.length !== 1 || checks.get(holder ?? '') !== 'recent' || idle.length === 0) return [];
  const isAlone = idle.length === standbys.length;
  const what = `keepalived does not check ${idle.join(', ')}, so the floating address ${subject} cannot move ${isAlone ? 'to another machine' : 'there'}`;
  return [{ kind: 'KeepalivedMissing', subject, what, severity: isAlone ? 'critical' : 'warning' }];
}

/** The targets whose listener has a `contact`, but not for their transport. */
function missedTargets({ listeners, live, servers }: Parts): Finding[] {
  const withContact = live.current.listeners.flatMap(({ contact, name }) =>
    contact === undefined ? [] : name,
  );
  if (withContact.length === 0) return [];
  return [...servers.values()]
    .filter(({ listing }) => listing !== 'unlisted')
    .flatMap(({ paths, target }) =>
      paths
        .filter(({ calls, via }) => calls.stableContact === undefined && withContact.includes(via))
        .filter(({ address, via }) => listeners.contactOf(via, address.transport) === '')
        .map(({ address: { transport }, via }): Finding => ({
          kind: 'ContactMissesTarget',
          subject: `target ${target}`,
          what: `target ${target} uses ${transport}, over which listener ${via} does not give its contact`,
        })),
    );
}
