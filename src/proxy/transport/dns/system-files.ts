import { readFile, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

/** The highest value that resolv.conf(5) allows. */
const MAX_NDOTS = 15;
const NDOTS = 'ndots:';

/** How names without a final dot are completed, as in resolv.conf(5). */
export interface SearchRules {
  readonly domains: readonly string[];
  /** A name with fewer dots is tried with the domains first. */
  readonly ndots: number;
}

interface Reading<Content> {
  version: string | undefined;
  readonly content: Promise<Content>;
}

/** A file of the system, parsed again whenever it has changed. A missing file counts as empty. */
export class SystemFile<Content> {
  readonly #path: string;
  readonly #parse: (text: string) => Content;
  #last: Reading<Content> | undefined;

  constructor(path: string, parse: (text: string) => Content) {
    this.#path = path;
    this.#parse = parse;
  }

  async read(): Promise<Content> {
    const { ino, mtimeMs, size } = (await stat(this.#path).catch(() => undefined)) ?? {};
    const version = [ino, mtimeMs, size].join();
    if (this.#last?.version === version) return this.#last.content;
    const former = this.#last?.content;
    const content = readFile(this.#path, 'latin1').then(this.#parse, () => {
      if (ino === undefined) return this.#parse('');
      // The process may have had no descriptor left, so the file is read again next time.
      last.version = undefined;
      return former ?? this.#parse('');
    });
    const last: Reading<Content> = { version, content };
    this.#last = last;
    return content;
  }
}

/** The addresses of each name in a hosts file, by the name in lower case. */
export function parseHosts(text: string): ReadonlyMap<string, readonly string[]> {
  const hosts = new Map<string, string[]>();
  for (const [address = '', ...names] of linesOf(text)) {
    if (isIP(address) === 0) continue;
    for (const name of names.map((each) => each.toLowerCase()))
      hosts.set(name, [...new Set([...(hosts.get(name) ?? []), address])]);
  }
  return hosts;
}

/** The rules in a resolv.conf. The variables LOCALDOMAIN and RES_OPTIONS override them. */
export function parseSearchRules(
  text: string,
  { LOCALDOMAIN, RES_OPTIONS = '' }: NodeJS.ProcessEnv,
): SearchRules {
  const overrides = `${LOCALDOMAIN === undefined ? '' : `search ${LOCALDOMAIN}`}\noptions ${RES_OPTIONS}`;
  const lines = linesOf(`${text}\n${overrides}`.replaceAll(';', '#'));
  const listed = lines.findLast(([keyword]) => keyword === 'search' || keyword === 'domain')?.slice(1);
  const domains = (listed ?? [hostname().replace(/^[^.]*\.?/, '')]).map((each) => each.replace(/\.$/, ''));
  const options = lines.filter(([keyword]) => keyword === 'options').flat();
  const ndots =
    options
      .filter((option) => option.startsWith(NDOTS))
      .map((option) => parseInt(option.slice(NDOTS.length)))
      .findLast((count) => count >= 0) ?? 1;
  return { domains: domains.filter((each) => each !== ''), ndots: Math.min(ndots, MAX_NDOTS) };
}

function linesOf(text: string): string[][] {
  return text.split('\n').map((line) => line.replace(/#.*/, '').match(/\S+/g) ?? []);
}
