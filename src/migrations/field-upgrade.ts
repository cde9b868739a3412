import { fieldIn, isPlainObject } from '../common/plain-object.ts';

/** A field that stored objects may have, and that the schemas no longer have. The CRDs keep it, or the API server would prune it. */
export interface DeprecatedField {
  /** From the root of the document. */
  readonly path: string;
  /** Its JSON Schema. */
  readonly json: object;
  /**
   * The sibling field that replaces it. The API server fills in that field's `default`, which therefore counts as
   * unset.
   */
  readonly renamed?: {
    readonly to: string;
    readonly default?: unknown;
    readonly convert?: (value: unknown) => unknown;
  };
  /** What to know of a field that is not renamed. */
  readonly advice?: string;
}

/** The part of a JSON Schema that has the fields. */
interface ObjectSchema {
  properties?: Record<string, ObjectSchema>;
}

type Holder = Record<string, unknown>;

/** The document with today's fields in the place of deprecated ones. The given one is not changed. */
export function upgraded<T>(document: T, fields: readonly DeprecatedField[]): T {
  const used = fields.filter((field) => holderOf(document, field) !== undefined);
  if (used.length === 0) return document;
  const copy = structuredClone(document);
  for (const field of used) replace(holderOf(copy, field) ?? {}, field);
  return copy;
}

/** The schema of a document with the deprecated fields added. */
export function withDeprecated<T extends ObjectSchema>(schema: T, fields: readonly DeprecatedField[]): T {
  const copy = structuredClone(schema);
  for (const field of fields) {
    let parent: ObjectSchema | undefined = copy;
    for (const step of parentsOf(field)) parent = parent?.properties?.[step];
    if (parent?.properties === undefined) throw new Error(`there is no place for ${field.path}`);
    const described: object = { description: `Deprecated: ${adviceOn(field)}.`, ...field.json };
    parent.properties[nameOf(field)] = described;
  }
  return copy;
}

function replace(holder: Holder, field: DeprecatedField): void {
  const { renamed } = field;
  const value = holder[nameOf(field)];
  Reflect.deleteProperty(holder, nameOf(field));
  if (renamed === undefined || value === null) return;
  const isSet = (holder[renamed.to] ?? renamed.default) !== renamed.default;
  if (!isSet) holder[renamed.to] = renamed.convert?.(value) ?? value;
}

/** The object in a document that has the field; undefined if the document does not use it. */
function holderOf(document: unknown, field: DeprecatedField): Holder | undefined {
  const parent = parentsOf(field).reduce(fieldIn, document);
  return isPlainObject(parent) && Object.hasOwn(parent, nameOf(field)) ? parent : undefined;
}

function parentsOf({ path }: DeprecatedField): string[] {
  return path.split('.').slice(0, -1);
}

function nameOf({ path }: DeprecatedField): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

function adviceOn({ advice = '', renamed }: DeprecatedField): string {
  return renamed === undefined ? advice : `use ${renamed.to}`;
}
