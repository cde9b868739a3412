import type { DialogRecord } from '../../dialog/record/record.ts';
import type { RecordHolder } from '../base/edit-key.ts';
import type { Outbox } from '../transactions/outbox.ts';
import type { Description } from './engines/relay-engine.ts';
import type { RelayAddress } from '../../dialog/record/relay-address.ts';
import type { SessionCommands } from './session-commands.ts';

/** A call whose messages can be held. */
export interface RelayedCall extends RecordHolder {
  readonly outbox: Outbox;
}

/** Descriptions for one relay. */
export interface Attempt {
  readonly relay: RelayAddress;
  readonly descriptions: readonly Description[];
  /** Whether the relay has no session of the call yet. */
  readonly isNew: boolean;
}

interface Translated {
  readonly relay: RelayAddress | undefined;
  readonly sdps: readonly string[];
}

/** Tries one relay after the other for a call. */
export class RelayAttempts {
  readonly #commands: SessionCommands;

  constructor(commands: SessionCommands) {
    this.#commands = commands;
  }

  /**
   * Gives descriptions of a call to the first relay that takes them, and holds the later messages of the call until then. `use` gets
   * the relay's version of each description, and none if all relays fail.
   */
  ask(call: RelayedCall, attempts: readonly Attempt[], use: (result: Translated) => void): void {
    call.outbox.after<Translated>(this.#try.bind(this, call.record, attempts), use);
  }

  #try(
    record: DialogRecord,
    [first, ...others]: readonly Attempt[],
    done: (result: Translated) => void,
  ): void {
    if (!first) {
      done({ relay: undefined, sdps: [] });
      return;
    }
    const { descriptions, isNew, relay } = first;
    this.#commands.describe(record, relay, descriptions, (sdps) => {
      // A silent relay may still create the session later, so that session is ended.
      if (!sdps && isNew) this.#commands.end(record, relay);
      if (sdps) done({ relay, sdps });
      else this.#try(record, others, done);
    });
  }
}
