// Opens the pod's outgoing TLS connections. For each server, it finds the target whose `tls` applies, and from that the
// CAs to trust, the client certificate to show, and the domains that the server's certificate must have.

import {
  checkServerIdentity,
  connect,
  type ConnectionOptions,
  type PeerCertificate,
  type TLSSocket,
} from 'node:tls';
import { isIP } from 'node:net';
import { X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { trusting } from '../../runtime/trusted-authorities.ts';
import type { TargetConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { CertificateAndKey } from './certificate-directory.ts';
import {
  authorityFiles,
  identityFiles,
  missingIn,
  type CertificateFiles,
  type MissingCertificate,
} from './certificate-files.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import { HandshakeFailures } from './handshake-failures.ts';
import { bestOf, KnownTargets } from './known-targets.ts';
import type { FarEnd } from './tcp-connection.ts';
import { isForDomain, TLS_SETTINGS } from './tls-identity.ts';

/** The `tls` of a target, with the files that it names. */
class TargetCertificates {
  readonly #authorities: CertificateFiles<string> | undefined;
  readonly #identity: CertificateFiles<CertificateAndKey> | undefined;

  constructor(
    { caDirectory, directory }: NonNullable<TargetConfig['tls']>,
    changed: () => void,
    runtime: Runtime,
  ) {
    this.#authorities = caDirectory === undefined ? undefined : authorityFiles(caDirectory, changed, runtime);
    this.#identity = directory === undefined ? undefined : identityFiles(directory, changed, runtime);
  }

  get missing(): readonly MissingCertificate[] {
    return missingIn([this.#authorities, this.#identity]);
  }

  /** Resolves when the files were read for the first time. */
  async start(): Promise<void> {
    await Promise.all([this.#authorities?.start(), this.#identity?.start()]);
  }

  get options(): ConnectionOptions {
    const { cert, key } = this.#identity?.value ?? {};
    return {
      // An empty list trusts no server: the system's CAs must not stand in for a CA file that cannot be read.
      ...(this.#authorities && trusting(this.#authorities.value ?? [])),
      ...(cert !== undefined && { cert, key }),
    };
  }

  stop(): void {
    this.#authorities?.stop();
    this.#identity?.stop();
  }
}

/** Where a connection goes. */
type Server = Omit<FarEnd, 'transport'>;

/** The client side of TLS: whom the pod trusts at the other end, and as whom it connects (RFC 5922). */
export class TargetTls {
  readonly #runtime: Runtime;
  readonly #hosts: TargetHosts;
  readonly #failures: HandshakeFailures;
  #targets: KnownTargets;
  #bySettings: ReadonlyMap<string, TargetCertificates> = new Map();

  constructor(runtime: Runtime, hosts: TargetHosts) {
    this.#runtime = runtime;
    this.#hosts = hosts;
    this.#targets = new KnownTargets(hosts);
    this.#failures = new HandshakeFailures(runtime.monotonicMs);
  }

  /** Directories of the targets without a valid certificate. */
  get missingCertificates(): readonly MissingCertificate[] {
    return [...this.#bySettings.values()].flatMap(({ missing }) => missing);
  }

  /** Why handshakes with targets have failed. */
  get failures(): Pick<HandshakeFailures, 'failureAt' | 'reports'> {
    return this.#failures;
  }

  /** Replaces the targets and their settings. Resolves when the certificates have been read. */
  async replace(targets: readonly TargetConfig[]): Promise<void> {
    const former = this.#bySettings;
    const bySettings = new Map<string, TargetCertificates>();
    for (const { tls } of targets) {
      if (tls === undefined) continue;
      const key = JSON.stringify(tls);
      bySettings.set(key, bySettings.get(key) ?? former.get(key) ?? this.#newCertificates(tls));
    }
    const known = new KnownTargets(this.#hosts, { targets });
    this.#failures.forget((name) => !isDeepStrictEqual(known.named(name), this.#targets.named(name)));
    this.#targets = known;
    this.#bySettings = bySettings;
    for (const [key, certificates] of former) if (!bySettings.has(key)) certificates.stop();
    const added = [...bySettings].filter(([key]) => !former.has(key));
    await Promise.all(added.map(([, certificates]) => certificates.start()));
  }

  /**
   * Adds to a far end the target and server name that apply to it. Requests share a connection only if both are the
   * same.
   */
  identify(to: FarEnd): FarEnd {
    const { address, port, transport } = to;
    const target = to.target ?? this.#targetOf(to)?.name;
    const serverName = this.#nameOf(to);
    return {
      transport,
      address,
      port,
      ...(target !== undefined && { target }),
      ...(serverName !== undefined && { serverName }),
    };
  }

  /** The certificate of a server must be for one of these domains. The pod sends the first as SNI. */
  domainsOf(server: Server): [string, ...string[]] {
    const target = this.#targetOf(server);
    const name = this.#nameOf(server);
    if (target && this.#targets.hostsOf(target, server.address).length === 0)
      return furtherDomains(target, server.address, name);
    return [target?.tls?.serverName ?? name ?? server.address];
  }

  /** Whether another target at the address of a server has other certificates, so that a connection of the server may be meant for either. */
  isAmbiguous(server: Server): boolean {
    const own = this.#targetOf(server)?.tls;
    return [...this.#targets.at(server.address), ...this.#targets.callingFrom(server.address)].some(
      ({ tls }) => tls !== undefined && !isDeepStrictEqual(tls, own),
    );
  }

  /**
   * The target whose `tls` applies to a response to a caller whose connection has closed. Defined only if the address is in
   * the `addresses` of no target, and all targets that have it in `sources` have the same `tls`.
   */
  callerAt(address: string): string | undefined {
    const [first, ...others] = this.#targets.callingFrom(address);
    const isClear = others.every(({ tls }) => isDeepStrictEqual(tls, first?.tls));
    return isClear && this.#targets.at(address).length === 0 ? first?.name : undefined;
  }

  /** Opens a connection from a local address. */
  connect(server: Server, localAddress: string): TLSSocket {
    const target = this.#targetOf(server);
    const domains = this.domainsOf(server);
    const [domain] = domains;
    const lookup = this.#hosts.lookupFrom(localAddress);
    const where = { host: server.address, port: server.port, localAddress, lookup };
    const socket = connect({
      ...where,
      ...TLS_SETTINGS,
      ...(target?.tls && this.#bySettings.get(JSON.stringify(target.tls))?.options),
      // RFC 6066 §3: an address is not a server name.
      servername: isIP(domain) === 0 ? domain : '',
      checkServerIdentity: (_host, certificate) =>
        domains.some((each) => isFor(certificate, each))
          ? undefined
          : checkServerIdentity(domain, certificate),
    });
    if (target && this.#targets.lists(target, server)) this.#failures.watch(socket, server, target.name);
    return socket;
  }

  #newCertificates(tls: NonNullable<TargetConfig['tls']>): TargetCertificates {
    const changed = (): void => {
      this.#failures.forget((name) => isDeepStrictEqual(this.#targets.named(name)?.tls, tls));
    };
    return new TargetCertificates(tls, changed, this.#runtime);
  }

  /**
   * The target whose `tls` applies to a server: as a rule the target that the flow names. The address decides if the flow
   * names none, as for a response whose connection has closed, or if the named target has neither `tls` nor `sources` and
   * does not list the server.
   */
  #targetOf(server: Server): TargetConfig | undefined {
    const targets = this.#targets;
    const named = targets.named(server.target);
    // Whoever calls from `sources` chooses the next hop, and must not get the certificate of another target by that.
    if (named && (named.tls ?? named.sources)) return named;
    const there = targets.at(server.address);
    if (named && there.includes(named)) return named;
    return bestOf(there, [({ tls }) => tls !== undefined, (each) => targets.lists(each, server)]) ?? named;
  }

  /** The name of a server: as its target has it, or else as in the URI that led there. Undefined if it is known by its address. */
  #nameOf(server: Server): string | undefined {
    const target = this.#targetOf(server);
    const hosts = target ? this.#targets.hostsOf(target, server.address) : [];
    const host = hosts.find((each) => each === server.serverName) ?? hosts[0] ?? server.serverName;
    return host !== undefined && isIP(host) === 0 ? host : undefined;
  }
}

/**
 * The domains that are accepted in the certificate of a server which a dialog names, but its target does not list.
 * `name` is the host in the server's URI, unless that is an IP address.
 */
function furtherDomains(
  { addresses, tls }: TargetConfig,
  address: string,
  name: string | undefined,
): [string, ...string[]] {
  const names = addresses.map((each) => each.address).filter((host) => isIP(host) === 0);
  if (tls?.serverName !== undefined)
    return name === undefined || names.includes(name) ? [tls.serverName] : [tls.serverName, name];
  if (name !== undefined) return [name];
  const [first, ...others] = names;
  return first === undefined ? [address] : [first, ...others, address];
}

function isFor(certificate: PeerCertificate, domain: string): boolean {
  const isNamed = isIP(domain) === 0 && isForDomain(new X509Certificate(certificate.raw), domain);
  return isNamed || checkServerIdentity(domain, certificate) === undefined;
}
