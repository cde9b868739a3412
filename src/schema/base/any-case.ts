import type { JsonSchema } from './json-schema.ts';

const RULE = 'self.upperAscii() in ';
const MESSAGE = 'must be one of ';
/** The longest word. The API server needs a bound to estimate the cost of the rule. */
const MAX_WORD_LENGTH = 32;

/**
 * A CEL rule that accepts these words in any letter case. A CustomResourceDefinition has it instead of `enum`, which
 * accepts only one spelling of each word.
 */
export function inAnyCase(
  words: readonly string[],
): Pick<JsonSchema, 'maxLength' | 'x-kubernetes-validations'> {
  const rule = `${RULE}[${words.map((word) => `'${word.toUpperCase()}'`).join(', ')}]`;
  return {
    maxLength: MAX_WORD_LENGTH,
    'x-kubernetes-validations': [{ rule, message: MESSAGE + words.join(', ') }],
  };
}

/** The words that `inAnyCase` allows in a field; undefined for other fields. */
export function wordsOf(field: Pick<JsonSchema, 'x-kubernetes-validations'>): string[] | undefined {
  const found = field['x-kubernetes-validations']?.find(({ rule }) => rule.startsWith(RULE));
  return found?.message.slice(MESSAGE.length).split(', ');
}
