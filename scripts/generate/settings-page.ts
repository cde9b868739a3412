import type { Field } from '../../src/schema/base/schema.ts';
import { replacementNote } from '../../src/schema/status/replacement-note.ts';
import { withAdvice } from './leave-alone.ts';
import { isFirstOfKind, referenceOf } from './rewrite-rows.ts';
import {
  defaultText,
  entriesText,
  fieldTables,
  FILE_FIELDS,
  NAMES_IN_SPEC,
  sectionOf,
  SPEC_FIELDS,
} from './setting-fields.ts';
import { typeText } from './type-text.ts';

const INTRO = `# Settings

The settings in the config file of \`rehome proxy --config FILE\`, in YAML or JSON, and in the \`spec\` of a SipCluster. A SipCluster also has [fields that only Kubernetes has](crds.md).

Unknown settings are errors. \`--check\` reports all problems of a file with their lines. There is also
a [JSON Schema](proxy-config.schema.json) of the usual spelling. [Errors](errors.md) explains the codes of problems, and [examples](../../examples) has complete files.

## How to read the tables

- In the column "type", "at most" gives the most entries of a list or map. A config or spec with more is rejected. The other lists and maps have no such limit.
- In the column "default", \`–\` marks an optional setting without a default.
- The column "in a SipCluster" says "yes" if the spec has the setting under the same name. Otherwise it gives the name in the spec, or the field that takes its place, or says "no".
- In a config file, a reload applies a change, unless the setting, or one that contains it, says that it **needs a restart**.
- In a SipCluster, running pods take a change within seconds, unless the setting, or one that contains it, says that it **replaces the pods**.
- **Leave it alone** marks a setting that nearly every cluster should leave out. Change it only if this manual or \`rehome status\` advises that for your case.

## Paths and variables in a config file

- Relative paths are relative to the working directory of the process. A key file that is not there is sought beside the config file.
- \`$(NAME)\` in a string is replaced by an environment variable: \`POD_NAME\`, \`POD_UID\`, \`POD_IP\`, \`HOST_IP\`, \`OUTSIDE_IP\`, \`INSIDE_IP\`, \`NODE_NAME\`, \`ZONE\`, \`PORT_OFFSET\`, or any that starts
  with \`ADVERTISE_\`. Write \`$$(NAME)\` to keep the text.

## Spellings

Every file that you write is read as UTF-8, or as UTF-16 if it begins with that byte order mark. A value or header in another encoding is refused
with its line. Comments and descriptions may have any bytes. A config file may have any line ends, anchors and merge keys (\`<<\`).

| kind of value | spellings |
|---|---|
| duration | \`500ms\`, \`1.5s\`, \`1h30m\`, \`30 s\`, \`5 minutes\`, \`1d\`, \`2 weeks\`. A number alone is seconds. Settings that end in \`Seconds\` take these, too. |
| SIP address | \`host:5060\`, \`host;transport=TCP\`, \`sip:host\`, \`<sip:host;lr>\`. \`sips:\` means TLS. Only \`register.address\` has a user part. |
| one of several words | Any letter case: \`udp\`, \`reinvite\`. |
| list | A single value or object needs no brackets: \`sources: any\`. Words, names and networks may be separated by commas. |
| string | As typed, also without quotes: \`0049\`, \`+49\`. |
| number | With or without quotes. |
| \`true\` or \`false\` | Also \`yes\`, \`no\`, \`on\` and \`off\`, with or without quotes. |
| empty | Refused, as when all entries of a list are commented out. Remove the setting, or write \`probe: {}\` for the defaults of a section. |

A SipCluster has the same spellings of durations, SIP addresses and words such as \`UDP\`. The operator, not the API server, checks the
range of a duration with a unit, and reports an empty setting. After a server-side apply, as by Helm 4 or Flux, an empty section outside \`routes\` is read as \`{}\`, because the API server may store \`{}\` that way.
For kubectl and Helm, write lists as lists, numbers and \`true\` without quotes, and text that looks like a number, such as \`'+49'\`, in quotes. \`rehome plan\` and
\`rehome local\` accept the other forms, too.

## All settings
`;

