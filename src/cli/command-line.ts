import { parseArgs } from 'node:util';
import { didYouMean } from '../schema/base/did-you-mean.ts';
import { UsageError } from '../runtime/usage-error.ts';
import type { CommandSpec, OptionSpec } from './command-spec.ts';

/** Option of every command. */
export const HELP_OPTION: OptionSpec = { help: 'show this help', short: 'h' };

type Options = Readonly<Record<string, OptionSpec>>;
type Token = NonNullable<ReturnType<typeof parseArgs>['tokens']>[number];
type OptionToken = Extract<Token, { kind: 'option' }>;

/** The words after a command's name, read as its specification says. */
export class CommandLine {
  readonly operands: readonly string[];
  readonly wantsHelp: boolean;
  readonly #options: Options;
  readonly #given = new Map<string, string[]>();

  /** Throws UsageError. */
  constructor(spec: CommandSpec, argv: readonly string[]) {
    this.#options = { ...spec.options, help: HELP_OPTION };
    const { tokens, positionals } = parse(this.#options, argv);
    for (const token of tokens) {
      if (token.kind !== 'option') continue;
      const value = valueOf(token, this.#options);
      this.#given.set(token.name, [...this.texts(token.name), value]);
    }
    this.operands = positionals;
    this.wantsHelp = this.has('help');
    if (this.wantsHelp) return;
    this.#checkRequired();
    checkOperands(spec.operands, positionals);
  }

  /** Whether the command has this option. */
  offers(option: string): boolean {
    return Object.hasOwn(this.#options, option);
  }

  /** Whether an option was given. */
  has(option: string): boolean {
    return this.texts(option).length > 0;
  }

  /** The value of an option, else its default, else ''. */
  text(option: string): string {
    return this.texts(option).at(-1) ?? this.#options[option]?.default ?? '';
  }

  /** The values of an option that may be repeated. */
  texts(option: string): readonly string[] {
    if (!this.offers(option)) throw new Error(`the command has no option --${option}`);
    return this.#given.get(option) ?? [];
  }

  #checkRequired(): void {
    for (const [name, { isRequired = false, value = '' }] of Object.entries(this.#options))
      if (isRequired && !this.has(name)) throw new UsageError(`--${name} ${value} is missing`);
  }
}

/** `; did you mean X?` if one of the names is near. */
export function hint(name: string, names: readonly string[], prefix = ''): string {
  const near = didYouMean(name, names) ?? names.find((each) => name.length > 1 && each.startsWith(name));
  return near === undefined ? '' : `; did you mean ${prefix}${near}?`;
}

function parse(options: Options, argv: readonly string[]): { tokens: Token[]; positionals: string[] } {
  return parseArgs({
    args: [...argv],
    // Strict parsing would report errors in the words of Node.
    strict: false,
    allowPositionals: true,
    tokens: true,
    options: Object.fromEntries(
      Object.entries(options).map(([name, { value, short }]) => [
        name,
        { type: value === undefined ? 'boolean' : 'string', ...(short !== undefined && { short }) },
      ]),
    ),
  });
}

/** The value that an option was given; '' for a flag. */
function valueOf({ name, rawName, value, inlineValue }: OptionToken, options: Options): string {
  const option = Object.hasOwn(options, name) ? options[name] : undefined;
  if (option === undefined)
    throw new UsageError(`unknown option ${rawName}${hint(name, Object.keys(options), '--')}`);
  if (option.value === undefined) {
    if (value !== undefined) throw new UsageError(`${rawName} takes no value`);
    return '';
  }
  // The next option is not a value, but a negative number may be one.
  if (value === undefined || (!inlineValue && /^-[^\d]/.test(value)))
    throw new UsageError(`${rawName} needs a value: ${rawName} ${option.value}`);
  if (option.choices !== undefined && !option.choices.includes(value))
    throw new UsageError(`${rawName} must be ${option.choices.join(' or ')}, not ${value}`);
  return value;
}

/** Throws UsageError unless there are as many operands as wanted. */
function checkOperands(wanted: readonly string[], given: readonly string[]): void {
  const missing = wanted.filter((each) => !each.startsWith('['))[given.length];
  if (missing !== undefined) throw new UsageError(`${missing.replace('...', '')} is missing`);
  const extra = wanted.at(-1)?.includes('...') === true ? undefined : given[wanted.length];
  if (extra !== undefined) throw new UsageError(`unexpected argument: ${extra}`);
}

/** The name in `KIND/NAME`, which users of kubectl write. */
export function bareName(word: string): string {
  return word.slice(word.indexOf('/') + 1);
}
