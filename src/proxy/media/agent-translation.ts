import { adaptDescription } from '../../dialog/first-only/relayed-descriptions.ts';
import type { DialogRecord } from '../../dialog/record/record.ts';
import type { Description, RelayFailure } from './engines/relay-engine.ts';

/** Gives the relay of a call one description. */
export type Translate = (description: Description, settled: (outcome: string | RelayFailure) => void) => void;

/** Wraps the translation of a description in a call with an agent. `relayedOffer` is the result of the one before. */
export function forAgents(translate: Translate, record: DialogRecord, relayedOffer = ''): Translate {
  return (description, settled) => {
    const adapted = adaptDescription(record, description, relayedOffer);
    const give = (index: number, outcome: string | RelayFailure): void => {
      const step = adapted.steps[index];
      if (typeof outcome !== 'string') settled(outcome);
      else if (step) translate({ ...description, ...step }, give.bind(undefined, index + 1));
      else settled(adapted.finish(outcome));
    };
    give(0, '');
  };
}
