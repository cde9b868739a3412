import { replacementOf } from '../../../dialog/record/either-leg.ts';
import { noteFormats } from '../../../dialog/sdp/offered-formats.ts';
import { noteAliases } from '../../../dialog/record/peer-capabilities.ts';
import type { Consent, EditableRecord, LegIndex } from '../../../dialog/record/record.ts';
import { noteRemoteCSeq } from '../../../dialog/messages/skipped-cseqs.ts';
import { withholdsIdentity } from '../../../dialog/privacy/withheld-identity.ts';
import {
  consentIn,
  hasLongKey,
  hasToWait,
  noteConsent,
  STATE_HEADER,
} from '../../../policy/replacement/consent.ts';
import { keptHeadersOf } from '../../../policy/replacement/kept-headers.ts';
import { userToUserIn } from '../../../policy/replacement/referred-headers.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import { handlesTransfers } from '../../calls/transferred-calls.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { ConsentTaker } from '../../b2bua/requests/request-takers.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import { policyOf, replacesServers } from './policy-of.ts';
import type { ReplacementNotes } from './replacement-notes.ts';

export interface ConsentsParts {
  readonly knownTargets: KnownTargets;
  readonly notes: ReplacementNotes;
  readonly siteReach: SiteReach;
  readonly writer: CallWriter;
}

/** Stores what servers say in `X-Rehome-State`, and what else a later replacement needs of the start of a call. */
export class Consents implements ConsentTaker {
  readonly #parts: ConsentsParts;

  constructor(parts: ConsentsParts) {
    this.#parts = parts;
  }

  /**
   * Called when the INVITE of a new call is answered. Stores what a later replacement or transfer needs, and adds
   * nothing to the records of other calls.
   */
  answered(call: Call, invite: SipMessage, success: SipMessage): void {
    const [caller, callee] = call.servers;
    this.#parts.writer.edit(call, (record) => {
      if (caller?.settings) this.#placedByServer(call, record, invite, success);
      const settings = callee?.settings;
      if (!settings) return;
      if (settings.transfers === 'Handle') {
        const replacement = replacementOf(record, 1);
        replacement.isOtherWithheld = withholdsIdentity(invite);
        replacement.userToUser = userToUserIn(invite, record.rewrites);
      }
      const consent = consentIn(success);
      if (consent ?? settings.replacement ?? replacesServers(settings)) this.#keep(call, 1, invite, consent);
      if (!record.replacement) return;
      noteAliases(record.legs[0], invite);
      noteFormats(record, 0);
    });
  }

  #placedByServer(call: Call, record: EditableRecord, invite: SipMessage, success: SipMessage): void {
    const ofCaller = consentIn(invite);
    // A transfer has to know the versions of all offers.
    if (handlesTransfers(this.#parts.knownTargets, call, 0)) replacementOf(record, 0);
    if (ofCaller) this.#keep(call, 0, invite, ofCaller);
    if (!record.callerReplacement) return;
    noteAliases(record.legs[1], success);
    noteFormats(record, 1);
  }

  #keep(call: Call, leg: LegIndex, invite: SipMessage, consent: Consent | undefined): void {
    const keptHeaders = keptHeadersOf(invite, policyOf(call, leg).keepHeaders);
    this.#parts.writer.edit(call, (record) =>
      Object.assign(replacementOf(record, leg), { consent, keptHeaders }),
    );
    if (consent) this.#parts.notes.consent(call.record, leg);
  }

  /** Whether a request is a server's INFO with `X-Rehome-State`, which the pod handles itself. */
  isConsent({ record }: Call, from: LegIndex, request: SipMessage): boolean {
    return (
      request.method === 'INFO' &&
      request.named(STATE_HEADER) !== undefined &&
      (from === 1 || record.legs[0].server !== undefined)
    );
  }

  /**
   * Handles an INFO with `X-Rehome-State`. It gets 200 only once the next owner of the call would know of it, including
   * a remote standby that has a copy.
   */
  receive(call: Call, from: LegIndex, info: SipMessage, respond: (status: number) => void): void {
    this.#parts.writer.edit(call, ({ legs }) => {
      noteRemoteCSeq(legs[from], info.cseq);
    });
    if (hasToWait(call.record, from, info)) {
      respond(500);
      return;
    }
    const note = (changed: EditableRecord): void => {
      noteConsent(replacementOf(changed, from), info);
      this.#parts.notes.consent(changed, from);
    };
    this.#parts.writer.change(call, note, 'remote', (isSafe) => {
      if (hasLongKey(info)) respond(400);
      else respond(isSafe && !this.#isPartitioned(call) ? 200 : 500);
    });
  }

  /** Whether a pod beyond a network partition may have the call by now, although a local standby still acknowledges. */
  #isPartitioned({ record }: Call): boolean {
    const { siteReach } = this.#parts;
    return siteReach.mayHaveLost(record.shard);
  }
}
