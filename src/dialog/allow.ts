/** Methods that the pod relays inside a dialog, as Allow names them (RFC 3261 §20.5). */
export const ALLOW =
  'INVITE, ACK, CANCEL, BYE, OPTIONS, PRACK, UPDATE, INFO, REFER, SUBSCRIBE, NOTIFY, MESSAGE';
