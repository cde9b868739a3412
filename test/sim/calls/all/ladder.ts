import type { WireEntry } from '../rules/history.ts';
import { PHONES, podAt } from '../sip-network.ts';
import type { Recording } from './play.ts';

/** The messages of a call among the faults of its run, one on each line, and then its CDRs. Repeats are counted. */
export function ladderOf({ cdrs, faults, lost, wire }: Recording, call: string): string[] {
  const own = [...wire, ...lost.filter(({ isSent }) => !isSent)].filter(
    ({ message }) => message.call === call,
  );
  const isLost = (entry: WireEntry): boolean =>
    lost.some(({ atMs, message }) => atMs === entry.atMs && message.text === entry.message.text);
  const messages = [...Map.groupBy(own, (entry) => describe(entry) + (isLost(entry) ? ' LOST' : ''))].map(
    ([text, same]) => ({
      atMs: same[0].atMs,
      text: same.length > 1 ? `${text} x${same.length} until ${same.at(-1).atMs.toFixed(0)}` : text,
    }),
  );
  const troubles = faults.map(({ atMs, calls, kind, pod, untilMs }) => ({
    atMs,
    text: `** ${kind} ${pod}${untilMs > atMs ? ` until ${untilMs.toFixed(0)}` : ''}${calls.includes(call) ? ', with the call' : ''}`,
  }));
  const rungs = [...messages, ...troubles].sort((one, other) => one.atMs - other.atMs);
  return [
    ...rungs.map(({ atMs, text }) => `${atMs.toFixed(0).padStart(6)} ${text}`),
    ...cdrs
      .filter(({ callId }) => callId === call)
      .map(
        ({ cause, end, endedBy, pods, rule, status }) =>
          `CDR ${status} ${cause} ${rule} by ${endedBy} at ${Date.parse(end)}, pods ${pods.join()}`,
      ),
  ];
}

function describe({ endpoint, isSent, message, pod }: WireEntry): string {
  const name = endpoint === PHONES ? 'phone' : `srv ${parseInt(endpoint.split('.')[3] ?? '')}`;
  const session = /^o=\S+ \S+ (\d+)[^]*^c=IN IP4 (\S+)/m.exec(message.body)?.slice(1).join('@');
  const branch = isSent && message.method === 'ACK' ? '' : `#${message.branch.slice(-3)}`;
  const report = /^SIP\S+ (\d+)/.exec(message.body)?.[1];
  const details = [branch, session, report, message.get('X-Rehome-Cause'), message.get('Reason')];
  return [name, isSent ? '>' : '<', podAt(pod), String(message), ...details].filter(Boolean).join(' ');
}
