import { CALL_STEPS, DIAGNOSES, faultOf } from '../../src/schema/reports/diagnoses.ts';
import { markdownTable } from './markdown.ts';

const INTRO = `## Diagnoses

Each call gets one diagnosis when it ends. You find it in the field \`diagnosis\` of its [CDR](../configure/cdrs.md), in its [trace](../operate/tracing.md#reading-a-ladder), and in the metric
\`rehome_call_diagnoses_total\`. "The endpoint" is the side that the CDR names as \`suspect\`. If a call has several faults, it gets the diagnosis of the earliest fault.

A diagnosis only reports. It causes no SIP message, moves no call, and needs no capture.
`;

const RULES = `### When a fault is a problem

The pods count the diagnoses of each peer, and compare their counts. A peer is a target, or all other endpoints of a listener.

| subject | rule |
|---|---|
| the calls that count | Each pod counts the calls of the last minute, or else the last ten calls of five minutes. A fault is weighed only against the calls that could have had it, which the table above names. Each address that a call tries counts for its own target. |
| "most" | At least three calls, and more than half of them, have such faults. For a single pod, server, media relay or method, it takes more than three quarters. |
| "all" | At least ten calls have such faults, and no call has passed that step for ten minutes. So a dialler's wrong numbers are no problem as long as some of its calls ring. |
| refusals | \`CallsRefused\` names a [rule](../configure/cdrs.md#rules-for-refusals) for two minutes after it has refused ten calls, if they amount to a tenth of the calls sent to targets. Routes that reject on purpose do not count. \`no_route\` and \`unrewritable\` are notes while other calls of the listener get through. |
| the end | A problem ends when the fault no longer dominates, or after eight good calls in a row where the fault was. Without calls, it ends after five minutes. |
| strangers | A caller is a stranger unless it has logged in, the config names its address, or it has had an answered call through that pod. Ten failed calls of strangers cause only a note. A target that is silent, or rejects the pod's password, is a problem whoever calls. |
| moved calls | A call that has changed pods gets a diagnosis, but does not count. \`PeerNotFollowing\` reports how peers follow a move. |

### What a diagnosis cannot see

- A call whose INVITE reaches no pod leaves no trace. This is the case if a firewall closes one pod's SIP port to callers.
- Only a [media relay](../configure/media.md) measures audio, and it tells only whether packets have come at all. A call that was on hold, or lasted less than 3 s, needs no packets.
- Without a relay, \`private_media\` is a guess about calls of less than 30 s, so it causes only a note.
- Of the calls that a pod refuses, only those with a CDR are counted.
`;

/** Returns the section on diagnoses of docs/reference/problems.md, generated from their list. */
export function diagnosesSection(): string {
  const all = Object.entries(DIAGNOSES).map(([name, { meaning }]) => ({
    cells: [`\`${name}\``, meaning],
    fault: faultOf(name),
  }));
  const harmless = all.filter(({ fault }) => !fault).map(({ cells }) => cells);
  const faults = all.flatMap(({ cells, fault }) =>
    fault ? [[...cells, fault.cause, `${fault.namedAt} ${CALL_STEPS[fault.step]}`]] : [],
  );
  return [
    INTRO,
    '### No fault of a peer\n',
    markdownTable(['diagnosis', 'meaning'], harmless),
    '### Faults\n',
    markdownTable(['diagnosis', 'meaning', 'likely cause', 'a problem if a peer has it in'], faults),
    RULES,
  ].join('\n');
}
