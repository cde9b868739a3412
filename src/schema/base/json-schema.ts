/** The subset of JSON Schema (2020-12) that settings need, with the extensions of Kubernetes. */
export interface JsonSchema {
  type?: string;
  description?: string;
  default?: unknown;
  enum?: readonly string[];
  format?: string;
  pattern?: string;
  minimum?: number;
  maximum?: number;
  minLength?: number;
  /** In characters, not in bytes. */
  maxLength?: number;
  minItems?: number;
  maxItems?: number;
  maxProperties?: number;
  /** The API server keeps an empty value, which it would otherwise drop, so that the operator can report it. */
  nullable?: true;
  items?: JsonSchema;
  oneOf?: JsonSchema[];
  properties?: Record<string, JsonSchema>;
  required?: string[];
  additionalProperties?: boolean | JsonSchema;
  /** Rules must not look into its text: up to Kubernetes 1.33, the API server takes any length into account for their cost. */
  'x-kubernetes-int-or-string'?: true;
  'x-kubernetes-list-type'?: 'map';
  'x-kubernetes-list-map-keys'?: readonly string[];
  /** Rules in CEL, for what JSON Schema cannot express. */
  'x-kubernetes-validations'?: ValidationRule[];
}

/** In CEL: a string matches a regular expression (RE2). */
export function matchesInCel(pattern: string): string {
  return `self.matches(r"${pattern}")`;
}

/** A rule in CEL, and what the API server answers when it is broken. */
export interface ValidationRule {
  rule: string;
  message: string;
  /** The field that the answer names, relative to the field of the rule. */
  fieldPath?: string;
  /** The rule also holds for new objects, where `oldSelf` is empty. */
  optionalOldSelf?: true;
}
