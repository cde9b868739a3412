import { checkServerIdentity, connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { isIP } from 'node:net';
import { X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { TargetConfig } from '../../schema/proxy-config.ts';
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
      // Without any, no server is trusted: those of the system must not stand in for a file that cannot be read.
      ...(this.#authorities && { ca: this.#authorities.value ?? [] }),
      ...(cert !== undefined && { cert, key }),
    };
  }

  stop(): void {
    this.#authorities?.stop();
    this.#identity?.stop();
  }
}

/** A target, as far as TLS is concerned. */
type TlsTarget = Pick<TargetConfig, 'addresses' | 'name' | 'tls'>;

/** Where a connection goes. `serverName` is the host in the URI that led there, if it was a name. */
type Server = Omit<FarEnd, 'transport'>;

/** The client side of TLS: whom the pod trusts at the other end, and as whom it connects (RFC 5922). */
export class TargetTls {
  readonly #runtime: Runtime;
  readonly #hosts: TargetHosts;
  readonly #failures: HandshakeFailures;
  #targets: readonly TlsTarget[] = [];
  #bySettings: ReadonlyMap<string, TargetCertificates> = new Map();

  constructor(runtime: Runtime, hosts: TargetHosts) {
    this.#runtime = runtime;
    this.#hosts = hosts;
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
  async replace(targets: readonly TlsTarget[]): Promise<void> {
    const former = this.#bySettings;
    const bySettings = new Map<string, TargetCertificates>();
    for (const { tls } of targets) {
      if (tls === undefined) continue;
      const key = JSON.stringify(tls);
      bySettings.set(key, bySettings.get(key) ?? former.get(key) ?? this.#newCertificates(tls));
    }
    this.#failures.forget((name) => !isDeepStrictEqual(named(targets, name), named(this.#targets, name)));
    this.#targets = targets;
    this.#bySettings = bySettings;
    for (const [key, certificates] of former) if (!bySettings.has(key)) certificates.stop();
    const added = [...bySettings].filter(([key]) => !former.has(key));
    await Promise.all(added.map(([, certificates]) => certificates.start()));
  }

  /** The domain that the certificate of a server must have. */
  domainOf(server: Server): string {
    const { address, serverName = this.#hosts.nameAt(address) ?? address } = server;
    const { host, target } = this.#targetAt(server) ?? {};
    return target?.tls?.serverName ?? host ?? serverName;
  }

  /** Opens a connection from a local address. */
  connect(server: Server, localAddress: string): TLSSocket {
    const { target } = this.#targetAt(server) ?? {};
    const domain = this.domainOf(server);
    const where = { host: server.address, port: server.port, localAddress };
    const socket = connect({
      ...where,
      ...TLS_SETTINGS,
      ...(target?.tls && this.#bySettings.get(JSON.stringify(target.tls))?.options),
      // RFC 6066 §3: an address is not a server name.
      servername: isIP(domain) === 0 ? domain : '',
      checkServerIdentity: (_host, certificate) => {
        const isNamed = isIP(domain) === 0 && isForDomain(new X509Certificate(certificate.raw), domain);
        return isNamed ? undefined : checkServerIdentity(domain, certificate);
      },
    });
    const reported = this.#targetsAt(server).find(({ isListed }) => isListed)?.target;
    if (reported) this.#failures.watch(socket, server, reported.name);
    return socket;
  }

  #newCertificates(tls: NonNullable<TlsTarget['tls']>): TargetCertificates {
    const changed = (): void => {
      this.#failures.forget((name) => isDeepStrictEqual(named(this.#targets, name)?.tls, tls));
    };
    return new TargetCertificates(tls, changed, this.#runtime);
  }

  /** The target whose `tls` counts for a server: the one that lists its port, or else any on its host. */
  #targetAt(server: Server): TargetAtHost | undefined {
    const secured = this.#targetsAt(server).filter(({ target }) => target.tls !== undefined);
    return secured.find(({ isListed }) => isListed) ?? secured[0];
  }

  #targetsAt({ address, port }: Server): TargetAtHost[] {
    return this.#hosts.hostsAt(address).flatMap((host) =>
      this.#targets.flatMap((target) => {
        const there = target.addresses.filter((each) => each.address === host);
        const isListed = there.some((each) => each.port === port || each.byDns !== undefined);
        return there.length === 0 ? [] : [{ target, host, isListed }];
      }),
    );
  }
}

/** A target with an address on the host of a server. */
interface TargetAtHost {
  readonly target: TlsTarget;
  /** The host as the config names it. */
  readonly host: string;
  /** Whether the target has the port of the server, too, or leaves it to DNS. */
  readonly isListed: boolean;
}

function named(targets: readonly TlsTarget[], name: string): TlsTarget | undefined {
  return targets.find((each) => each.name === name);
}
