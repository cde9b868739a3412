// A sample operation, which ARCHITECTURE.md walks through: it sends the caller an INFO at intervals, a number of times.
import { record, uint } from '../../../../src/common/codec.ts';
import type { Runtime } from '../../../../src/proxy/base/runtime.ts';
import type { OwnRequests } from '../../../../src/proxy/calls/own-requests.ts';
import type { DefineOperation, StoredOperations } from '../../../../src/proxy/calls/stored-operations.ts';
import { MESSAGE_LEVEL } from '../../../../src/proxy/cluster/pod-message.ts';

interface Reminder {
  readonly everyMs: number;
  readonly count: number;
  readonly sent: number;
}

interface ReminderParts {
  readonly defineOperation: DefineOperation;
  readonly requests: OwnRequests;
  readonly runtime: Runtime;
}

export function buildReminders({
  defineOperation,
  requests,
  runtime,
}: ReminderParts): StoredOperations<Reminder> {
  return defineOperation({
    name: 'reminder',
    kind: 'lasting',
    level: MESSAGE_LEVEL,
    codec: record<Reminder>({ everyMs: [1, uint], count: [2, uint], sent: [3, uint] }),
    step: (state, call) => {
      if (state.sent === state.count) return { type: 'end' };
      const sent = state.sent + 1;
      const leftMs = call.record.answeredMs + sent * state.everyMs - runtime.wallMs();
      if (leftMs > 0) return { type: 'wait', ms: leftMs };
      return {
        type: 'send',
        leg: 0,
        send: (done) => {
          requests.ping(call, 0, () => done({ ...state, sent }), 'INFO');
        },
      };
    },
    // A reminder too few is better than one that is sent twice.
    resume: (state, isStale) => (isStale ? undefined : state),
  });
}
