import type { Ladder } from '../../../schema/reports/ladder.ts';
import { pcapOf } from '../../trace/pcap.ts';
import { ladderDocument } from './ladder-document.ts';

/** The style sheet of saved files. It is fetched at once, so that a ladder can be saved after the command has ended. */
const STYLE = fetch('ladder.css').then((response) => response.text());

export function saveAsPcap(ladder: Ladder): void {
  save(new File([pcapOf([ladder])], 'sip-trace.pcap', { type: 'application/vnd.tcpdump.pcap' }));
}

/** `failures` names the pods that could not be asked. */
export async function saveAsHtml(ladder: Ladder, failures: readonly string[]): Promise<void> {
  save(new File([ladderDocument([ladder], failures, await STYLE)], 'sip-trace.html', { type: 'text/html' }));
}

function save(file: File): void {
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement('a'), { href, download: file.name }).click();
  URL.revokeObjectURL(href);
}
