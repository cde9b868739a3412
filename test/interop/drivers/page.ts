// What the drivers of JsSIP and SIP.js share. They run in Node, with imitated media. ../README.md has their arguments and commands.
import process from 'node:process';
import { createInterface } from 'node:readline';
import { answerDirection, directionOf } from '../../../workbench/phones/phone-sdp.ts';

const [host, , , server, user, password, expires] = process.argv.slice(2);
let version = 0;

export const account = {
  url: `wss://${server}`,
  uri: `sip:${user}@${server.split(':')[0]}`,
  user,
  password,
  expires: Number(expires),
};

Object.assign(globalThis, { window: globalThis, addEventListener: ignore });

export function ignore(): void {
  // There are no media, and there is no window.
}

/** An answer mirrors the hold in its `offer`. */
export function newSdp(offer = '', holds = false): string {
  const direction = answerDirection(directionOf(offer), holds);
  const session = ['v=0', `o=- 1 ${++version} IN IP4 ${host}`, 's=-', `c=IN IP4 ${host}`, 't=0 0'];
  return [...session, 'm=audio 4000 RTP/AVP 0 8', `a=${direction}`, ''].join('\r\n');
}

/** Returns a function that prints an event. */
export function report(event: string): () => void {
  return () => process.stdout.write(`@${event}\n`);
}

export async function obey(commands: Record<string, () => unknown>): Promise<void> {
  report('ready')();
  for await (const line of createInterface(process.stdin)) await commands[line]();
  process.exit();
}
