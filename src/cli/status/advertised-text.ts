import { formatHostPort } from '../../common/host-port.ts';
import { printable } from '../../common/printable.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { PodDetails, PodStatus } from '../../schema/reports/pod-report.ts';
import { table } from '../output/table.ts';

/** The addresses that pods advertise, and for each listener a line of them that can be pasted into an allow list. */
export function advertisedText(pods: readonly PodDetails[]): string {
  const hasSeveral = new Set(pods.map(({ cluster }) => cluster)).size > 1;
  const all = pods.flatMap(({ advertised, cluster, pod, sources }) =>
    advertised.map((each) => ({
      ...each,
      pod,
      sources: sources[each.listener] ?? [],
      listener: (hasSeveral ? `${cluster}/` : '') + each.listener,
    })),
  );
  if (all.length === 0) return '';
  const listeners = [...new Set(all.map(({ listener }) => listener))];
  const of = (name: string): typeof all => all.filter(({ listener }) => listener === name);
  const rows = listeners
    .flatMap(of)
    .map(({ address, ip, listener, pod, port, transports }) => [
      listener,
      podNameOf(pod),
      formatHostPort(address, port) + (ip === undefined ? '' : ` (${ip})`),
      transports.join(', '),
    ]);
  const lists = listeners.map((name) => {
    const addresses = new Set(of(name).map(({ address, ip }) => ip ?? address));
    const sources = [...new Set(of(name).flatMap((each) => each.sources))];
    const accepts = sources.length > 0 ? `, and accepts calls from ${sources.join(', ')}` : '';
    return `${printable(`Listener ${name} sends from ${[...addresses].join(', ')}${accepts}`)}\n`;
  });
  return `${table(['LISTENER', 'POD', 'ADVERTISES', 'TRANSPORTS'], rows)}\n${lists.join('')}${missingSitesText(pods)}`;
}

/** Names the sites whose pods were not asked. Through the API of Kubernetes, only the pods of one site are reached. */
function missingSitesText(pods: readonly PodStatus[]): string {
  const asked = new Set(pods.map(({ site }) => site));
  const others = pods
    .flatMap(({ members }) => members)
    .flatMap(({ role, site }) => (role === 'proxy' && !asked.has(site) ? (site ?? []) : []));
  if (others.length === 0) return '';
  const names = [...new Set(others)].sort().join(', ');
  return `${printable(`Calls also come from the pods of ${names}: ask them for their addresses, too.`)}\n`;
}
