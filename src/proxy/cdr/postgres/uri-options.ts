import { parse } from 'pg-connection-string';
import { FileError, valueIn, type TextFile } from '../../../runtime/text-file.ts';

/** A URI up to its hosts, the hosts, the database and the options. A password with a bare / or ? does not match. */
const URI = /^(postgres(?:ql)?:\/\/(?:[^\0- /?]*@)?)([^\0- /?@]*)(\/[^\0- ?@]*)?(?:\?([^\0- @]*))?$/;

/** The options that pods enforce, each with the variable that gives its default, and with its values unless any will do. */
const SUPPORTED = {
  application_name: ['PGAPPNAME'],
  channel_binding: ['PGCHANNELBINDING', 'disable', 'prefer', 'require'],
  connect_timeout: ['PGCONNECT_TIMEOUT'],
  dbname: ['PGDATABASE'],
  gssencmode: ['PGGSSENCMODE', 'disable', 'prefer'],
  host: ['PGHOST'],
  options: ['PGOPTIONS'],
  password: ['PGPASSWORD'],
  port: ['PGPORT'],
  ssl: ['', 'true'],
  sslcert: ['PGSSLCERT'],
  sslkey: ['PGSSLKEY'],
  sslmode: ['PGSSLMODE', 'disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'],
  sslnegotiation: ['PGSSLNEGOTIATION', 'postgres', 'direct'],
  sslrootcert: ['PGSSLROOTCERT'],
  target_session_attrs: ['PGTARGETSESSIONATTRS', 'any', 'read-write', 'primary', 'prefer-standby'],
  user: ['PGUSER'],
} as const;
/** The variables of libpq for other options that decide which server is trusted. */
const OTHER_VARIABLE = /^PG(?:HOSTADDR|REQUIRE\w+|SERVICE|SSL(?:CERTMODE|CRL\w*|M(?:IN|AX)\w+))$/;

/** What a connection URI and the environment say, by the names of libpq. `host` may be a list, with ports. */
export type UriOptions = Readonly<Partial<Record<keyof typeof SUPPORTED, string>>>;

/** What is wrong with a URI. The message quotes no value, which may be a part of the password. */
export class UriError extends Error {}

/** Reads the URI in a file. Throws FileError if it is malformed, and UriError for an option that pods do not enforce. */
export function optionsOf(file: TextFile, environment: NodeJS.ProcessEnv): UriOptions {
  const given = optionsIn(valueIn(file));
  if (!given)
    throw new FileError(
      `${file.path} must have only a URI such as postgresql://USER:PASSWORD@HOST/DATABASE, with special characters percent-encoded`,
    );
  const other = Object.keys(environment).find((name) => OTHER_VARIABLE.test(name));
  if (other !== undefined) throw new UriError(`the variable ${other} is not supported: unset it`);
  const supported = new Map<string, readonly string[]>(Object.entries(SUPPORTED));
  const defaults = [...supported].flatMap(([name, [variable = '']]) => {
    const value = environment[variable];
    return value === undefined ? [] : [[name, value] as const];
  });
  const options = Object.fromEntries([...defaults, ...given]);
  for (const [name, value] of Object.entries(options)) {
    const values = supported.get(name)?.slice(1);
    if (!values)
      throw new UriError(
        `${/^\w{1,40}$/.test(name) ? `the option ${name}` : 'an option'} is not supported: remove it`,
      );
    // An empty value, as from an unset variable of a script, must not stand for a default that is less secure.
    if (value === '' && name.startsWith('ssl'))
      throw new UriError(`${name} is empty: give it a value or remove it`);
    if (values.length > 0 && !values.includes(value))
      throw new UriError(`${name} must be ${values.join(' or ')}`);
  }
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== ''));
}

/** The options of a URI, of which later ones override earlier ones; undefined if it is malformed. */
function optionsIn(text: string): [name: string, value: string][] | undefined {
  const [whole, start = '', hosts = '', path = '/', query = ''] =
    URI.exec(text.replace(/#|%(?![\da-f]{2})/gi, encodeURIComponent)) ?? [];
  if (whole === undefined || text.includes('%00')) return undefined;
  try {
    // The parser knows no lists of hosts, so a list passes as one name. It does not get the options, since it would
    // open the files that they name.
    const oneName = hosts.includes(',') ? hosts.replace(/[:[\]]/g, encodeURIComponent) : hosts;
    const { database: dbname, host, password, port, user } = parse(start + oneName + path);
    const parts = Object.entries({ dbname, host, password, port, user });
    return [
      ...parts.filter((part): part is [string, string] => Boolean(part[1])),
      ...new URLSearchParams(query),
    ];
  } catch {
    return undefined;
  }
}
