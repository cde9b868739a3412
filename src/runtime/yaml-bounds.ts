import {
  isAlias,
  isCollection,
  isNode,
  isPair,
  isScalar,
  Lexer,
  Parser,
  CST,
  type Document,
  type LineCounter,
  type Node,
} from 'yaml';

/** How deeply lists and maps may be nested. The limit is needed because the parser and the checks are recursive. */
const MAX_DEPTH = 64;
/** Aliases of aliases could expand a small file to more data than a process can hold. */
const MAX_ALIASED_TOKENS = 1_000_000;
const MAX_KEY_LENGTH = 1024;
/** The memory for reading and checking one token: a name, a value, a punctuation mark, a run of spaces or a line break. */
const TOKEN_BYTES = 640;
/** A value counts as a further token for so many characters. The parser builds one in double quotes character by character. */
const TOKEN_LENGTH = { plain: 64, quoted: 8 } as const;
/**
 * What a lexeme costs, in tokens. The start of a list, map or entry costs more; the lexer's mark before a value,
 * nothing.
 */
const WEIGHTS: ReadonlyMap<string, number> = new Map([
  ['[', 4],
  ['{', 4],
  ['-', 3],
  ['?', 4],
  [',', 2],
  [' ', 0.25],
  [CST.SCALAR, 0],
]);

const TOO_DEEP = `lists, maps and merge keys are nested more than ${MAX_DEPTH} deep`;

/** Thrown to stop reading a YAML text, as when it exceeds a bound. */
export class YamlRefusal extends Error {
  readonly offset: number;

  constructor(offset: number | undefined, message: string) {
    super(message);
    this.offset = offset ?? 0;
  }
}

/** The size of a value whose aliases are expanded. */
interface Extent {
  tokens: number;
  depth: number;
}

/** Bounds the time and the memory that one YAML text takes. Its methods throw YamlRefusal. */
export class YamlBounds {
  readonly #memoryBytes: number;
  readonly #anchors = new Map<unknown, Extent>();
  #tokens = 0;
  #aliasedTokens = 0;

  constructor(memoryBytes: number) {
    this.#memoryBytes = memoryBytes;
  }

  /** The syntax trees of a text. */
  *parse(text: string, lines: LineCounter): Generator<CST.Token> {
    const parser = new Parser(lines.addNewLine);
    lines.addNewLine(0);
    for (const lexeme of new Lexer().lex(text)) {
      this.#take(WEIGHTS.get(lexeme) ?? tokensIn(lexeme), parser.offset);
      yield* parser.next(lexeme);
      // The stack also has the document, and the current scalar.
      if (parser.stack.length > MAX_DEPTH + 2) throw new YamlRefusal(parser.offset, TOO_DEEP);
    }
    yield* parser.end();
  }

  /** Checks a document without errors before its aliases are expanded. */
  checkExpansion(document: Document): void {
    this.#extentOf(document.contents, document);
  }

  #extentOf(node: unknown, document: Document): Extent {
    if (!isNode(node)) return { tokens: 0, depth: 0 };
    if (isAlias(node)) return this.#expand(node.resolve(document), node.range?.[0]);
    const extent = { tokens: isScalar(node) ? tokensIn(node.source ?? '') : 1, depth: 0 };
    for (const part of partsOf(node, document)) {
      const { depth, tokens } = this.#extentOf(part, document);
      if (depth === MAX_DEPTH) throw new YamlRefusal((part as Node).range?.[0], TOO_DEEP);
      extent.tokens += tokens;
      extent.depth = Math.max(extent.depth, depth + 1);
    }
    if (node.anchor !== undefined) this.#anchors.set(node, extent);
    return extent;
  }

  #expand(anchor: unknown, offset: number | undefined): Extent {
    const extent = this.#anchors.get(anchor) ?? { tokens: 0, depth: 0 };
    this.#aliasedTokens += extent.tokens;
    if (this.#aliasedTokens > MAX_ALIASED_TOKENS)
      throw new YamlRefusal(offset, `aliases expand to more than ${MAX_ALIASED_TOKENS} tokens`);
    this.#take(extent.tokens, offset);
    return extent;
  }

  #take(tokens: number, offset: number | undefined): void {
    this.#tokens += tokens;
    if (this.#tokens * TOKEN_BYTES <= this.#memoryBytes) return;
    const mib = Math.floor(this.#memoryBytes / 2 ** 20);
    throw new YamlRefusal(
      offset,
      `the file is too large from here on for the ${mib} MiB of memory that are available: shorten it, for example with a number table, or add memory`,
    );
  }
}

function tokensIn(text: string): number {
  let tokens = 1 + Math.floor(text.length / TOKEN_LENGTH[text.startsWith('"') ? 'quoted' : 'plain']);
  // Line breaks and commas cost extra, since a value is split into lines, or at its commas if it stands for a list.
  for (let at = 1; at < text.length; at++) if (text[at] === '\n' || text[at] === ',') tokens += 1 / 4;
  return tokens;
}

/** The items of a list, or the keys and values of a map. */
function partsOf(node: Node, document: Document): unknown[] {
  const items: unknown[] = isCollection(node) ? node.items : [];
  return items.flatMap((item) => {
    if (!isPair<Node | null>(item)) return [item];
    const key = isAlias(item.key) ? item.key.resolve(document) : item.key;
    if (isCollection(key) || (key?.source ?? '').length > MAX_KEY_LENGTH)
      throw new YamlRefusal(
        item.key?.range?.[0],
        `a key must be text of at most ${MAX_KEY_LENGTH} characters`,
      );
    return [item.key, item.value];
  });
}
