import { once } from 'node:events';
import { MAX_PORT } from '../../common/host-port.ts';
import { failureText } from '../../runtime/failure-text.ts';
import { untilShutdownSignal } from '../../runtime/shutdown-signal.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { podFinder } from '../ask-pods.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { EXIT_FAILED } from '../output.ts';
import { openBrowser } from '../ui/open-browser.ts';
import { uiResources } from '../ui/resources.ts';
import { UiServer } from '../ui/ui-server.ts';

/** `rehome ui` */
export async function runUi(line: CommandLine, context: ConsoleContext): Promise<number> {
  const { stdout, stderr, interrupted } = context;
  const port = portIn(line);
  const server = new UiServer(await uiResources(await podFinder(line, context)));
  let url: string;
  try {
    url = await server.listen(port);
  } catch (error) {
    stderr.write(`error: cannot listen at port ${port}: ${failureText(error)}\n`);
    return EXIT_FAILED;
  }
  stdout.write(`${url}\n`);
  if (stdout.isTTY === true)
    stdout.write('Open this URL in a browser on this machine. Ctrl-C ends the command.\n');
  if (line.has('open')) openBrowser(url, (why) => stderr.write(`No browser was opened: ${why}\n`));
  if (!interrupted.aborted) await Promise.race([once(interrupted, 'abort'), untilShutdownSignal()]);
  await server.close();
  return 0;
}

function portIn(line: CommandLine): number {
  const port = line.text('port');
  if (!/^\d+$/.test(port) || Number(port) > MAX_PORT)
    throw new UsageError(`--port must be a number from 0 to ${MAX_PORT}, not ${port}`);
  return Number(port);
}
