import {
  isScalar,
  LineCounter,
  parseAllDocuments,
  visit,
  type Document,
  type ErrorCode,
  type ParsedNode,
  type Tags,
} from 'yaml';
import { isUndecoded, NOT_UTF8 } from '../common/undecoded.ts';
import { PROCESS_MEMORY } from './memory-shares.ts';
import { TOO_DEEP, YamlBounds, YamlRefusal } from './yaml-bounds.ts';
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

/** Further errors are not reported. */
const MAX_ERRORS = 1_000;

/** For mistakes that the parser describes in the terms of the YAML specification. */
const ADVICE: Partial<Record<ErrorCode, string>> = {
  BLOCK_AS_IMPLICIT_KEY: 'check the indentation, and put a value with ": " in quotes',
  MULTILINE_IMPLICIT_KEY: 'check the indentation, and that a colon and a space follow each name',
  BAD_SCALAR_START: 'put the value in quotes',
  RESOURCE_EXHAUSTION: TOO_DEEP,
  BAD_ALIAS: 'put a value that starts with * or & in quotes',
};

/** What pasting leaves in a line, and what the parser does not name as the cause of its error. */
const PASTED: readonly (readonly [RegExp, string])[] = [
  [/^ *\t/, 'the line is indented with a tab: use spaces'],
  [/\u00a0/, 'the line has a no-break space (U+00A0): use an ordinary one'],
  [/\0/, `the line ${NOT_UTF8}`],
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
  const lines = new LineCounter();
  const lineAt = (offset: number): number => lines.linePos(offset).line || 1;
  try {
    const bounds = new YamlBounds(given, memoryBytes);
    const text = given.replace(/\r\n?/g, '\n');
    const parsed = parse(text, version, lines);
    const found = 'empty' in parsed ? parsed.errors : parsed.flatMap((document) => document.errors);
    const errors = new Map<number, YamlError>();
    for (const { code, message, pos } of found.slice(0, MAX_ERRORS)) {
      const line = lineAt(pos[0]);
      // The further errors of a line follow from its first.
      if (errors.has(line)) continue;
      const row = text.slice(lines.lineStarts[line - 1], lines.lineStarts[line]);
      const pasted = PASTED.find(([pattern]) => pattern.test(row))?.[1];
      errors.set(line, { line, message: pasted ?? [message, ADVICE[code] ?? []].flat().join(': ') });
    }
    if (errors.size > 0) return { documents: [], errors: [...errors.values()] };
    for (const document of parsed) {
      bounds.expand(document);
      checkScalars(document, text);
    }
    return { documents: parsed.flatMap((document) => contentOf(document, lineAt) ?? []), errors: [] };
  } catch (error) {
    if (!(error instanceof YamlRefusal)) throw error;
    return { documents: [], errors: [{ line: lineAt(error.offset), message: error.message }] };
  }
}

function parse(
  text: string,
  version: YamlVersion,
  lineCounter: LineCounter,
): ReturnType<typeof parseAllDocuments<ParsedNode>> {
  // A text may have an error for each character, and their stack traces would take most of the memory.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    // `uniqueKeys` is off because the parser would compare each key with all others. `checkScalars` finds repeated keys.
    return parseAllDocuments(text, {
      version,
      lineCounter,
      merge: true,
      customTags: plainTags,
      resolveKnownTags: false,
      logLevel: 'error',
      prettyErrors: false,
      uniqueKeys: false,
    });
  } catch (error) {
    throw error instanceof RangeError ? new YamlRefusal(lineCounter.lineStarts.at(-1), TOO_DEEP) : error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** The values of a parsed document; undefined if it is empty. */
function contentOf(document: Document.Parsed, lineAt: (offset: number) => number): YamlDocument | undefined {
  const lineOf = (path: string): number => lineAt(offsetOf(document, path));
  try {
    const value = valueOf(document, ['key']);
    return value === null ? undefined : { value, typed: valueOf(document, ['key', 'value']), lineOf };
  } catch (error) {
    // A merge key has no map.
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

/** Throws YamlRefusal for a repeated key, and for a name or value that did not decode. */
function checkScalars(document: Document.Parsed, text: string): void {
  visit(document, {
    Map(_role, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        if (seen.has(key.value)) throw new YamlRefusal(key.range?.[0], 'Map keys must be unique');
        seen.add(key.value);
      }
    },
    Scalar(_role, { range, source = '' }) {
      // A value of several lines is a file, such as a table in a ConfigMap, whose own reader knows which parts are in use.
      if (range && !source.includes('\n') && isUndecoded(text.slice(range[0], range[1])))
        throw new YamlRefusal(range[0], `the line ${NOT_UTF8}`);
    },
  });
}

/** The value of a document, in which numbers and flags in these roles are the text that was typed. Changes the document. */
function valueOf(document: Document.Parsed, asTyped: readonly ('key' | 'value')[]): unknown {
  visit(document, (role, node) => {
    if (!isScalar(node) || !asTyped.includes(role === 'key' ? 'key' : 'value')) return;
    if (typeof node.value === 'number' || typeof node.value === 'boolean') node.value = node.source;
  });
  return document.toJS();
}
