import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { formatHostPort } from '../common/host-port.ts';
import { loadText } from '../runtime/load-config.ts';
import { UsageError } from '../runtime/usage-error.ts';
import { httpAddresses } from '../proxy/admin/http-addresses.ts';
import { peerAt, podAt, type DirectPod } from './ask-pods.ts';
import { problemsText, readProxyConfig } from './proxy-config-file.ts';

/** The pod of a config file and the other proxies in its roster, which are found even if that pod is down. Throws UsageError. */
export function podsOfConfig(file: string, token: string | null): DirectPod[] {
  // The unit for systemd sets these variables.
  const variables = loadText(join(dirname(file), 'environment'));
  const read = readProxyConfig(file, { ...(variables.ok && parseEnv(variables.value)), ...process.env });
  if (!read.ok)
    throw new UsageError(`${problemsText(file, read.problems)}name a pod with --url or REHOME_URL instead`);
  const { http, pod, roster } = read.value;
  const host = ['0.0.0.0', '::'].includes(http.bind.address) ? '127.0.0.1' : http.bind.address;
  const address = formatHostPort(host, http.bind.port);
  const own = podAt(address, token ?? http.adminToken ?? http.token ?? null);
  const addresses = { ...httpAddresses(read.value), [pod]: address };
  const others = roster.members.filter((member) => member.role === 'proxy' && member.pod !== pod);
  return [pod, ...others.map((member) => member.pod)].map((name) => peerAt(name, addresses[name], own));
}
