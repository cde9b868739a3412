import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import pg from 'pg';
import { until } from '../../workbench/until.ts';
import { TestAuthority } from '../test-authority.ts';

/** PostgreSQL refuses to run as root. */
const USER = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const PORT = 15_432;

export const PASSWORD = 'p/ss-of-billing';

/** A PostgreSQL server of Debian's package, with its own files. */
export class Postgres {
  readonly uri: string;
  readonly uriFile: string;
  readonly caFile: string;
  /** The same CA's certificate for the user `rehome`, and its key. */
  readonly client: { crt: string; key: string };
  readonly #folder = mkdtempSync(join(tmpdir(), 'postgres-'));
  readonly #programs: string;
  readonly #address: string;
  #server: ChildProcess | undefined;

  constructor(address: string) {
    const [initdb] = globSync('/usr/lib/postgresql/*/bin/initdb');
    if (!initdb) throw new Error('PostgreSQL is not there (Debian package postgresql)');
    this.#programs = dirname(initdb);
    this.#address = address;
    if (USER) chownSync(this.#folder, USER.uid, USER.gid);
    this.uri = `postgresql://rehome:${encodeURIComponent(PASSWORD)}@${address}:${PORT}/postgres`;
    this.uriFile = this.file('uri', `${this.uri}\n`);
    const options = ['-D', 'data', '-U', 'rehome', '-E', 'UTF8', '--no-locale', '--no-sync'];
    execFileSync(initdb, [...options, '--pwfile', this.file('password', PASSWORD), '-A', 'password'], {
      ...USER,
      cwd: this.#folder,
    });
    this.file('data/pg_hba.conf', 'host all all 127.0.0.0/8 scram-sha-256\n');
    this.file('data/postgresql.conf', "ssl = on\nssl_ca_file = '../ca.crt'\n");
    this.caFile = join(this.#folder, 'ca.crt');
    this.client = { crt: join(this.#folder, 'rehome.crt'), key: join(this.#folder, 'rehome.key') };
    this.renewAuthority();
  }

  /** Writes a new CA and its certificates. A running server gets them with `configure`. */
  renewAuthority(): void {
    const authority = new TestAuthority();
    this.file('ca.crt', authority.certificate);
    for (const [name, folder] of Object.entries({ server: 'data', rehome: '.' })) {
      const identity = authority.issue(name, `IP:${this.#address},DNS:billing.test`);
      for (const kind of ['crt', 'key'])
        this.file(`${folder}/${name}.${kind}`, readFileSync(join(identity, `tls.${kind}`), 'utf8'));
    }
    authority.remove();
  }

  /** Restarts the server with these settings, and this rule for all but the database `postgres`. */
  async configure(settings = '', rule = 'host all all all scram-sha-256'): Promise<void> {
    this.file('data/postgresql.auto.conf', `${settings}\n`);
    this.file('data/pg_hba.conf', `host postgres all all scram-sha-256\n${rule}\n`);
    await this.#stop('SIGINT');
    await this.start();
  }

  /** Writes a file that goes with the server, and returns its path. */
  file(name: string, content: string): string {
    const path = join(this.#folder, name);
    writeFileSync(path, content, { mode: 0o600 });
    if (USER) chownSync(path, USER.uid, USER.gid);
    return path;
  }

  async start(): Promise<void> {
    // Only processes are killed, so nothing needs to be synced.
    const options = ['-D', 'data', '-h', this.#address, '-p', String(PORT), '-k', this.#folder, '-F'];
    const isUp = (): Promise<boolean> => {
      // It refuses to start while processes of a killed server are left.
      this.#server ??= spawn(join(this.#programs, 'postgres'), options, {
        ...USER,
        cwd: this.#folder,
        stdio: 'ignore',
      }).once('exit', () => (this.#server = undefined));
      return this.query('SELECT 1').then(
        () => true,
        () => false,
      );
    };
    await until(isUp, 60_000, 'PostgreSQL to start');
  }

  /** Kills the server and all its processes. */
  async kill(): Promise<void> {
    const server = this.#server;
    server.kill('SIGSTOP');
    const children = readFileSync(`/proc/${server.pid}/task/${server.pid}/children`, 'utf8').match(/\d+/g);
    for (const pid of [...children, server.pid]) process.kill(Number(pid), 'SIGKILL');
    await once(server, 'exit');
  }

  /** The URI of another database of this server. */
  uriOf(name: string): string {
    return this.uri.replace(/postgres$/, name);
  }

  async query(text: string, name = 'postgres'): Promise<Record<string, unknown>[]> {
    const client = new pg.Client(this.uriOf(name));
    await client.connect();
    return (await client.query(text).finally(() => client.end())).rows;
  }

  /** The statements that make a table again, with its rows. */
  dump(table: string): string[] {
    const options = ['--column-inserts', '--no-owner', '--table', table, this.uri];
    const script = execFileSync(join(this.#programs, 'pg_dump'), options, { encoding: 'utf8' });
    return script.match(/^(?:CREATE|ALTER|INSERT) [^]*?;$/gm) ?? [];
  }

  async remove(): Promise<void> {
    await this.#stop('SIGQUIT');
    rmSync(this.#folder, { recursive: true });
  }

  async #stop(signal: NodeJS.Signals): Promise<void> {
    if (this.#server?.kill(signal)) await once(this.#server, 'exit');
  }
}
