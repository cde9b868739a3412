// Two places for the state of a conversation. `key()` is what the next agent needs to go on, and `load()` is undefined if a key is unknown.
import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A file in a folder that all agents share, which stands for your database. */
export function inFolder(folder, id = randomUUID()) {
  const file = join(folder, id);
  const load = () => {
    try {
      return /^[\w-]+$/.test(id) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
    } catch {
      return undefined;
    }
  };
  // With a database, make each change conditional on the attempt, in one transaction.
  const save = (changes) => {
    const draft = `${file}.${randomUUID()}`;
    writeFileSync(draft, JSON.stringify({ ...load(), ...changes }));
    renameSync(draft, file);
  };
  return { id, key: () => id, load, save };
}

/** The key itself, which Rehome keeps. Agents share nothing, so none can tell that another one has finished or taken the conversation. */
export function inKey(key = `${randomUUID()}/0`) {
  const [, id, step] = /^([\w-]+)\/(\d+)$/.exec(key) ?? [];
  const state = id && { step: Number(step), attempt: -1 };
  return {
    id,
    key: () => `${id}/${state.step}`,
    load: () => state && { ...state },
    save: (changes) => Object.assign(state, changes),
  };
}
