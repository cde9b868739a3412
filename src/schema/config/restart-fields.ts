import { isPlainObject } from '../../common/plain-object.ts';
import type { ObjectMember, Schema } from '../base/schema.ts';

/** A change that a running pod cannot take. */
export interface RestartChange {
  /** As in the document, with the names of list entries: `listeners[public].port`. */
  readonly path: string;
  /** The `restart` of the field. */
  readonly why: string;
}

/**
 * A change of a document, split into what a running pod takes and what waits for a restart, according to `restart` of
 * each field.
 */
export interface SplitChange<T> {
  /** The wanted document, with the running values in all marked fields. */
  readonly live: T;
  readonly waiting: readonly RestartChange[];
}

type Shape = Pick<Schema<unknown>, 'json' | 'members'>;
type Entry = Readonly<Record<string, unknown>>;

/**
 * Splits a change into what a running pod takes, and what waits for its restart. Entries of lists are paired by their
 * key. If the key itself needs a restart, as the name of a listener does, so does adding or removing an entry.
 */
export function splitChange<T extends object>(schema: Shape, running: T, wanted: T): SplitChange<T> {
  const splitter = new Splitter();
  const live = splitter.object(schema.members ?? [], running as Entry, wanted as Entry, '') as T;
  return { live, waiting: splitter.waiting };
}

class Splitter {
  readonly waiting: RestartChange[] = [];

  object(members: readonly ObjectMember[], running: Entry, wanted: Entry, prefix: string): Entry {
    const split = members.map((member) => {
      const { key, name } = member;
      return [name, this.#member(member, running[name], wanted[name], prefix + key)] as const;
    });
    const live = Object.entries({ ...wanted, ...Object.fromEntries(split) });
    return Object.fromEntries(live.filter(([, value]) => value !== undefined));
  }

  #member({ field }: ObjectMember, running: unknown, wanted: unknown, path: string): unknown {
    const { restart, schema } = field;
    if (restart !== undefined) {
      if (JSON.stringify(running) !== JSON.stringify(wanted)) this.waiting.push({ path, why: restart });
      return running;
    }
    if (!hasMarks(schema)) return wanted;
    if (Array.isArray(running) && Array.isArray(wanted))
      return this.#list(schema, running as Entry[], wanted as Entry[], path);
    const { members = [] } = schema;
    if (isPlainObject(running) && isPlainObject(wanted))
      return this.object(members, running, wanted, `${path}.`);
    // Adding or removing a section needs a restart if one of its required fields does.
    const why = members.find((each) => each.field.restart && !each.field.optional)?.field.restart;
    if (why === undefined || running === wanted) return wanted;
    this.waiting.push({ path, why });
    return running;
  }

  #list({ json, members = [] }: Shape, running: Entry[], wanted: Entry[], path: string): Entry[] {
    const [key = 'name'] = json['x-kubernetes-list-map-keys'] ?? [];
    const pathOf = (entry: Entry): string => `${path}[${String(entry[key])}]`;
    const before = new Map(running.map((entry) => [entry[key], entry]));
    const after = new Map(
      wanted.map((entry) => {
        const former = before.get(entry[key]);
        return [entry[key], former ? this.object(members, former, entry, `${pathOf(entry)}.`) : entry];
      }),
    );
    const why = members.find(({ name }) => name === key)?.field.restart;
    if (why === undefined) return [...after.values()];
    for (const entry of [...running, ...wanted])
      if (!before.has(entry[key]) || !after.has(entry[key])) this.waiting.push({ path: pathOf(entry), why });
    return running.map((entry) => after.get(entry[key]) ?? entry);
  }
}

function hasMarks({ members = [] }: Shape): boolean {
  return members.some(({ field }) => field.restart !== undefined || hasMarks(field.schema));
}
