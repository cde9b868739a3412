import { unescape } from 'node:querystring';
import { FileError, valueIn, type TextFile } from '../../../runtime/text-file.ts';

const URI = /^postgres(?:ql)?:\/\/(?:([^\0- /?]*)@)?([^\0- /?@]*)(?:\/([^\0- ?@]*))?(?:\?([^\0- @]*))?$/;
const HOST = /^(\[[^\]]+\]|[^:[\]]*)(?::(\d*))?$/;

/** The options of libpq that pods follow, each with the environment variable that gives its default. */
const VARIABLES = {
  application_name: 'PGAPPNAME',
  channel_binding: 'PGCHANNELBINDING',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  dbname: 'PGDATABASE',
  fallback_application_name: '',
  gssencmode: 'PGGSSENCMODE',
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  load_balance_hosts: 'PGLOADBALANCEHOSTS',
  min_protocol_version: 'PGMINPROTOCOLVERSION',
  options: 'PGOPTIONS',
  passfile: 'PGPASSFILE',
  password: 'PGPASSWORD',
  port: 'PGPORT',
  require_auth: 'PGREQUIREAUTH',
  requiressl: 'PGREQUIRESSL',
  ssl: '',
  ssl_max_protocol_version: 'PGSSLMAXPROTOCOLVERSION',
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  sslcert: 'PGSSLCERT',
  sslcertmode: 'PGSSLCERTMODE',
  sslcrl: 'PGSSLCRL',
  sslkey: 'PGSSLKEY',
  sslmode: 'PGSSLMODE',
  sslnegotiation: 'PGSSLNEGOTIATION',
  sslpassword: '',
  sslrootcert: 'PGSSLROOTCERT',
  sslsni: 'PGSSLSNI',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  user: 'PGUSER',
} as const;
type Option = keyof typeof VARIABLES;

/** Unsupported options that are ignored, because they protect nothing, whatever their names suggest. */
const HARMLESS = new Set(['gssdelegation', 'gsslib', 'krbsrvname', 'sslcompression', 'sslkeylogfile']);
/** Options whose default is less secure, so that an empty value, as from an unset variable of a script, must not mean it. */
const GUARDS = new Set(['channel_binding', 'require_auth', 'sslmode', 'sslrootcert']);
/**
 * Matches the names of unsupported options that may ask for security, and so are refused: a misspelt option, an option
 * of another client, or a service with more options.
 */
const OF_SECURITY = /ssl|tls|cert|crl|auth|scram|crypt|secur|gss|requir|verif|binding|service/i;
const DEMAND = /^(?:require|verify)/i;

/** The options of a connection URI, by their names in libpq. No error quotes a value, which may be a part of the password. */
export class UriOptions {
  readonly #path: string;
  readonly #values = new Map<string, string>();

  /**
   * Parses the URI in a file. Throws FileError if it is malformed, or has an unsupported option that may ask for
   * security.
   */
  constructor(file: TextFile, environment: NodeJS.ProcessEnv) {
    const { path } = file;
    this.#path = path;
    const given = optionsIn(valueIn(file));
    if (!given)
      throw new FileError(
        `${path} must have only a URI such as postgresql://USER:PASSWORD@HOST/DATABASE, with special characters percent-encoded`,
      );
    const defaults = Object.entries(VARIABLES).map(([name, variable]) => [name, environment[variable]]);
    for (const [name = '', value] of [...defaults, ...given]) {
      if (value === undefined) continue;
      if (value === '' && GUARDS.has(name))
        throw this.error(`${name} is empty: give it a value or remove it`);
      if (!Object.hasOwn(VARIABLES, name) && mayAskForSecurity(name, value))
        throw this.error(`${/^\w{1,40}$/.test(name) ? `the option ${name}` : 'an option'} is not supported`);
      if (value !== '') this.#values.set(name, value);
    }
  }

  get(name: Option): string | undefined {
    return this.#values.get(name);
  }

  /** The value of an option, or undefined if it is not set. Throws FileError if the value is not among `values`. */
  oneOf<const Value extends string>(name: Option, ...values: Value[]): Value | undefined {
    const given = this.get(name);
    const value = values.find((each) => each === given);
    if (given !== value) throw this.error(`${name} must be ${values.join(' or ')}`);
    return value;
  }

  error(problem: string): FileError {
    return new FileError(`${this.#path}: ${problem}`);
  }
}

function mayAskForSecurity(name: string, value: string): boolean {
  return !HARMLESS.has(name) && (OF_SECURITY.test(name) || DEMAND.test(value));
}

/**
 * Parses a URI into its options, of which later ones override earlier ones. Returns undefined if the URI is malformed,
 * which includes a password with a bare / or ?, since its parts would be taken for names.
 */
function optionsIn(text: string): (readonly [name: string, value: string])[] | undefined {
  const [whole, userInfo = '', hostList = '', database = '', query = ''] = URI.exec(text) ?? [];
  const hosts = hostList.split(',').map((each) => HOST.exec(each));
  if (whole === undefined || hosts.includes(null) || text.includes('%00')) return undefined;
  const [user = '', ...password] = userInfo.split(':');
  const ports = hosts.map((host) => host?.[2] ?? '');
  return [
    ['user', unescape(user)],
    ['password', unescape(password.join(':'))],
    ['host', hosts.map((host) => unescape(host?.[1] ?? '').replace(/^\[(.*)\]$/, '$1')).join()],
    ['port', ports.some(Boolean) ? ports.join() : ''],
    ['dbname', unescape(database)],
    ...new URLSearchParams(query),
  ];
}
