/** An option of a command. Without `value` it is a flag. */
export interface OptionSpec {
  help: string;
  /** Placeholder of the value in the help. */
  value?: string;
  short?: string;
  default?: string;
  /** The only values that it may have. */
  choices?: readonly string[];
  isRequired?: boolean;
  /** May be given several times. */
  repeats?: boolean;
}

/** A command as help, completion and the reader of command lines know it. */
export interface CommandSpec {
  group: string;
  /** Words after the name: `POD...` one or more, `[CLUSTER]` may be left out. */
  operands: readonly string[];
  /** One line, without a full stop. */
  summary: string;
  /** Paragraphs of the help after the options. */
  notes: readonly string[];
  options: Readonly<Record<string, OptionSpec>>;
}
