// The pod as the notifier of a REFER that it carries out. It sends the referrer the first NOTIFY, and the last one with
// the result, which it retries. Afterwards, it removes the transfer from the record, and ends the dialog that is no
// longer needed.

import { replacementOf, withLeg } from '../../../dialog/record/either-leg.ts';
import { contactOf } from '../../../dialog/addresses/hop.ts';
import type { EditableLeg, Leg, LegIndex } from '../../../dialog/record/record.ts';
import type { Transfer } from '../../../dialog/record/transfer-record.ts';
import { forgetLeg } from '../../../policy/replacement/steps.ts';
import { referrerOf } from '../../../policy/replacement/transfer-steps.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { formatReason, H, reasonPhrase, type HeaderLine } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Obstacle } from '../../calls/call-rights.ts';
import type { Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import { LONGEST_TRANSFER_MS } from '../../calls/operations/operation-rules.ts';
import type { Operations } from '../../calls/operations/operations.ts';
import type { LegService, NewRequest } from '../../calls/leg-service.ts';
import type { Pacer, Turn } from '../../calls/pacer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { FormerLegs } from '../../calls/leg-swap/former-legs.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { untilCopied, type RunningTransfer } from './running-transfer.ts';

/** How often the last NOTIFY is sent at most, if it is challenged, overtaken or unanswered. */
const MAX_SENDINGS = 3;
const REPEAT_MS = 500;
/** The obstacles despite which this pod sends the NOTIFYs. With any other, the next owner does. */
const AT_THIS_POD: readonly Obstacle[] = ['noLease', 'ended'];

/** One NOTIFY. */
interface Report extends RunningTransfer {
  readonly referrer: EditableLeg;
  readonly status: number;
  readonly sendings: number;
  /** The seconds that are left of the subscription, if the referrer has asked for less than the maximum. */
  readonly seconds?: number | undefined;
  /** When the NOTIFY stops waiting for a partition to heal, by the monotonic clock. */
  readonly untilMs: number;
  readonly credentials?: readonly HeaderLine[] | undefined;
}

export interface TransferReportsParts {
  readonly closer: CallCloser;
  readonly formerLegs: FormerLegs;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly operations: Operations;
  readonly pacer: Pacer;
  readonly siteReach: SiteReach;
  readonly legService: LegService;
  readonly runtime: Runtime;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/**
 * Tells referrers how their transfers go (RFC 3515 §2.4.4), and then hangs up on the endpoint that is no longer in the
 * call.
 */
export class TransferReports {
  readonly #parts: TransferReportsParts;
  readonly #concluding = new WeakSet<Transfer>();

  constructor(parts: TransferReportsParts) {
    this.#parts = parts;
  }

  begin(running: RunningTransfer): void {
    this.#report(running, 100);
  }

  /** The referrer has renewed its subscription, or ended it with 0 seconds (RFC 6665 §4.2.1.2). */
  renew(running: RunningTransfer, seconds: number): void {
    this.#report(running, 100, seconds);
    if (seconds === 0) this.#parts.writer.change(running.call, () => (running.transfer.isUnreported = true));
  }

  /** The Contact of this pod for a referrer; '' if it lacks the listener. */
  contactFor({ record }: Call, index: LegIndex, { listener, transport }: Leg): string {
    const hop = this.#parts.listeners.hop(listener, transport);
    return hop ? contactOf(record, index, hop, { contactParams: '' }) : '';
  }

  /** Reports the final status of a transfer, once a standby has it, so that no successor can reach another result. */
  conclude(running: RunningTransfer): void {
    const { call, transfer } = running;
    if (this.#concluding.has(transfer)) return;
    this.#concluding.add(transfer);
    const { record } = call;
    untilCopied(this.#parts, running, (isCopied) => {
      // If the call has another pod's record by now, that record has its own result.
      if (call.record !== record) return;
      this.#report(running, transfer.status);
      if (!isCopied || !transfer.hasLeft || transfer.status < 300 || call.phase.name !== 'up') return;
      const reason = formatReason({ protocol: 'SIP', cause: transfer.status, text: 'Transfer failed' });
      this.#parts.closer.finishHangUp(call, { by: transfer.leg, atMs: this.#parts.runtime.wallMs(), reason });
    });
  }

  #report(running: RunningTransfer, status: number, seconds?: number): void {
    const referrer = this.#parts.writer.edit(running.call, (record) => referrerOf(record, running.transfer));
    const untilMs = this.#parts.monotonicMs() + LONGEST_TRANSFER_MS;
    if (referrer && !running.transfer.isUnreported)
      this.#queue({ ...running, referrer, seconds, status, sendings: 1, untilMs });
    else if (status >= 200) this.#release(running);
  }

  #queue(report: Report): void {
    const { pacer } = this.#parts;
    const { call, referrer, transfer } = report;
    const run = (): Turn => {
      const { outbox, record } = call;
      const obstacle = call.whyNot('conclude');
      if (report.status < 200 && record.transfer !== transfer) return 'needless';
      if (obstacle && !AT_THIS_POD.includes(obstacle)) {
        this.#concluding.delete(transfer);
        return 'needless';
      }
      if (obstacle === 'noLease' || this.#isPartitioned(report)) return 'later';
      outbox.add(this.#send.bind(this, report));
      return 'sent';
    };
    pacer.add({ priority: 'call', peers: [referrer.peer], run });
  }

  #isPartitioned({ referrer, sendings, untilMs }: Report): boolean {
    const { monotonicMs, siteReach } = this.#parts;
    return (
      (sendings === 1 ? siteReach.to(referrer) === 'wait' : siteReach.isPartitioned(referrer)) &&
      monotonicMs() < untilMs
    );
  }

  #send(report: Report): void {
    const { legService, wheel, writer } = this.#parts;
    const { call, sendings, status, transfer } = report;
    const dialog = writer.edit(call, (record) =>
      withLeg(record, transfer.leg, referrerOf(record, transfer) ?? report.referrer),
    );
    const referrer = dialog.legs[transfer.leg];

    const settle = (isRepeated: boolean, credentials?: readonly HeaderLine[]): void => {
      if (status < 200) return;
      if (isRepeated && sendings < MAX_SENDINGS)
        wheel.set(REPEAT_MS, this.#queue.bind(this, { ...report, credentials, sendings: sendings + 1 }));
      else this.#release(report);
    };
    const request = { ...notifyOf(report), isPrivate: call.phase.name === 'ended' };
    const isSent = legService.request(dialog, transfer.leg, request, {
      response: (response, _flow, credentials) => {
        // After the end of the call, the BYE is sent again, since the NOTIFY may have overtaken it, and it then gets
        // 500.
        if (response.status === 200 && request.isPrivate && !dialog.hangUp)
          legService.hangUp(dialog, transfer.leg, { isPrivate: true });
        if (response.status >= 200) settle(credentials !== undefined || response.status === 500, credentials);
      },
      failed: () => {
        settle(
          !this.#parts.mesh.mayAct(dialog.shard) ||
            this.#parts.siteReach.hasOutage ||
            this.#parts.siteReach.to(referrer) !== 'send',
        );
      },
    });
    if (!isSent) settle(false);
    else if (call.record.transfer === transfer && ['up', 'ending'].includes(call.phase.name))
      writer.save(call);
  }

  #release({ call, transfer }: RunningTransfer): void {
    this.#concluding.delete(transfer);
    if (call.phase.name !== 'up') return;
    this.#parts.writer.change(call, (record) => {
      if (record.transfer === transfer) record.transfer = undefined;
      if (transfer.hasLeft) forgetLeg(replacementOf(record, transfer.leg), transfer);
    });
    this.#parts.formerLegs.end(call, transfer.leg);
  }
}

function notifyOf({
  credentials = [],
  seconds = LONGEST_TRANSFER_MS / 1_000,
  status,
  transfer,
}: Report): NewRequest {
  const whileOpen = seconds > 0 ? `active;expires=${String(seconds)}` : 'terminated;reason=timeout';
  const state = status < 200 ? whileOpen : 'terminated;reason=noresource';
  return {
    method: 'NOTIFY',
    extraHeaders: [
      [H.Event, `refer;id=${String(transfer.cseq)}`],
      [H.SubscriptionState, state],
      ...credentials,
    ],
    body: {
      type: 'message/sipfrag;version=2.0',
      text: `SIP/2.0 ${String(status)} ${reasonPhrase(status)}\r\n`,
    },
  };
}
