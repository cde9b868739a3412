import type { ClientRequest } from 'node:http';
import type { Socket } from 'node:net';

/** The limit on all that an HTTP service sends for one request, with headers, trailers and the framing of chunks. */
const MAX_RESPONSE_BYTES = 128 * 1024;
const MAX_INTERIM_RESPONSES = 8;

/** Calls `refuse` if a service sends too many bytes, headers included, or too many interim (1xx) responses. */
export function limitResponse(request: ClientRequest, refuse: (why: string) => void): void {
  let interim = 0;
  let bytes = 0;
  const count = ({ length }: Buffer): void => {
    bytes += length;
    if (bytes > MAX_RESPONSE_BYTES) refuse(`more than ${String(MAX_RESPONSE_BYTES)} bytes with all headers`);
  };
  request.on('information', () => {
    if (interim++ === MAX_INTERIM_RESPONSES)
      refuse(`more than ${String(MAX_INTERIM_RESPONSES)} interim responses`);
  });
  request.once('socket', (socket) => {
    socket.off('data', closeIdle).on('data', count);
    request.once('close', () => socket.off('data', count).on('data', closeIdle));
  });
}

/** Closes a kept-alive connection on which bytes arrive while no request is open. */
function closeIdle(this: Socket): void {
  this.destroy();
}
