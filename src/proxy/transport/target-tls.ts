import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import type { TargetConfig } from '../../api/proxy-config.ts';
import type { Runtime } from '../runtime.ts';
import type { Identity } from './certificate-directory.ts';
import {
  authorityFiles,
  identityFiles,
  missingIn,
  type CertificateFiles,
  type MissingCertificate,
} from './certificate-files.ts';
import type { TargetHosts } from '../dns/target-hosts.ts';
import { isForDomain, TLS_SETTINGS } from './tls-identity.ts';

type Reports = Pick<Runtime, 'log' | 'metrics' | 'wallMs'>;

/** The `tls` of a target, with the files that it names. */
class TargetCertificates {
  readonly serverName: string | undefined;
  readonly #authorities: CertificateFiles<string> | undefined;
  readonly #identity: CertificateFiles<Identity> | undefined;

  constructor({ caDirectory, directory, serverName }: NonNullable<TargetConfig['tls']>, reports: Reports) {
    const changed = (): void => undefined;
    this.serverName = serverName;
    this.#authorities = caDirectory === undefined ? undefined : authorityFiles(caDirectory, changed, reports);
    this.#identity = directory === undefined ? undefined : identityFiles(directory, changed, reports);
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

/** The client side of TLS: whom the pod trusts at the other end, and as whom it connects (RFC 5922). */
export class TargetTls {
  readonly #reports: Reports;
  readonly #hosts: Pick<TargetHosts, 'hostsAt' | 'nameAt'>;
  #byHost: ReadonlyMap<string, TargetCertificates> = new Map();
  #bySettings: ReadonlyMap<string, TargetCertificates> = new Map();

  constructor(reports: Reports, hosts: Pick<TargetHosts, 'hostsAt' | 'nameAt'>) {
    this.#reports = reports;
    this.#hosts = hosts;
  }

  /** Directories of the targets without a valid certificate. */
  get missingCertificates(): readonly MissingCertificate[] {
    return [...this.#bySettings.values()].flatMap(({ missing }) => missing);
  }

  /** Replaces the targets and their settings. Resolves when the certificates have been read. */
  async replace(targets: readonly Pick<TargetConfig, 'addresses' | 'tls'>[]): Promise<void> {
    const bySettings = new Map<string, TargetCertificates>();
    const byHost = new Map<string, TargetCertificates>();
    for (const { addresses, tls } of targets) {
      if (tls === undefined) continue;
      const key = JSON.stringify(tls);
      const certificates =
        bySettings.get(key) ?? this.#bySettings.get(key) ?? new TargetCertificates(tls, this.#reports);
      bySettings.set(key, certificates);
      for (const { address } of addresses) byHost.set(address, certificates);
    }
    const former = this.#bySettings;
    this.#bySettings = bySettings;
    this.#byHost = byHost;
    for (const [key, certificates] of former) if (!bySettings.has(key)) certificates.stop();
    const added = [...bySettings].filter(([key]) => !former.has(key));
    await Promise.all(added.map(([, certificates]) => certificates.start()));
  }

  /** The domain that the certificate of a server must have; `name` is the host in the URI that led there, if it was a name. */
  domainOf(address: string, name: string = this.#hosts.nameAt(address) ?? address): string {
    const host = this.#hostAt(address);
    return (host === undefined ? undefined : this.#byHost.get(host)?.serverName) ?? host ?? name;
  }

  /** How to connect to an address. */
  optionsFor(address: string, name?: string): ConnectionOptions {
    const domain = this.domainOf(address, name);
    return {
      ...TLS_SETTINGS,
      ...this.#byHost.get(this.#hostAt(address) ?? '')?.options,
      // RFC 6066 §3: an address is not a server name.
      servername: isIP(domain) === 0 ? domain : '',
      checkServerIdentity: (_host, certificate) => {
        const isNamed = isIP(domain) === 0 && isForDomain(new X509Certificate(certificate.raw), domain);
        return isNamed ? undefined : checkServerIdentity(domain, certificate);
      },
    };
  }

  /** The host by which the config names the target at an address. */
  #hostAt(address: string): string | undefined {
    return this.#hosts.hostsAt(address).find((host) => this.#byHost.has(host));
  }
}
