import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { build } from 'esbuild';
import { chromium, type Browser, type Page } from 'playwright-core';
import { until } from '../../workbench/until.ts';

const WITHIN_MS = 30_000;
/** A microphone that beeps, and nobody who is asked whether the page may use it. */
const MEDIA = ['--use-fake-ui-for-media-stream', '--use-fake-device-for-media-stream'];
/** Options of Chromium with which it starts quickly and asks no other server. */
export const OFFLINE = ['--disable-background-networking', '--no-first-run', '--disable-gpu'];

/** The script of docs/configure/phones.md#calls-from-browsers, with a call. `window` has the JsSIP user agent and the session. */
const SCRIPT = `
import JsSIP from 'jssip';
window.call = (urls, target) => {
  const sockets = urls.map((url) => new JsSIP.WebSocketInterface(url));
  const recovery = { connection_recovery_min_interval: 1, connection_recovery_max_interval: 2 };
  const phone = new JsSIP.UA({ sockets, uri: 'sip:page@browser.example', register: false, ...recovery });
  phone.on('newRTCSession', ({ session }) => { window.session = session; });
  phone.on('connected', () => {
    if (window.session) renew();
    else phone.call(target, { mediaConstraints: { audio: true, video: false }, pcConfig: { iceServers: [] } });
  });
  phone.start();
};
window.logIn = (urls, uri, password) => {
  const sockets = urls.map((url) => new JsSIP.WebSocketInterface(url));
  const recovery = { connection_recovery_min_interval: 1, connection_recovery_max_interval: 2 };
  const media = { mediaConstraints: { audio: true, video: false }, pcConfig: { iceServers: [] } };
  const phone = new JsSIP.UA({ sockets, uri, password, ...recovery });
  phone.on('newRTCSession', ({ session, originator }) => {
    if (originator === 'remote') session.answer(media);
  });
  window.dial = (target) => void phone.call(target, media);
  phone.start();
};
window.renew = () => window.session.renegotiate({ rtcOfferConstraints: { iceRestart: true } });
const listen = () => {
  const stream = new MediaStream([window.session.connection.getReceivers()[0].track]);
  window.player = Object.assign(new Audio(), { srcObject: stream, autoplay: true });
  const context = new AudioContext();
  return context.createMediaStreamSource(stream).connect(context.createAnalyser());
};
window.hasSound = () => {
  const samples = new Float32Array(2048);
  (window.analyser ??= listen()).getFloatTimeDomainData(samples);
  return samples.some((sample) => Math.abs(sample) > 0.03);
};
window.heard = async () => {
  const reports = [...(await window.session.connection.getStats()).values()];
  return reports.filter(({ type }) => type === 'inbound-rtp').reduce((sum, each) => sum + each.packetsReceived, 0);
};
`;

/** The path of Chromium; undefined without it, an error in CI. */
export function findChromium(): string | undefined {
  const path = spawnSync('which', ['chromium'], { encoding: 'utf8' }).stdout.trim();
  if (path !== '') return path;
  if (process.env['CI'] === 'true') throw new Error('chromium is missing; install the package chromium');
  process.stderr.write('SKIPPED: chromium is missing (Debian package chromium)\n');
  return undefined;
}

/** A page in Chromium that calls by JsSIP. */
export class WebPage {
  readonly #browser: Browser;
  readonly #page: Page;
  readonly #server: Server;

  private constructor(browser: Browser, page: Page, server: Server) {
    this.#browser = browser;
    this.#page = page;
    this.#server = server;
  }

  static async open(chromiumPath: string): Promise<WebPage> {
    const { outputFiles } = await build({
      stdin: { contents: SCRIPT, resolveDir: import.meta.dirname },
      bundle: true,
      write: false,
    });
    const html = `<script>${(outputFiles[0]?.text ?? '').replaceAll('</script', '<\\/script')}</script>`;
    const server = createServer((_request, response) => {
      response.setHeader('Content-Type', 'text/html; charset=utf-8').end(html);
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const browser = await chromium.launch({ executablePath: chromiumPath, args: [...MEDIA, ...OFFLINE] });
    const page = await browser.newPage();
    await page.goto(`http://127.0.0.1:${String((server.address() as AddressInfo).port)}/`);
    return new WebPage(browser, page, server);
  }

  /** Calls `target` through the first of these WebSockets that works; the others are for later. */
  async call(urls: readonly string[], target: string): Promise<void> {
    await this.#page.evaluate(`call(${JSON.stringify(urls)}, ${JSON.stringify(target)})`);
    const isUp = (): Promise<boolean> => this.#page.evaluate('window.session?.isEstablished() === true');
    await until(isUp, WITHIN_MS, 'the call of the page');
  }

  /** Registers with a password, and answers all calls. */
  async logIn(urls: readonly string[], uri: string, password: string): Promise<void> {
    await this.#page.evaluate(`logIn(...${JSON.stringify([urls, uri, password])})`);
  }

  /** Calls with that account. */
  async dial(target: string): Promise<void> {
    await this.#page.evaluate(`dial(${JSON.stringify(target)})`);
  }

  /** The number of RTP packets so far. */
  heard(): Promise<number> {
    return this.#page.evaluate('heard()');
  }

  /** Resolves when the track of the other end has sound. Packets alone do not prove that. */
  async untilSound(): Promise<void> {
    await until(() => this.#page.evaluate('hasSound()'), WITHIN_MS, 'sound in the page');
  }

  /** Resolves when that track is silent. */
  async untilSilence(): Promise<void> {
    await until(() => this.#page.evaluate('!hasSound()'), WITHIN_MS, 'silence in the page');
  }

  /** Sends a re-INVITE. */
  async renew(): Promise<void> {
    await this.#page.evaluate('renew()');
  }

  async hold(): Promise<void> {
    await this.#page.evaluate('session.hold()');
  }

  async resume(): Promise<void> {
    await until(() => this.#page.evaluate('session.unhold()'), WITHIN_MS, 'the page to be free to resume');
  }

  async hangUp(): Promise<void> {
    await this.#page.evaluate('session.terminate()');
  }

  async close(): Promise<void> {
    await this.#browser.close();
    this.#server.close();
  }
}
