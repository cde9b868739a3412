import { findOpen } from '../../dialog/open-request.ts';
import { otherLeg, type LegIndex } from '../../dialog/record.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { Call } from '../calls/call.ts';
import type { Ways } from '../cluster/ways.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { Transactions } from '../transactions/transactions.ts';

/** Dependencies of `repeatAnswer`. */
interface AnswerParts {
  readonly ways: Ways;
  readonly transactions: Transactions;
  readonly wheel: TimingWheel;
}

/**
 * Repeats the 2xx to an INVITE of leg `from` that came over UDP, until its ACK comes (RFC 3261 §13.3.1.4). Over UDP, the other
 * endpoint does so itself; over other transports, many do not.
 */
export function repeatAnswer(parts: AnswerParts, call: Call, from: LegIndex, server: ServerHandle): void {
  if (server.flow.transport !== 'UDP' || call.record.legs[otherLeg(from)].transport === 'UDP') return;
  const { ways, transactions, wheel } = parts;
  const { t1, t2 } = transactions.timers;
  const wait = (intervalMs: number, leftMs: number): void => {
    wheel.set(intervalMs, () => {
      const { phase, record } = call;
      const answer = findOpen(record, from, 'INVITE', server.request.cseq)?.answer ?? '';
      // The next owner of the call repeats it, too.
      const mayAct = phase.name === 'finishing' || (phase.name === 'up' && ways.mayRefresh(record));
      if (answer === '' || leftMs <= 0 || !mayAct) return;
      transactions.respond(server, 200, answer);
      wait(Math.min(2 * intervalMs, t2), leftMs - intervalMs);
    });
  };
  wait(t1, 64 * t1);
}
