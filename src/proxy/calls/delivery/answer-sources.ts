import { isInDialog } from '../../../dialog/messages/in-dialog-check.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { RepeatedAnswers } from '../../transactions/repeated-answers.ts';
import type { Calls } from '../call-table.ts';
import type { CallWriter } from '../call-writer.ts';

export interface AnswerSourcesParts {
  readonly calls: Calls;
  readonly repeatedAnswers: RepeatedAnswers;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/** Replicates the address at which an endpoint has got the copy of an ACK, so that later requests and the next owner try it, too. */
export function storeAnswerSources({ calls, repeatedAnswers, wheel, writer }: AnswerSourcesParts): void {
  repeatedAnswers.onCopy(({ callId, fromTag, toTag }, source) => {
    const dialog = { callId, fromTag: toTag, toTag: fromTag };
    // The record is changed later, since the ACK may be sent in the middle of another change.
    wheel.set(0, () => {
      const call = calls.findByTags(dialog);
      if (call?.phase.name !== 'up') return;
      const index = isInDialog(dialog, call.record.legs[0]) ? 0 : 1;
      const known = call.record.legs[index].answerSource;
      if (known?.address !== source.address || known.port !== source.port)
        writer.change(call, ({ legs }) => (legs[index].answerSource = source));
    });
  });
}
