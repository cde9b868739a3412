import { connect as connectTls, type TLSSocket } from 'node:tls';
import { handshakeErrorText } from './handshake-errors.ts';
import type { TargetTls } from './target-tls.ts';
import type { FarEnd } from './tcp-connection.ts';

/** Opens a TLS connection from a local address. What is written waits for the handshake, and `failed` is called if that fails. */
export function openTls(
  to: FarEnd,
  { address, targetTls }: { readonly address: string; readonly targetTls?: TargetTls | undefined },
  failed: (error: Error) => void,
): TLSSocket {
  const where = { host: to.address, port: to.port, localAddress: address };
  const socket = targetTls?.connect(to, address) ?? connectTls(where);
  const report = (error: Error): void => {
    failed(new Error(handshakeErrorText(error)));
  };
  socket.once('error', report);
  // Node 20 reports a write as successful if it waited for a handshake whose certificate is then refused.
  socket.cork();
  socket.once('secureConnect', () => {
    socket.off('error', report);
    socket.uncork();
  });
  return socket;
}
