/** Where a warning goes. */
export interface Warnings {
  write(text: string): unknown;
}

/** The default output format of each command. Earlier releases also accepted it as a value of `-o`. */
const DEFAULT_OUTPUT: Readonly<Record<string, string>> = {
  calls: 'table',
  get: 'table',
  plan: 'text',
};

const NODE = /^(?:no|nodes?)$/i;
const POD = /^(?:po|pods?)$/i;

/** The words after the name of a command, with those of earlier releases replaced. */
export function upgradedArguments(command: string, argv: readonly string[], stderr: Warnings): string[] {
  if (command === 'status') return withWideForTable(argv);
  const words = withoutDefaultOutput(command, argv);
  if (command === 'cordon') return withJoinedKind(words);
  // `uncordon` took a reason, and ignored it.
  if (command === 'uncordon')
    return withJoinedKind(
      withJoinedValues(words, ['--reason']).filter((word) => !word.startsWith('--reason=')),
    );
  const tag = command === 'calls' ? words.findIndex((word) => /^--tag(?:=|$)/.test(word)) : -1;
  if (tag < 0) return words;
  stderr.write('warning: --tag is deprecated: use --shard\n');
  return words.map((word) => word.replace(/^--tag(?==|$)/, '--shard'));
}

/** Whether an operand of `cordon` says that it is a node: `node/NAME`. */
export function namesNode(operand: string): boolean {
  return operand.includes('/') && NODE.test(operand.slice(0, operand.indexOf('/')));
}

/** The words with `OPTION VALUE` written as `OPTION=VALUE`. */
export function withJoinedValues(argv: readonly string[], options: readonly string[]): string[] {
  return joined(argv, '=', (word) => options.includes(word));
}

/** The words without an `-o` that names the default. */
export function withoutDefaultOutput(command: string, argv: readonly string[]): string[] {
  const format = DEFAULT_OUTPUT[command];
  if (format === undefined) return [...argv];
  const isPair = (at: number): boolean =>
    ['-o', '--output'].includes(argv[at] ?? '') && argv[at + 1] === format;
  const single = [`-o${format}`, `--output=${format}`];
  return argv.filter((word, at) => !single.includes(word) && !isPair(at) && !isPair(at - 1));
}

/** Turns `status -o table`, which used to print all tables, into `-o wide`. */
function withWideForTable(argv: readonly string[]): string[] {
  return argv.map((word, at) =>
    ['-o', '--output'].includes(argv[at - 1] ?? '')
      ? word.replace(/^table$/, 'wide')
      : word.replace(/^(-o|--output=)table$/, '$1wide'),
  );
}

/** Joins `node NAME` into `node/NAME`, and `pod NAME` into `pod/NAME`. */
function withJoinedKind(argv: readonly string[]): string[] {
  return joined(argv, '/', (word, at) => {
    const isValue = /^(?:-n|--[a-z]+)$/.test(argv[at - 1] ?? '');
    return (NODE.test(word) || POD.test(word)) && !isValue && argv[at + 1]?.startsWith('-') === false;
  });
}

function joined(
  argv: readonly string[],
  separator: string,
  isFirst: (word: string, at: number) => boolean,
): string[] {
  const words: string[] = [];
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at] ?? '';
    words.push(at + 1 < argv.length && isFirst(word, at) ? `${word}${separator}${argv[++at] ?? ''}` : word);
  }
  return words;
}
