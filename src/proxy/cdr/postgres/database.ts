import { SECOND_MS } from '../../../common/time-units.ts';
import { FileError, readTextFileSync } from '../../../runtime/text-file.ts';
import { optionsOf, UriError, type UriOptions } from './uri-options.ts';
import { tlsOf, type ReadFile, type UriTls } from './uri-tls.ts';

const DEFAULT_PORT = '5432';
const MAX_PORT = 65_535;
/** An entry of a list of hosts. A single IPv6 address comes without its brackets, and does not match. */
const HOST = /^(?:\[(.*)\]|([^:]*))(?::([^:]*))?$/;

/** One of the hosts in a URI. */
export interface DatabaseHost {
  /** What its certificate must name. */
  readonly name: string;
  /** A name, an IP address, or the directory of a Unix socket. */
  readonly address: string;
  readonly port: number;
}

/** All that a connection URI and its files say. */
export interface Database {
  readonly hosts: readonly DatabaseHost[];
  readonly password: string | undefined;
  readonly connectTimeoutMs: number | undefined;
  readonly startup: {
    readonly user: string;
    readonly database: string;
    readonly application_name: string;
    readonly options: string | undefined;
  };
  readonly tls: UriTls;
  readonly channelBinding: string;
  /** The text of each file that was read, by its path. */
  readonly files: ReadonlyMap<string, string>;
}

/** Reads the connection URI in a file. Throws FileError, also for any option that a pod does not enforce. */
export function readDatabase(
  uriFile: string,
  caFile: string | undefined,
  environment: NodeJS.ProcessEnv,
): Database {
  const files = new Map<string, string>();
  const read: ReadFile = (path) => {
    const file = readTextFileSync(path);
    files.set(path, file.text);
    return file;
  };
  try {
    const uri = optionsOf(read(uriFile), environment);
    const { application_name = 'rehome', options, password, user = environment['USER'] ?? '' } = uri;
    const [hosts, tls, seconds] = [hostsOf(uri), tlsOf(uri, caFile, read), Number(uri.connect_timeout)];
    if (!tls.attempts.includes(false) && hosts.some(({ address }) => isSocket(address)))
      throw new UriError('a Unix socket has no TLS');
    return {
      hosts,
      password,
      connectTimeoutMs: seconds > 0 ? seconds * SECOND_MS : undefined,
      startup: { user, database: uri.dbname ?? user, application_name, options },
      tls,
      channelBinding: uri.channel_binding ?? 'disable',
      files,
    };
  } catch (error) {
    throw error instanceof UriError ? new FileError(`${uriFile}: ${error.message}`) : error;
  }
}

/** Whether one of the files from which the settings were read has changed or is gone. */
export function isOutdated({ files }: Database): boolean {
  try {
    return [...files].some(([path, text]) => readTextFileSync(path).text !== text);
  } catch {
    return true;
  }
}

export function isSocket(address: string): boolean {
  return address.startsWith('/');
}

function hostsOf({ host = '', port = '' }: UriOptions): DatabaseHost[] {
  const [entries, ports] = [host.split(','), port.split(',')];
  if (ports.length > 1 && ports.length !== entries.length)
    throw new UriError('port must have one number, or one for each host');
  return entries.map((entry, index) => {
    const [, bracketed, plain = entry, ownPort] = HOST.exec(entry) ?? [];
    const name = (bracketed ?? plain) || 'localhost';
    const number = Number([ownPort, ports[index] ?? ports[0], DEFAULT_PORT].find(Boolean));
    if (!Number.isInteger(number) || number < 1 || number > MAX_PORT)
      throw new UriError(`a port must be a number from 1 to ${MAX_PORT}`);
    return { name, address: name, port: number };
  });
}
