import { isIP } from 'node:net';
import { hostPortKey, splitHostPort } from '../../common/host-port.ts';
import { parseUri, uriPort, type SipUri } from '../../sip/index.ts';
import { ClusterNames, type NamedCluster } from '../cluster/cluster-names.ts';
import type { OwnHosts } from './targets/target-uris.ts';

/** A listener of a config file or of a SipCluster. */
export interface PreviewedListener {
  readonly bind?: string;
  readonly port?: number;
  readonly contact?: string | undefined;
  readonly advertise?: {
    readonly address?: string;
    readonly port?: number | undefined;
    readonly hostname?: string | undefined;
    readonly map?: Readonly<Record<string, string>> | undefined;
  };
}

/** What a document says about the addresses of its pods. Only a config file has a roster. */
export interface PreviewedCluster extends NamedCluster {
  readonly listeners?: readonly PreviewedListener[];
  readonly roster?: { readonly members: readonly { readonly mesh: { readonly address: string } }[] };
}

/** The addresses and names of a cluster, as far as its document tells them. */
export function previewedHosts(cluster: PreviewedCluster): OwnHosts {
  const { listeners = [], targets } = cluster;
  const contacts = new Set([...listeners, ...targets].map(({ contact }) => contact));
  return {
    names: new ClusterNames(cluster),
    isNamedBy: (uri) =>
      uri !== undefined &&
      (contacts.has(hostPortKey(uri.host, uriPort(uri))) ||
        listeners.some((each) => isAt(uri, each, cluster))),
  };
}

function isAt(
  uri: SipUri,
  { advertise = {}, bind = '', port }: PreviewedListener,
  { roster }: PreviewedCluster,
): boolean {
  const { address = '', hostname, map = {} } = advertise;
  const [host, dialledPort] = [uri.host.toLowerCase(), uriPort(uri)];
  const isSame = (other: string): boolean => {
    const named = parseUri(`sip:${isIP(other) === 6 ? `[${other}]` : other}`);
    return (
      named !== undefined &&
      hostPortKey(named.host, named.port ?? dialledPort) === hostPortKey(host, dialledPort)
    );
  };
  const mapped = Object.values(map);
  if (mapped.some((each) => splitHostPort(each)?.port !== undefined && isSame(each))) return true;
  if (dialledPort !== port && dialledPort !== advertise.port) return false;
  // The pods of a SipCluster may get any address.
  if (!roster) return isIP(host) !== 0 || mapped.some(isSame) || fitsTemplate(host, hostname);
  return [bind, address, ...roster.members.map(({ mesh }) => mesh.address)].some(isSame);
}

function fitsTemplate(host: string, template: string | undefined): boolean {
  const pattern = template?.replaceAll('.', '\\.').replaceAll(/\{\w+\}/g, '[^.]+');
  return pattern !== undefined && new RegExp(`^${pattern}$`).test(host);
}
