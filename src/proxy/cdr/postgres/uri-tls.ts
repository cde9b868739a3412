import tls, { createSecureContext, type ConnectionOptions } from 'node:tls';
import { trusting } from '../../../runtime/trusted-authorities.ts';
import type { TextFile } from '../../../runtime/text-file.ts';
import { connectionErrorText } from '../../transport/handshake-errors.ts';
import { authoritiesIn } from '../../transport/service-files.ts';
import { UriError, type UriOptions } from './uri-options.ts';

/** Whether each attempt at a server has TLS, for the modes that do not insist on it. */
const ATTEMPTS: Readonly<Record<string, boolean[]>> = {
  disable: [false],
  allow: [false, true],
  prefer: [true, false],
};

/** How a connection uses TLS. */
export interface UriTls {
  /** Whether the first attempt at a server has TLS, and the second one, if there is one. */
  readonly attempts: readonly boolean[];
  readonly options: ConnectionOptions;
  readonly isDirect: boolean;
}

/** Reads a file that a URI names. Throws FileError. */
export type ReadFile = (path: string) => TextFile;

/**
 * The TLS settings of a URI. `caFile` overrides `sslmode` and `sslrootcert`. Throws FileError and UriError.
 */
export function tlsOf(uri: UriOptions, caFile: string | undefined, read: ReadFile): UriTls {
  const mode = caFile === undefined ? modeOf(uri) : 'verify-full';
  const roots = caFile ?? uri.sslrootcert;
  const isDirect = uri.sslnegotiation === 'direct';
  if (mode in ATTEMPTS && (isDirect || uri.ssl !== undefined))
    throw new UriError(`sslmode=${mode} contradicts ${isDirect ? 'sslnegotiation=direct' : 'ssl=true'}`);
  if (roots === 'system' && mode !== 'verify-full')
    throw new UriError('sslrootcert=system needs sslmode=verify-full');
  const attempts = (ATTEMPTS[mode] ?? [true]).filter((hasTls) => hasTls || uri.channel_binding !== 'require');
  if (attempts.length === 0) throw new UriError('channel_binding=require needs TLS');
  return { attempts, options: mode === 'disable' ? {} : socketOptions(uri, { mode, roots }, read), isDirect };
}

/** Without `sslmode`, a user who names a certificate or asks for TLS in another way is assumed to want it verified. */
function modeOf({ ssl, sslcert, sslkey, sslmode, sslnegotiation, sslrootcert }: UriOptions): string {
  const wantsTls = (ssl ?? sslrootcert ?? sslcert ?? sslkey) !== undefined || sslnegotiation === 'direct';
  return sslmode ?? (wantsTls ? 'verify-full' : 'prefer');
}

function socketOptions(
  uri: UriOptions,
  { mode, roots }: { mode: string; roots: string | undefined },
  read: ReadFile,
): ConnectionOptions {
  const rejectUnauthorized = roots !== undefined || mode.startsWith('verify');
  // Without `sslrootcert`, the host name is always checked, since anyone can get some certificate from a public CA.
  const checksName = mode === 'verify-full' || roots === undefined;
  const options = {
    ...(roots !== undefined &&
      (roots === 'system' ? systemAuthorities() : trusting(authoritiesIn(read(roots))))),
    ...identity(uri, read),
  };
  try {
    const secureContext = createSecureContext(options);
    return {
      secureContext,
      rejectUnauthorized,
      ...(!checksName && { checkServerIdentity: () => undefined }),
    };
  } catch (error) {
    throw new UriError(`sslcert or sslkey cannot be used (${connectionErrorText(error as Error)})`);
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

function identity({ sslcert, sslkey }: UriOptions, read: ReadFile): { cert?: string; key?: string } {
  if ((sslcert ?? sslkey) === undefined) return {};
  if (sslcert === undefined || sslkey === undefined) throw new UriError('sslcert and sslkey need each other');
  const files = { cert: read(sslcert).text, key: read(sslkey).text };
  if (!files.cert || !files.key) throw new UriError('the file of sslcert or sslkey is empty');
  return files;
}
