import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { SECOND_MS } from '../../../common/time-units.ts';
import { readTextFileSync } from '../../../runtime/text-file.ts';
import { loginRulesOf, type LoginRules } from './login-rules.ts';
import { UriOptions } from './uri-options.ts';
import { tlsOf, type ReadFile, type UriTls } from './uri-tls.ts';

const DEFAULT_PORT = '5432';
const MAX_PORT = 65_535;
const FIELD = String.raw`((?:\\.|[^:\\])*)`;
const ENTRY = new RegExp(`^${Array(5).fill(FIELD).join(':')}`);

/** One of the hosts in a URI. */
export interface DatabaseHost {
  /** What its certificate must name. */
  readonly name: string;
  /** A name, an IP address, or the directory of a Unix socket. */
  readonly address: string;
  readonly port: number;
  readonly password: string | undefined;
}

/** All that a connection URI and its files say. */
export interface Database {
  readonly hosts: readonly DatabaseHost[];
  readonly isRandomOrder: boolean;
  readonly connectTimeoutMs: number | undefined;
  readonly startup: {
    readonly user: string;
    readonly database: string;
    readonly application_name: string;
    readonly options: string | undefined;
  };
  readonly tls: UriTls;
  readonly login: LoginRules;
  /** The text of each file that was read, by its path. */
  readonly files: ReadonlyMap<string, string>;
}

/** Reads the connection URI in a file as libpq does. Throws FileError for any option that a pod cannot obey. */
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
  const uri = new UriOptions(read(uriFile), environment);
  // The value is only validated: CDRs can only go to a server that takes writes, so all these values mean the same.
  uri.oneOf('target_session_attrs', 'any', 'read-write', 'primary', 'prefer-standby');
  uri.oneOf('min_protocol_version', '3.0');
  const startup = startupOf(uri, environment);
  const passwords = uri.get('password') === undefined ? readPasswords(uri, environment, read) : '';
  const hosts = hostsOf(uri).map((host) => {
    const login = [host.name, String(host.port), startup.database, startup.user] as const;
    return { ...host, password: uri.get('password') ?? passwordIn(passwords, login) };
  });
  const login = loginRulesOf(uri);
  return {
    hosts,
    isRandomOrder: uri.oneOf('load_balance_hosts', 'disable', 'random') === 'random',
    connectTimeoutMs: timeoutOf(uri),
    startup,
    tls: withNeededTls(tlsOf(uri, caFile, read), { hosts, login }, uri),
    login,
    files,
  };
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

function startupOf(uri: UriOptions, environment: NodeJS.ProcessEnv): Database['startup'] {
  const user = uri.get('user') ?? environment['USER'] ?? '';
  return {
    user,
    database: uri.get('dbname') ?? user,
    application_name: uri.get('application_name') ?? uri.get('fallback_application_name') ?? 'rehome',
    options: uri.get('options'),
  };
}

function readPasswords(uri: UriOptions, { HOME }: NodeJS.ProcessEnv, read: ReadFile): string {
  const path = uri.get('passfile') ?? join(HOME ?? '/', '.pgpass');
  return existsSync(path) ? read(path).text : '';
}

function hostsOf(uri: UriOptions): Omit<DatabaseHost, 'password'>[] {
  const addresses = uri.get('hostaddr')?.split(',');
  const names = uri.get('host')?.split(',') ?? addresses ?? [''];
  const ports = uri.get('port')?.split(',') ?? [''];
  if (addresses && (addresses.length !== names.length || addresses.some((each) => each && !isIP(each))))
    throw uri.error('hostaddr must have one IP address for each host');
  if (ports.length > 1 && ports.length !== names.length)
    throw uri.error('port must have one number, or one for each host');
  return names.map((given, index) => {
    const name = orElse(given, 'localhost');
    const port = Number(orElse(ports[index] ?? ports[0], DEFAULT_PORT));
    if (!Number.isInteger(port) || port < 1 || port > MAX_PORT)
      throw uri.error(`a port must be a number from 1 to ${MAX_PORT}`);
    return { name, address: orElse(addresses?.[index], name), port };
  });
}

function orElse(entry: string | undefined, otherwise: string): string {
  return entry === undefined || entry === '' ? otherwise : entry;
}

function timeoutOf(uri: UriOptions): number | undefined {
  const seconds = Number(uri.get('connect_timeout'));
  return seconds > 0 ? seconds * SECOND_MS : undefined;
}

function withNeededTls(
  tls: UriTls,
  { hosts, login }: Pick<Database, 'hosts' | 'login'>,
  uri: UriOptions,
): UriTls {
  const attempts = tls.attempts.filter((hasTls) => hasTls || login.channelBinding !== 'require');
  if (attempts.length === 0) throw uri.error('channel_binding=require needs TLS');
  if (!attempts.includes(false) && hosts.some(({ address }) => isSocket(address)))
    throw uri.error('a Unix socket has no TLS');
  return { ...tls, attempts };
}

/** The password in a file like `.pgpass`, from the first line that matches. */
function passwordIn(
  text: string,
  login: readonly [host: string, port: string, database: string, user: string],
): string | undefined {
  for (const line of text.split(/\r?\n/)) {
    const [, ...fields] = ENTRY.exec(line) ?? [];
    const values = fields.map((field) => field.replace(/\\(.)/g, '$1'));
    if (login.every((wanted, index) => fields[index] === '*' || values[index] === wanted))
      return values.at(-1);
  }
  return undefined;
}
