import tls, { createSecureContext, type ConnectionOptions, type SecureVersion } from 'node:tls';
import type { TextFile } from '../../../runtime/text-file.ts';
import { connectionErrorText } from '../../transport/handshake-errors.ts';
import { authoritiesIn } from '../../transport/service-files.ts';
import type { UriOptions } from './uri-options.ts';

const MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;
type Mode = (typeof MODES)[number];
/** What the option `ssl` of other clients stands for. */
const MODES_OF_SSL = {
  true: 'verify-full',
  1: 'verify-full',
  'no-verify': 'require',
  false: 'disable',
  0: 'disable',
} as const;
const VERSIONS = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'] as const;
const CRL = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g;

/** How a connection uses TLS. */
export interface UriTls {
  /** Whether the first attempt at a server has TLS, and the second one, if there is one. */
  readonly attempts: readonly boolean[];
  readonly options: ConnectionOptions;
  readonly isDirect: boolean;
  readonly sendsName: boolean;
}

/** Reads a file that a URI names. Throws FileError. */
export type ReadFile = (path: string) => TextFile;

/**
 * The TLS settings of a URI. `caFile` overrides `sslmode` and `sslrootcert`. Throws FileError for what a pod cannot
 * obey.
 */
export function tlsOf(uri: UriOptions, caFile: string | undefined, read: ReadFile): UriTls {
  const mode = caFile === undefined ? modeOf(uri) : 'verify-full';
  const roots = caFile ?? uri.get('sslrootcert');
  const isDirect = uri.oneOf('sslnegotiation', 'postgres', 'direct') === 'direct';
  const sendsName = uri.oneOf('sslsni', '0', '1') !== '0';
  uri.oneOf('gssencmode', 'disable', 'prefer');
  if (isDirect && isOptional(mode)) throw uri.error('sslnegotiation=direct needs sslmode=require or more');
  if (roots === 'system' && mode !== 'verify-full')
    throw uri.error('sslrootcert=system needs sslmode=verify-full');
  const attempts = { disable: [false], allow: [false, true], prefer: [true, false] }[mode as string] ?? [
    true,
  ];
  const options = mode === 'disable' ? {} : socketOptions(uri, { mode, roots }, read);
  return { attempts, options, isDirect, sendsName };
}

function isOptional(mode: Mode): boolean {
  return MODES.indexOf(mode) < MODES.indexOf('require');
}

function modeOf(uri: UriOptions): Mode {
  const ssl = uri.oneOf('ssl', 'true', '1', 'no-verify', 'false', '0');
  const required = uri.oneOf('requiressl', '0', '1') === '1' ? 'require' : undefined;
  const implied = required ?? (ssl && MODES_OF_SSL[ssl]);
  const mode = uri.get('sslmode') === 'no-verify' ? 'require' : uri.oneOf('sslmode', ...MODES);
  if (mode === undefined) return implied ?? defaultMode(uri);
  if (implied && !isOptional(implied) && isOptional(mode))
    throw uri.error(`sslmode=${mode} contradicts ${required ? 'requiressl' : 'ssl'}`);
  return mode;
}

/**
 * The mode for a URI without `sslmode`. If the URI names a certificate, the user is assumed to want verified TLS only.
 */
function defaultMode(uri: UriOptions): Mode {
  const names = ['sslrootcert', 'sslcert', 'sslkey', 'sslcrl'] as const;
  if (names.some((name) => uri.get(name)) || uri.get('sslnegotiation') === 'direct') return 'verify-full';
  return uri.get('ssl_min_protocol_version') ? 'require' : 'prefer';
}

function socketOptions(
  uri: UriOptions,
  { mode, roots }: { mode: Mode; roots: string | undefined },
  read: ReadFile,
): ConnectionOptions {
  const rejectUnauthorized = roots !== undefined || mode.startsWith('verify');
  // Without `sslrootcert`, the host name is always checked, since anyone can get some certificate from a public CA.
  const checksName = mode === 'verify-full' || roots === undefined;
  const options = {
    ...(roots !== undefined &&
      (roots === 'system' ? systemAuthorities() : { ca: authoritiesIn(read(roots)) })),
    ...revocations(uri, rejectUnauthorized, read),
    ...identity(uri, read),
    ...versions(uri),
  };
  try {
    const secureContext = createSecureContext(options);
    return {
      secureContext,
      rejectUnauthorized,
      ...(!checksName && { checkServerIdentity: () => undefined }),
    };
  } catch (error) {
    throw uri.error(`sslcert, sslkey or sslcrl cannot be used (${connectionErrorText(error as Error)})`);
  }
}

/**
 * The CAs of the operating system. Node.js uses its built-in CAs instead in an image that has no others, and before
 * version 22.15, which cannot list them.
 */
function systemAuthorities(): { ca?: string[] } {
  const node: object & { getCACertificates?: (store: 'system' | 'extra') => string[] } = tls;
  const system = node.getCACertificates?.('system') ?? [];
  return system.length > 0 ? { ca: [...system, ...(node.getCACertificates?.('extra') ?? [])] } : {};
}

function revocations(uri: UriOptions, verifies: boolean, read: ReadFile): { crl?: string[] } {
  const path = uri.get('sslcrl');
  if (path === undefined) return {};
  if (!verifies) throw uri.error('sslcrl needs sslrootcert or sslmode=verify-full');
  const crl = read(path).text.match(CRL);
  if (!crl) throw uri.error('the file of sslcrl has no revocation list in PEM format');
  return { crl };
}

function identity(uri: UriOptions, read: ReadFile): { cert?: string; key?: string; passphrase?: string } {
  const [cert, key] = [uri.get('sslcert'), uri.get('sslkey')];
  // Node.js does not tell whether a server has asked for the certificate, so `require` cannot be obeyed.
  if (uri.oneOf('sslcertmode', 'disable', 'allow') === 'disable' || (cert ?? key) === undefined) return {};
  if (cert === undefined || key === undefined) throw uri.error('sslcert and sslkey need each other');
  const files = { cert: read(cert).text, key: read(key).text };
  if (!files.cert || !files.key) throw uri.error('the file of sslcert or sslkey is empty');
  return { ...files, passphrase: uri.get('sslpassword') ?? '' };
}

/** The range of TLS versions that the URI allows. Pods speak nothing older than TLS 1.2. */
function versions(uri: UriOptions): { minVersion: SecureVersion; maxVersion: SecureVersion } {
  const isLatestOnly = uri.oneOf('ssl_min_protocol_version', ...VERSIONS) === 'TLSv1.3';
  const allowed = VERSIONS.slice(isLatestOnly ? -1 : -2);
  const maxVersion = uri.oneOf('ssl_max_protocol_version', ...allowed) ?? 'TLSv1.3';
  return { minVersion: isLatestOnly ? 'TLSv1.3' : 'TLSv1.2', maxVersion };
}
