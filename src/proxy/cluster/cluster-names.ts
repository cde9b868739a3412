import { isIP } from 'node:net';
import { splitHostPort } from '../../common/host-port.ts';
import { comparableHost } from '../../common/ip-address.ts';

/** The settings that name a cluster. */
export interface NamedCluster {
  readonly dnsNames?: readonly string[] | undefined;
  readonly serviceNames?: readonly string[] | undefined;
  readonly listeners?: readonly { readonly contact?: string | undefined }[];
  readonly targets: readonly { readonly contact?: string | undefined }[];
}

/** `listed`: in `dnsNames`, or the name of a Service. `contact`: only the host of a `contact`, which may also be the domain of a PBX. */
export type NameKind = 'listed' | 'contact';

/** The DNS names by which endpoints dial the cluster, at any port. */
export class ClusterNames {
  readonly #kinds = new Map<string, NameKind>();
  readonly #services: ReadonlySet<string>;

  constructor({ dnsNames = [], listeners = [], serviceNames = [], targets }: NamedCluster) {
    for (const { contact = '' } of [...listeners, ...targets]) {
      const host = splitHostPort(contact)?.host;
      if (host && isIP(host) === 0) this.#kinds.set(comparableHost(host), 'contact');
    }
    for (const name of [...dnsNames, ...serviceNames]) this.#kinds.set(comparableHost(name), 'listed');
    this.#services = new Set(serviceNames);
  }

  /** In which way a host is a name of the cluster; undefined if it is none. */
  kindOf(host: string): NameKind | undefined {
    if (this.#kinds.size === 0) return undefined;
    const name = comparableHost(host);
    // SERVICE.NAMESPACE.svc is followed by the domain of the Kubernetes cluster, which may be any.
    const [service = '', , zone] = name.split('.');
    return zone === 'svc' && this.#services.has(service) ? 'listed' : this.#kinds.get(name);
  }
}
