import { parseHostPort, type AddressAndPort } from '../../../src/schema/base/address.ts';
import { formatHostPort } from '../../../src/common/host-port.ts';
import { UsageError } from '../../../src/runtime/usage-error.ts';
import type { CommandLine } from '../../../src/cli/command-line.ts';
import { untilShutdownSignal } from '../../../src/runtime/shutdown-signal.ts';
import { Phones } from './phones.ts';
import { PhonesServer } from './phones-server.ts';

/** `rehome phones`: resolves to the exit code; rejects if the program cannot run. Throws UsageError. */
export async function runPhones(line: CommandLine): Promise<number> {
  const { sip, http } = phonesOptions(line, process.env['POD_IP']);
  const stopped = untilShutdownSignal();
  const phones = await Phones.open(sip.address, sip.port);
  const server = new PhonesServer(phones);
  await server.start(http);
  process.stdout.write(
    `callees at ${sip.address}:${phones.port}, runs at http://${http.address}:${http.port}\n`,
  );
  await stopped;
  // Calls in progress stay up: the test that stops this program does not need them any more.
  await server.stop();
  return 0;
}

/** Addresses of the phones and of their HTTP server. */
interface PhonesOptions {
  sip: AddressAndPort;
  http: AddressAndPort;
}

/** Reads the options of `rehome phones`. Throws UsageError. */
function phonesOptions(line: CommandLine, podIp = '127.0.0.1'): PhonesOptions {
  return {
    sip: placeOf('--sip-bind', line.text('sip-bind') || formatHostPort(podIp, 5060)),
    http: placeOf('--http-bind', line.text('http-bind') || formatHostPort(podIp, 8080)),
  };
}

function placeOf(option: string, text: string): AddressAndPort {
  const place = parseHostPort(text);
  if (place === undefined) throw new UsageError(`${option} must be host:port, not ${text}`);
  return place;
}
