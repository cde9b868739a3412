import { formatHostPort } from '../../common/host-port.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { httpAddresses } from '../../proxy/admin/http-addresses.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { memberAt, podAt, type DirectPod } from './ask-pods.ts';
import { readHttpSection, problemsText, readProxyConfig } from '../config-file/proxy-config-file.ts';

/** The pod of a config file and the others in its roster, which are found even if that pod is down. Throws UsageError. */
export function podsOfConfig(file: string, token: string | null): DirectPod[] {
  const read = readProxyConfig(file, process.env);
  if (!read.ok) {
    // If the file is invalid, its pod is still asked: it goes on with its former config, and reports what is wrong.
    const http = readHttpSection(file, process.env);
    if (http) return [ownPod(http, token)];
    throw new UsageError(`${problemsText(file, read.problems)}name a pod with --url or REHOME_URL instead`);
  }
  const { http, pod, roster } = read.value;
  const own = ownPod(http, token);
  const addresses = httpAddresses(read.value);
  const others = roster.members.filter((member) => member.pod !== pod);
  return [
    memberAt(pod, own.name, own),
    ...others.map(({ pod: name, role }) => ({
      ...memberAt(name, addresses[name], own),
      isWitness: role === 'witness',
    })),
  ];
}

/** Gives the token of a config file to those of these pods that are its own pod or in its roster. No other host may learn it. */
export function withTokenOf(file: string, pods: readonly DirectPod[]): DirectPod[] {
  const read = readProxyConfig(file, process.env);
  const http = read.ok ? read.value.http : readHttpSection(file, process.env);
  if (!http) return [...pods];
  const own = ownPod(http, null);
  const hosts = [own.url.host, ...(read.ok ? rosterHosts(read.value) : [])];
  return pods.map((pod) =>
    pod.token === null && hosts.includes(pod.url.host) ? podAt(pod.name, own.token) : pod,
  );
}

/** Where the members serve HTTP, as host:port. The pod itself is included, since it may be bound to all addresses. */
function rosterHosts(config: ProxyConfig): string[] {
  const own = config.roster.members.filter(({ pod }) => pod === config.pod);
  const hosts = own.map(({ mesh }) => formatHostPort(mesh.address, config.http.bind.port));
  return [...hosts, ...Object.values(httpAddresses(config))].map((host) => host.toLowerCase());
}

function ownPod({ adminToken, bind, token }: ProxyConfig['http'], given: string | null): DirectPod {
  const host = ['0.0.0.0', '::'].includes(bind.address) ? '127.0.0.1' : bind.address;
  return podAt(formatHostPort(host, bind.port), given ?? adminToken ?? token ?? null);
}
