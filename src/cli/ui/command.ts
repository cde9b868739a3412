import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { MAX_PORT } from '../../common/host-port.ts';
import { failureText } from '../../runtime/failure-text.ts';
import { untilShutdownSignal } from '../../runtime/shutdown-signal.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { askPods, type PodSource } from '../pods/ask-pods.ts';
import type { CommandLine } from '../command-line.ts';
import { EXIT_FAILED, type ConsoleContext } from '../console-context.ts';
import { clusterSource } from '../pods/find-pods.ts';
import { MissingRoleError } from '../pods/missing-role.ts';
import { uiResources } from './resources.ts';
import { UiServer } from './ui-server.ts';

/** How long the start waits to learn whether the user may ask the pods. */
const ROLE_CHECK_MS = 3000;

/** `rehome ui` */
export async function runUi(line: CommandLine, context: ConsoleContext): Promise<number> {
  const { stdout, stderr, interrupted } = context;
  const port = portIn(line);
  const source = await clusterSource(line, context, 'all');
  // This also learns the members, so that they are found even if the named pod dies before the page is opened.
  await Promise.race([checkRole(source.pods), sleep(ROLE_CHECK_MS, undefined, { ref: false })]);
  const server = new UiServer(await uiResources(source));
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

/**
 * Rejects if the user lacks the role to ask the pods. Other failures are ignored: they may pass, and the page shows
 * them.
 */
async function checkRole(findPods: () => Promise<PodSource[]>): Promise<void> {
  try {
    await askPods(await findPods(), '/readyz');
  } catch (error) {
    if (error instanceof MissingRoleError) throw error;
  }
}

function portIn(line: CommandLine): number {
  const port = line.text('port');
  if (!/^\d+$/.test(port) || Number(port) > MAX_PORT)
    throw new UsageError(`--port must be a number from 0 to ${MAX_PORT}, not ${port}`);
  return Number(port);
}

/** Opens a URL with $BROWSER, or else in the browser of the desktop. Calls `failed` if that does not work. */
function openBrowser(url: string, failed: (why: string) => void): void {
  const program = process.env['BROWSER'] ?? (process.platform === 'darwin' ? 'open' : 'xdg-open');
  // Detached, so that Ctrl-C does not end the browser.
  const child = spawn(program, [url], { stdio: 'ignore', detached: true });
  child.once('error', ({ message }) => {
    failed(message);
  });
  child.once('exit', (code) => {
    if (code !== 0) failed(`${program} has failed`);
  });
  child.unref();
}
