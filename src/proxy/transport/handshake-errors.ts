import type { PeerCertificate } from 'node:tls';
import { printable } from '../../common/printable.ts';

/** Quoted text is cut off after this many characters, since the peer chooses the names in its certificate. */
const MAX_QUOTED = 160;

interface HandshakeError extends NodeJS.ErrnoException {
  /** OpenSSL's words, without its codes and source lines. */
  readonly reason?: string;
  /** Set if the certificate is for another name: the expected name, and the certificate. */
  readonly host?: string;
  readonly cert?: Partial<PeerCertificate>;
}

/** What an error means, by its code. An alert is the verdict of the peer (RFC 8446 §6.2). */
const CAUSES: readonly (readonly [code: RegExp, cause: string])[] = [
  [/ALERT_CERTIFICATE_REQUIRED$/, 'it requires a client certificate'],
  [/ALERT_(?:.*CERTIFICATE.*|UNKNOWN_CA|ACCESS_DENIED|DECRYPT_ERROR)$/, 'it refuses the client certificate'],
  [/ALERT_HANDSHAKE_FAILURE$/, 'it requires a client certificate, or has no cipher in common with the pod'],
  [/ALERT_PROTOCOL_VERSION$|UNSUPPORTED_PROTOCOL$/, 'it does not speak TLS 1.2 or newer'],
  [/UNRECOGNIZED_NAME$/, 'it does not know the server name'],
  [
    /WRONG_VERSION_NUMBER$|PACKET_LENGTH_TOO_LONG$|RECORD_LAYER_FAILURE$/,
    'it does not speak TLS at this port',
  ],
  [/^CERT_HAS_EXPIRED$/, 'its certificate has expired'],
  [/^CERT_NOT_YET_VALID$/, 'its certificate is not yet valid'],
  [/^UNABLE_TO_|SELF_SIGNED|^CERT_|^INVALID_(?:CA|PURPOSE)$/, 'its certificate is not trusted'],
];

/** Why a server has failed the TLS handshake, in plain words; printable, and of bounded length. */
export function handshakeErrorText(error: HandshakeError): string {
  const { code = '' } = error;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return wrongNameText(error);
  const words = wordsOf(error);
  const name = code === 'EPROTO' ? words.toUpperCase().replaceAll(' ', '_') : code;
  const [, cause] = CAUSES.find(([pattern]) => pattern.test(name)) ?? [];
  return cause === undefined ? quoted(words) : `${cause} (${quoted(words)})`;
}

function wrongNameText({ cert, host = '' }: HandshakeError): string {
  const names = cert?.subjectaltname ?? String(cert?.subject?.CN ?? 'no name');
  return `its certificate is for ${quoted(names)}, not for the name ${quoted(host)}`;
}

/**
 * OpenSSL's reason for an error. The error of a pending write has it only in `message`. To other errors, Node.js appends
 * advice on its own flags, which is cut off.
 */
function wordsOf({ message, reason }: HandshakeError): string {
  const [words = ''] = (reason ?? /SSL routines:[^:]*:([^:]+)/.exec(message)?.[1] ?? message).split(';');
  return words;
}

function quoted(text: string): string {
  const shown = printable(text.slice(0, MAX_QUOTED + 1));
  return shown.length > MAX_QUOTED ? `${shown.slice(0, MAX_QUOTED)}...` : shown;
}

/** Why a service was not reached. If several addresses have all failed, the error has only a code, and no message. */
export function connectionErrorText(error: NodeJS.ErrnoException): string {
  return handshakeErrorText(error) || (error.code ?? 'the connection failed');
}
