import {
  Alias,
  Composer,
  isMap,
  isScalar,
  LineCounter,
  visit,
  type CST,
  type Document,
  type ErrorCode,
  type Scalar,
  type Tags,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { PROCESS_MEMORY } from './memory-shares.ts';
import { YamlBounds, YamlRefusal } from './yaml-bounds.ts';
import { offsetOf } from './yaml-lines.ts';

/** A document of a YAML or JSON file that is not empty. */
export interface YamlDocument {
  value: unknown;
  /** The same value, with each number and flag as the text that was typed. */
  typed: unknown;
  /** The line of a path such as `listeners[0].port`, or of the nearest value around it. */
  lineOf: (path: string) => number;
}

/** Why a text is not YAML. The message quotes no line, which may contain a key. */
export interface YamlError {
  line: number;
  message: string;
}

/** Kubernetes reads YAML 1.1, in which `no` is false and `010` is 8. JSON is a subset of both versions. */
export type YamlVersion = '1.1' | '1.2';

/** The parser's own limit on the uses of an anchor. It counts neither merge keys nor empty values; `YamlBounds` does. */
const MAX_ALIAS_USES = 100;
const MAX_DOCUMENTS = 10_000;
/** Limits the errors that are collected. Each takes a kilobyte, and a text may have one for each character. */
const MAX_ERRORS = 1_000;

/** For mistakes that the parser describes in the terms of the YAML specification. */
const ADVICE: Partial<Record<ErrorCode, string>> = {
  BLOCK_AS_IMPLICIT_KEY: 'check the indentation, and put a value with ": " in quotes',
  MULTILINE_IMPLICIT_KEY: 'check the indentation, and that a colon and a space follow each name',
  BAD_SCALAR_START: 'put the value in quotes',
  BAD_ALIAS: 'put a value that starts with * or & in quotes',
};

/** What pasting leaves in a line, and what the parser does not name as the cause of its error. */
const PASTED: readonly (readonly [RegExp, string])[] = [
  [/^ *\t/, 'the line is indented with a tab: use spaces'],
  [/\u00a0/, 'the line has a no-break space (U+00A0): use an ordinary one'],
  [/^```/, 'the line is a code fence of Markdown: remove it'],
];

interface ParsedYaml {
  documents: YamlDocument[];
  errors: YamlError[];
}

/** Reads the documents of a text, with merge keys; none if it has errors, or needs more than `memoryBytes`. */
export function parseYaml(
  given: string,
  version: YamlVersion,
  memoryBytes: number = PROCESS_MEMORY.limitBytes,
): ParsedYaml {
  // Line breaks are normalised in pieces, because replacing millions of them at once takes forty times their size.
  const text = given.replaceAll(/.{1,65536}\n?/gs, (piece) => piece.split(/\r\n?/).join('\n'));
  const lines = new LineCounter();
  const lineAt = (offset: number): number => lines.linePos(offset).line;
  const explained = ({ line, message }: YamlError): YamlError => {
    const row = text.slice(lines.lineStarts[line - 1], lines.lineStarts[line]);
    return { line, message: PASTED.find(([pattern]) => pattern.test(row))?.[1] ?? message };
  };
  const bounds = new YamlBounds(memoryBytes);
  try {
    const parsed = compose(bounds.parse(text, lines), version);
    const errors = parsed.flatMap((document) => errorsOf(document, lineAt)).map(explained);
    if (errors.length > 0) return { documents: [], errors };
    for (const document of parsed) bounds.checkExpansion(document);
    return { documents: parsed.flatMap((document) => contentOf(document, lineAt) ?? []), errors };
  } catch (error) {
    if (!(error instanceof YamlRefusal)) throw error;
    return { documents: [], errors: [{ line: lineAt(error.offset), message: error.message }] };
  }
}

function compose(tokens: Iterable<CST.Token>, version: YamlVersion): Document.Parsed[] {
  // `uniqueKeys` is off because the parser would compare each key with all others. `repeatedKeys` checks that instead.
  const composer = new Composer({
    version,
    merge: true,
    customTags: plainTags,
    resolveKnownTags: false,
    logLevel: 'error',
    uniqueKeys: false,
  });
  // The parser has no option that limits its errors, so its private handler is wrapped.
  const reporter = composer as unknown as { onError: (...problem: unknown[]) => void };
  const { onError } = reporter;
  let errors = 0;
  reporter.onError = (source, code, message, isWarning): void => {
    if (isWarning !== true && errors++ < MAX_ERRORS) onError(source, code, message);
  };
  const documents: Document.Parsed[] = [];
  for (const token of tokens) {
    documents.push(...composer.next(token));
    if (documents.length === MAX_DOCUMENTS)
      throw new YamlRefusal(token.offset, `the file has more than ${MAX_DOCUMENTS} documents`);
    if (token.type === 'error' && errors++ >= MAX_ERRORS) break;
  }
  return [...documents, ...composer.end(true, 0)];
}

/** The values of a parsed document; undefined if it is empty. */
function contentOf(document: Document.Parsed, lineAt: (offset: number) => number): YamlDocument | undefined {
  const lineOf = (path: string): number => lineAt(offsetOf(document, path));
  try {
    const value = valueOf(document, ['key']);
    return value === null ? undefined : { value, typed: valueOf(document, ['key', 'value']), lineOf };
  } catch (error) {
    // An anchor has too many uses, or a merge key has no map.
    throw new YamlRefusal(offsetOf(document, ''), (error as Error).message);
  }
}

/**
 * Removes the tags for dates and times, so that 2026-12-24 and 1:30 stay strings, as they do for kubectl. Also removes
 * the tag for ordered maps, whose check takes quadratic time; they are read as lists.
 */
function plainTags(tags: Tags): Tags {
  return tags.filter(
    (each) => typeof each === 'string' || (each.format !== 'TIME' && !/:(?:timestamp|omap)$/.test(each.tag)),
  );
}

/** The first error of each line: the others follow from it. Ties each alias to its anchor. */
function errorsOf(document: Document.Parsed, lineAt: (offset: number) => number): YamlError[] {
  const errors = document.errors.map(({ code, message, pos: [offset] }) => ({
    line: lineAt(offset),
    message: [message, ADVICE[code]].filter((each) => each !== undefined).join(': '),
  }));
  const anchors = new Map<string, Scalar | YAMLMap | YAMLSeq>();
  visit(document, {
    Value(_key, node) {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      for (const { range } of isMap(node) ? repeatedKeys(node) : [])
        errors.push({ line: lineAt(range?.[0] ?? 0), message: 'Map keys must be unique' });
    },
    Alias(_key, alias, parents) {
      const { source, range } = alias;
      const anchor = anchors.get(source);
      if (anchor) tie(alias, anchor);
      const line = lineAt(range?.[0] ?? 0);
      if (anchor === undefined)
        errors.push({
          line,
          message: `*${source} is an alias without an anchor: if it is text, put it in quotes`,
        });
      else if (parents.some((each) => each === anchor))
        errors.push({ line, message: `the alias *${source} is part of its own anchor` });
    },
  });
  const seen = new Set<number>();
  return errors.filter(({ line }) => !seen.has(line) && seen.add(line));
}

/**
 * Binds an alias to its anchor, for which the parser would otherwise search the document at each use. The parser still
 * counts the uses, except those by merge keys.
 */
function tie(alias: Alias, anchor: Scalar | YAMLMap | YAMLSeq): void {
  alias.resolve = () => anchor;
  alias.toJSON = (key, context) =>
    new Alias(alias.source).toJSON(key, context && { ...context, aliasResolveCache: [anchor] });
}

function repeatedKeys({ items }: YAMLMap): Scalar[] {
  const seen = new Set<unknown>();
  return items.flatMap(({ key }) => {
    if (!isScalar(key)) return [];
    if (seen.has(key.value)) return [key];
    seen.add(key.value);
    return [];
  });
}

/** The value of a document, in which numbers and flags in these roles are the text that was typed. Changes the document. */
function valueOf(document: Document.Parsed, asTyped: readonly ('key' | 'value')[]): unknown {
  visit(document, (role, node) => {
    if (!isScalar(node) || !asTyped.includes(role === 'key' ? 'key' : 'value')) return;
    if (typeof node.value === 'number' || typeof node.value === 'boolean') node.value = node.source;
  });
  return document.toJS({ maxAliasCount: MAX_ALIAS_USES });
}
