// Keeps a YAML text within the memory of the process: by its size before it is parsed, and by what its aliases expand to.

import { isCollection, isScalar, visit, type Document, type Node } from 'yaml';

/** How deeply lists and maps may be nested. The limit is needed because the checks of a document are recursive. */
const MAX_DEPTH = 64;
/** Aliases of aliases could expand a small file to more values than can be checked in a few seconds. */
const MAX_ALIASED_VALUES = 1_000_000;
const MAX_KEY_LENGTH = 1024;
/** The memory for parsing and checking one character, and what a line break or punctuation mark adds at worst. */
const CHARACTER_BYTES = 80;
const MARK_BYTES = 2048;
/** The characters that may begin a node or an error. The quotation marks around a word, as in JSON, do not. */
const MARK = /[\n,:?[\]{}&*!%\\-]|\.{3}|\r(?!\n)|["'](?![\w:,\r\n])/g;

export const TOO_DEEP = `lists, maps and merge keys are nested more than ${MAX_DEPTH} deep`;

/** Thrown to stop reading a YAML text, as when it exceeds a bound. */
export class YamlRefusal extends Error {
  readonly offset: number;

  constructor(offset: number | undefined, message: string) {
    super(message);
    this.offset = offset ?? 0;
  }
}

/** Bounds the time and the memory that one YAML text takes. The constructor and `expand` throw YamlRefusal. */
export class YamlBounds {
  readonly #memoryBytes: number;
  #usedBytes = 0;
  #aliasedValues = 0;

  constructor(text: string, memoryBytes: number) {
    this.#memoryBytes = memoryBytes;
    this.#take(text.length * CHARACTER_BYTES, 0);
    for (const marks = new RegExp(MARK); marks.test(text);) this.#take(MARK_BYTES, 0);
  }

  /**
   * Replaces each alias by the node of its anchor. The library's `maxAliasCount` cannot do this job: it lets aliases of empty lists
   * double without limit, and searches the whole document for each alias.
   */
  expand(document: Document): void {
    const anchors = new Map<string, Node>();
    /** Where the last alias is. A node that is written before it is being repeated. */
    let aliasAt = 0;
    const refusal = (node: Node, message: string): Error =>
      new YamlRefusal(Math.max(startOf(node), aliasAt), message);
    visit(document, {
      Alias: (_role, alias, parents) => {
        const { source } = alias;
        const anchor = anchors.get(source);
        aliasAt = startOf(alias);
        if (anchor === undefined)
          throw refusal(alias, `*${source} is an alias without an anchor: if it is text, put it in quotes`);
        if (parents.includes(anchor)) throw refusal(alias, `the alias *${source} is part of its own anchor`);
        return anchor;
      },
      Value: (role, node, parents) => {
        const length = isScalar(node) ? (node.source?.length ?? 0) : 0;
        if (role === 'key' && (isCollection(node) || length > MAX_KEY_LENGTH))
          throw refusal(node, `a key must be text of at most ${MAX_KEY_LENGTH} characters`);
        if (parents.filter(isCollection).length > MAX_DEPTH) throw refusal(node, TOO_DEEP);
        if (startOf(node) < aliasAt) {
          if (++this.#aliasedValues > MAX_ALIASED_VALUES)
            throw refusal(node, `aliases expand to more than ${MAX_ALIASED_VALUES} values`);
          this.#take(MARK_BYTES / 4 + length * CHARACTER_BYTES, aliasAt);
        } else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
  }

  #take(bytes: number, offset: number): void {
    this.#usedBytes += bytes;
    if (this.#usedBytes <= this.#memoryBytes) return;
    const mib = Math.floor(this.#memoryBytes / 2 ** 20);
    throw new YamlRefusal(
      offset,
      `the file is too large for the ${mib} MiB of memory that are available: shorten it, for example with a number table, or add memory`,
    );
  }
}

function startOf({ range }: Node): number {
  return range?.[0] ?? 0;
}
