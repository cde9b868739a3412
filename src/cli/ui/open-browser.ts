import { spawn } from 'node:child_process';

/** Opens a URL with $BROWSER, or else in the browser of the desktop. Calls `failed` if that does not work. */
export function openBrowser(url: string, failed: (why: string) => void): void {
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
