import { connect, createServer, type TLSSocket } from 'node:tls';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';

/** A further server of a trunk, which lets in only clients with a certificate and passes their bytes on. */
export interface TlsEdge {
  /** The value by which the trunk puts it into the route of a dialog. */
  readonly recordRoute: string;
  /** The names in the certificate of each client. */
  readonly clients: string[];
  close(): void;
}

export async function startEdge(
  at: SocketAddress,
  behind: SocketAddress,
  files: { cert: string; key: string; ca: string },
): Promise<TlsEdge> {
  const clients: string[] = [];
  const sockets: TLSSocket[] = [];
  const server = createServer({ ...files, requestCert: true }, (socket) => {
    clients.push(socket.getPeerX509Certificate()?.subjectAltName ?? '');
    const onward = connect({ host: behind.address, port: behind.port, ca: files.ca });
    for (const each of [socket, onward]) sockets.push(each.on('error', () => undefined));
    socket.pipe(onward).pipe(socket);
  });
  await new Promise<void>((resolve) => server.listen(at.port, at.address, resolve));
  return {
    recordRoute: `<sip:${at.address}:${String(at.port)};transport=tls;lr>`,
    clients,
    close: () => {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}