/** The field of a spec that takes the place of a setting, but works in another way. It has its own row in docs/reference/crds.md. */
const COUNTERPARTS: Readonly<Record<string, string>> = {
  site: 'sites.self',
  portOffset: 'portStep',
  'roster.number': 'sites.rosterNumber',
  'roster.resets': 'sites.rosterResets',
  'listeners[].accounts.file': 'listeners[].accounts.secretName',
  'listeners[].tls.directories': 'listeners[].tls.secretNames',
  'listeners[].tls.clients.directory': 'listeners[].tls.clients.secretName',
  'listeners[].advertise.address': 'listeners[].advertise.from',
  'routes[].hook.tokenFile': 'routes[].hook.secretName',
  'routes[].hook.caFile': 'routes[].hook.caSecretName',
  'targets[].credentials.directory': 'targets[].credentials.secretName',
  'targets[].tls.caDirectory': 'targets[].tls.caSecretName',
  'targets[].tls.directory': 'targets[].tls.secretName',
  'drain.forwardFor': 'dns.lag',
  'cdr.postgres.uriFile': 'cdr.postgres.secretName',
  'cdr.postgres.caFile': 'cdr.postgres.caSecretName',
  'cdr.http.tokenFile': 'cdr.http.secretName',
  'cdr.http.caFile': 'cdr.http.caSecretName',
};

/** Where both schemas say the same in other words: the one whose description says it all. */
const DESCRIBED_BY: Readonly<Record<string, 'file' | 'spec'>> = {
  'listeners[].name': 'spec',
  'listeners[].advertise.port': 'spec',
  'routes[]': 'spec',
  'targets[]': 'spec',
  'targets[].balance': 'spec',
  'targets[].credentials': 'file',
  replication: 'spec',
  'rebalance.enabled': 'file',
  'rebalance.maxShardsInFlight': 'file',
};

/** Returns the reference of all settings, generated from the schemas of a config file and of a SipCluster. */
export function settingsPage(): string {
  const shown = [...FILE_FIELDS].filter(([path]) => isFirstOfKind(path));
  const rows = new Map(shown.map(([path, field]) => [path, rowOf(path, field)]));
  const header = ['setting', 'type', 'default', 'in a SipCluster', 'meaning'];
  return [INTRO, ...fieldTables(header, rows, (section) => `### ${section}`)].join('\n');
}

function rowOf(path: string, inFile: Field): string[] {
  const inSpec = SPEC_FIELDS.get(NAMES_IN_SPEC[path] ?? path);
  const both = (textOf: (field: Field) => string): string =>
    inSpec === undefined || textOf(inSpec) === textOf(inFile)
      ? textOf(inFile)
      : `${textOf(inFile)}; in a SipCluster: ${textOf(inSpec)}`;
  const type = both(({ schema }) => typeText(schema.json));
  const meaning = meaningOf(path, inFile, inSpec) + referenceOf(path, type) + changeNote(inFile, inSpec);
  return [
    `\`${path}\``,
    type + entriesNote(inFile, inSpec),
    both(defaultText),
    specText(path),
    withAdvice(path, meaning),
  ];
}

function entriesNote(inFile: Field, inSpec: Field | undefined): string {
  const [ofFile, ofSpec] = [entriesText(inFile), inSpec && entriesText(inSpec)];
  const note = ofFile === undefined ? '' : `, ${ofFile}`;
  return ofSpec === undefined || ofSpec === ofFile ? note : `${note}; in a SipCluster ${ofSpec}`;
}

/** Throws Error if a name in the tables above is not a field of the spec. */
function specText(path: string): string {
  if (SPEC_FIELDS.has(path)) return 'yes';
  const other = NAMES_IN_SPEC[path] ?? COUNTERPARTS[path];
  if (other === undefined) return 'no';
  if (!SPEC_FIELDS.has(other)) throw new Error(`a SipCluster has no field ${other}`);
  if (path in NAMES_IN_SPEC) return `as \`spec.${other}\``;
  const anchor = other.includes('.') ? `spec${sectionOf(other).toLowerCase()}` : 'sipcluster-spec';
  return `[\`spec.${other}\`](crds.md#${anchor}) instead`;
}

/** The description in a config file, followed by the sentences that only the description in the spec has. */
function meaningOf(path: string, inFile: Field, inSpec: Field | undefined): string {
  if (inSpec === undefined || DESCRIBED_BY[path] === 'file') return inFile.doc;
  if (DESCRIBED_BY[path] === 'spec') return inSpec.doc;
  const own = inSpec.doc.split(/(?<=\.) (?=[A-Z])/).filter((sentence) => !inFile.doc.includes(sentence));
  return own.length === 0 ? inFile.doc : `${inFile.doc} *In a SipCluster:* ${own.join(' ')}`;
}

function changeNote({ restart }: Field, inSpec: Field | undefined): string {
  if (restart !== undefined && restart === inSpec?.restart)
    return ` A change **needs a restart**, and in a SipCluster **replaces the pods**. ${restart}`;
  const where = inSpec === undefined ? '' : ' of a config file';
  const ofFile = restart === undefined ? '' : ` A change${where} **needs a restart**. ${restart}`;
  const ofSpec = inSpec === undefined ? '' : replacementNote(inSpec);
  return ofFile + ofSpec.replace('A change', '$& of a SipCluster').replace('replaces the pods', '**$&**');
}
