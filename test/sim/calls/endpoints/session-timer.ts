import type { PhoneSurroundings } from './phone-transactions.ts';
import type { Field, SipText } from './sip-text.ts';

/** The Reason of the BYE for a session that nobody has refreshed. */
export const EXPIRED = 'SIP;cause=408;text="No refresh"';
/** The shortest interval that RFC 4028 allows. */
export const SESSION_SECONDS = 90;
const RETRY_MS = 2_000;

interface TimedDialog {
  readonly isOver: boolean;
  send(method: string, fields: readonly Field[], done: () => void): void;
  hangUpWith(fields: readonly Field[]): void;
}

/** The session timer of one end of a dialog (RFC 4028). It runs if the last 2xx to an INVITE or UPDATE had Session-Expires. */
export class SessionTimer {
  readonly #around: PhoneSurroundings;
  readonly #dialog: TimedDialog;
  #interval: { seconds: number; isRefresher: boolean } | undefined;

  constructor(around: PhoneSurroundings, dialog: TimedDialog) {
    this.#around = around;
    this.#dialog = dialog;
  }

  get requestFields(): Field[] {
    if (!this.#interval) return [];
    const { isRefresher, seconds } = this.#interval;
    return [
      ['Supported', 'timer'],
      ['Session-Expires', `${seconds};refresher=${isRefresher ? 'uac' : 'uas'}`],
    ];
  }

  /** Takes a request of the other end, and returns the fields of its 2xx. */
  accept(request: SipText): Field[] {
    const asked = request.get('Session-Expires');
    const value = asked === '' || asked.includes('refresher') ? asked : `${asked};refresher=uac`;
    this.#restart(value, 'uas');
    return value === ''
      ? []
      : [
          ['Require', 'timer'],
          ['Session-Expires', value],
        ];
  }

  /** Takes the 2xx to an own request. */
  follow(success: SipText): void {
    this.#restart(success.get('Session-Expires'), 'uac');
  }

  #restart(value: string, role: 'uac' | 'uas'): void {
    const interval = { seconds: parseInt(value), isRefresher: value.endsWith(role) };
    this.#interval = value === '' ? undefined : interval;
    if (!this.#interval) return;
    const { after } = this.#around;
    const due = (): void => {
      if (this.#interval !== interval || this.#dialog.isOver) return;
      if (interval.isRefresher) this.#dialog.send('UPDATE', [], () => after(RETRY_MS, due));
      else this.#dialog.hangUpWith([['Reason', EXPIRED]]);
    };
    after(1_000 * interval.seconds * (interval.isRefresher ? 1 / 2 : 2 / 3), due);
  }
}
