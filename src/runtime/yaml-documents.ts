import {
  isScalar,
  LineCounter,
  parseAllDocuments,
  visit,
  type Document,
  type ErrorCode,
  type Scalar,
  type Tags,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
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

/** Aliases of aliases could expand a small file to more data than a process can hold. */
const MAX_ALIAS_USES = 100;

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

/** Reads the documents of a text, with merge keys; none if it has errors. */
export function parseYaml(
  text: string,
  version: YamlVersion,
): { documents: YamlDocument[]; errors: YamlError[] } {
  const lines = new LineCounter();
  const lineAt = (offset: number): number => lines.linePos(offset).line;
  const rows = text.split(/\r\n?|\n/);
  const parsed = parseAllDocuments(rows.join('\n'), {
    version,
    merge: true,
    customTags: withoutTimes,
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
  });
  const errors = parsed
    .flatMap((document) => errorsOf(document, lineAt))
    .map(({ line, message }) => ({
      line,
      message: PASTED.find(([pattern]) => pattern.test(rows[line - 1] ?? ''))?.[1] ?? message,
    }));
  if (errors.length > 0) return { documents: [], errors };
  const documents: YamlDocument[] = [];
  for (const document of parsed) {
    const lineOf = (path: string): number => lineAt(offsetOf(document, path));
    try {
      const value = valueOf(document, ['key']);
      if (value !== null) documents.push({ value, typed: valueOf(document, ['key', 'value']), lineOf });
    } catch (error) {
      // Aliases expand to too much data, or a merge key has no map.
      return { documents: [], errors: [{ line: lineOf(''), message: (error as Error).message }] };
    }
  }
  return { documents, errors };
}

/** For kubectl, dates and times such as 2026-12-24 and 1:30 are strings. */
function withoutTimes(tags: Tags): Tags {
  return tags.filter(
    (each) => typeof each === 'string' || (each.format !== 'TIME' && !each.tag.endsWith(':timestamp')),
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
    },
    Alias(_key, alias, parents) {
      const { source, range } = alias;
      const anchor = anchors.get(source);
      // The parser would search the document for it at each use.
      alias.resolve = () => anchor;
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

/** The value of a document, in which numbers and flags in these roles are the text that was typed. Changes the document. */
function valueOf(document: Document.Parsed, asTyped: readonly ('key' | 'value')[]): unknown {
  visit(document, (role, node) => {
    if (!isScalar(node) || !asTyped.includes(role === 'key' ? 'key' : 'value')) return;
    if (typeof node.value === 'number' || typeof node.value === 'boolean') node.value = node.source;
  });
  return document.toJS({ maxAliasCount: MAX_ALIAS_USES });
}
