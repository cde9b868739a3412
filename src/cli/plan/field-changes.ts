import { isPlainObject } from '../../common/plain-object.ts';
import { canonicalText } from '../../reconcile/digest.ts';
import { isEqual } from '../../reconcile/equal.ts';
import type { Draft, Schema } from '../../schema/base/schema.ts';
import { shownUrl } from '../../schema/routing/service-settings.ts';

/** A field that differs between two documents. */
export interface FieldChange {
  /** With the names of list entries, such as `listeners[public].port`. */
  field: string;
  /** Such as `info -> debug`, or `added`. */
  change: string;
  /** Why running pods cannot take the change; absent if they can. */
  restart?: string;
}

type Shape = Pick<Schema<unknown>, 'json' | 'members'>;
type Entry = Readonly<Record<string, unknown>>;

/** A field with its schema. `restart` is the schema's reason why a change of it needs a restart, if there is one. */
interface Place {
  shape: Shape;
  field: string;
  restart: string | undefined;
}

/** The fields whose values are not shown, since plans end up in the logs of pipelines. */
const HIDDEN = /\.(secret|token|adminToken|password|env\[.*\]\.value)$/;
const MAX_NAMED = 3;

/** The changes between two values of a schema, whatever their spelling was. */
export function fieldChanges<T>(schema: Schema<T>, before: Draft<T>, after: Draft<T>): FieldChange[] {
  return compare({ shape: schema, field: '', restart: undefined }, schema.write(before), schema.write(after));
}

function compare(place: Place, before: unknown, after: unknown): FieldChange[] {
  if (isEqual(before, after)) return [];
  const { json, members } = place.shape;
  if (json.type === 'array') {
    const lists = [(before ?? []) as Entry[], (after ?? []) as Entry[]] as const;
    if (members === undefined) return [changeAt(place, listChange(...lists))];
    const [key] = json['x-kubernetes-list-map-keys'] ?? [];
    return key === undefined ? comparePositions(place, ...lists) : compareNamed(place, key, ...lists);
  }
  if (members !== undefined)
    return compareFields(place, before as Entry | undefined, after as Entry | undefined);
  return [changeAt(place, HIDDEN.test(place.field) ? 'changed' : `${shown(before)} -> ${shown(after)}`)];
}

function compareFields(place: Place, before: Entry | undefined, after: Entry | undefined): FieldChange[] {
  const changes = (place.shape.members ?? []).flatMap(({ key, field }) => {
    const path = place.field === '' ? key : `${place.field}.${key}`;
    const inner = { shape: field.schema, field: path, restart: place.restart ?? field.restart };
    return compare(inner, before?.[key], after?.[key]);
  });
  // If no field differs, an empty section was added or removed, which turns something on or off.
  return changes.length > 0 ? changes : [changeAt(place, before === undefined ? 'added' : 'removed')];
}

/**
 * Compares two lists whose entries are named by `key`. If a change of the key needs a restart, as with the name of a
 * listener, so does adding or removing an entry.
 */
function compareNamed(place: Place, key: string, before: Entry[], after: Entry[]): FieldChange[] {
  const [former, current] = [before, after].map((all) => new Map(all.map((entry) => [entry[key], entry])));
  const restart = place.restart ?? place.shape.members?.find((each) => each.key === key)?.field.restart;
  const changes = [...new Set([...before, ...after].map((entry) => entry[key]))].flatMap((name) => {
    const field = `${place.field}[${String(name)}]`;
    const [was, is] = [former?.get(name), current?.get(name)];
    if (was === undefined || is === undefined)
      return [changeAt({ ...place, field, restart }, was === undefined ? 'added' : 'removed')];
    return isEqual(was, is) ? [] : compareFields({ ...place, field }, was, is);
  });
  return changes.length > 0 ? changes : [changeAt(place, 'reordered')];
}

/**
 * Compares two lists whose entries have no names. An entry that has only shifted, because others came or went, is no
 * change.
 */
function comparePositions(place: Place, before: Entry[], after: Entry[]): FieldChange[] {
  const at = (index: number): Place => ({ ...place, field: `${place.field}[${index}]` });
  const [gone, come] = [positionsMissing(before, after), positionsMissing(after, before)];
  const edited = new Set([...come].filter((index) => gone.has(index)));
  const whole = (positions: Set<number>, entries: Entry[], what: string): FieldChange[] =>
    [...positions]
      .filter((index) => !edited.has(index))
      .map((index) => changeAt(at(index), `${what}: ${shown(entries[index])}`));
  const [stayed, stay] = [
    before.filter((_, index) => !gone.has(index)),
    after.filter((_, index) => !come.has(index)),
  ];
  return [
    ...[...edited].flatMap((index) => compareFields(at(index), before[index], after[index])),
    ...whole(gone, before, 'removed'),
    ...whole(come, after, 'added'),
    ...(isEqual(stayed, stay) ? [] : [changeAt(place, 'reordered')]),
  ];
}

/** The positions of the entries that the other list does not have. */
function positionsMissing(entries: readonly unknown[], other: readonly unknown[]): Set<number> {
  const known = new Set(other.map(canonicalText));
  return new Set(entries.flatMap((entry, index) => (known.has(canonicalText(entry)) ? [] : [index])));
}

function listChange(before: readonly unknown[], after: readonly unknown[]): string {
  const part = (what: string, entries: readonly unknown[], other: readonly unknown[]): string[] => {
    const names = [...positionsMissing(entries, other)].map((index) => shown(entries[index]));
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    return names.length === 0 ? [] : [`${what} ${names.slice(0, MAX_NAMED).join(', ')}${more}`];
  };
  return [...part('removed', before, after), ...part('added', after, before)].join('; ') || 'reordered';
}

function shown(value: unknown): string {
  if (value === undefined) return '(not set)';
  if (Array.isArray(value)) return `[${value.map(shown).join(', ')}]`;
  if (typeof value === 'string' && /^https?:.*\?/.test(value)) return `${shownUrl(value)}?...`;
  if (!isPlainObject(value)) return typeof value === 'string' ? value : JSON.stringify(value);
  const fields = Object.entries(value).map(([key, each]) => `${key}: ${shown(each)}`);
  return `{${fields.join(', ')}}`;
}

function changeAt({ field, restart }: Place, change: string): FieldChange {
  return { field, change, ...(restart !== undefined && { restart }) };
}
