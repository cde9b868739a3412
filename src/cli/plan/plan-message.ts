import { readFileSync } from 'node:fs';
import { printable } from '../../common/printable.ts';
import { ManifestError } from '../../kube/manifest.ts';
import { previewInvite, type PreviewedRouting } from '../../proxy/routing/preview.ts';
import { previewChoice, type AssumedAnswers } from '../../proxy/b2bua/hooks/preview.ts';
import { decodeText } from '../../runtime/text-file.ts';
import { ParseFailure, parseMessage } from '../../sip/index.ts';
import type { CommandLine } from '../command-line.ts';

const LAST_ASCII = 0x7f;

/** A spec or a config. */
type Routing = PreviewedRouting & { readonly listeners: readonly { readonly name: string }[] };

/** An INVITE before and after the rules of its route and target. Throws ManifestError if no route takes it. */
export function showMessage(line: CommandLine, subject: string, spec: Routing): string {
  const file = line.text('message');
  const received = read(file);
  const listener = line.text('listener') || (spec.listeners[0]?.name ?? '');
  const ofServices: string[] = [];
  const preview = previewInvite(received, spec, { listener, address: line.text('source') }, (call) =>
    previewChoice(call, answersIn(line.texts('answer')), (text) => ofServices.push(`${printable(text)}\n`)),
  );
  if (typeof preview === 'string') throw new ManifestError(`${file}: ${printable(preview)}`);
  const receiver = preview.target === '' ? 'the caller' : `target ${preview.target}`;
  const ofAddress = preview.addressBy === undefined ? '' : `Address chosen by ${preview.addressBy}\n`;
  const ofSite = preview.bySite === undefined ? '' : `Site ${preview.bySite}\n`;
  const ofHost =
    preview.keptHost === undefined
      ? ''
      : `The target gets the host ${printable(preview.keptHost)} as it was dialled. If that host is the cluster, add it to dnsNames\n`;
  const steps = (preview.steps ?? []).map((step) => `- ${printable(step)}\n`).join('');
  const title = `${subject}: listener ${listener} receives this, and ${receiver} gets what follows it\nChosen by ${preview.chosenBy}\n${ofServices.join('')}${steps}${ofSite}${ofAddress}${ofHost}`;
  return [title, received.trim(), '', preview.sent.replaceAll('\r\n', '\n').trimEnd(), ''].join('\n');
}

/** A file with a SIP response is the answer of the redirect server, and any other that of the hook. */
function answersIn(files: readonly string[]): AssumedAnswers {
  const texts = files.map(read);
  const [hook] = texts.filter((text) => !text.startsWith('SIP/'));
  const response = texts.find((text) => text.startsWith('SIP/'));
  const ask =
    response === undefined
      ? undefined
      : parseMessage(`${response.replace(/\r?\n/g, '\r\n').trimEnd()}\r\n\r\n`);
  if (ask instanceof ParseFailure)
    throw new ManifestError(`--answer: this is not a SIP response: ${ask.code}`);
  return { hook: hook && Buffer.from(hook, 'latin1').toString(), ask };
}

function read(file: string): string {
  try {
    const bytes = readFileSync(file);
    // A SIP message starts with ASCII, so any other first byte begins a byte order mark. Otherwise the bytes stay as
    // they are.
    return ((bytes[0] ?? 0) > LAST_ASCII ? Buffer.from(decodeText(bytes)) : bytes).toString('latin1');
  } catch (error) {
    throw new ManifestError(error instanceof Error ? error.message : String(error));
  }
}
