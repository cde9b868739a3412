import type { PhoneDialog } from '../endpoints/phone-dialog.ts';

/** Names a transfer in its Refer-To, and so in the INVITE to the desk. */
export const TRANSFER = 'X-Transfer';

/** Asks the pods to hand a call to the desk.  */
export function referToDesk(dialog: PhoneDialog, done?: (status: number) => void): void {
  const { local, localCSeq } = dialog.state;
  const [, call, tag] = /sip:(\w+)@.*tag=(.*)/.exec(local) ?? [];
  dialog.send('REFER', [['Refer-To', `<sip:${call}@desk.test?${TRANSFER}=${tag}.${localCSeq}>`]], done);
}
