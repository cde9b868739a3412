import { proxySchema } from '../../src/schema/config/proxy-config-schema.ts';
import type { ObjectMember } from '../../src/schema/base/schema.ts';
import { markdownTable } from './markdown.ts';
import { withRewriteOnce } from './rewrite-rows.ts';
import { typeText } from './type-text.ts';

const INTRO = `# Settings

The settings in the config file of \`rehome proxy --config FILE\`, in YAML or JSON. Unknown settings are errors. \`--check\` reports all problems of a file with their lines. There is also
a [JSON Schema](proxy-config.schema.json) of the usual spelling. [Errors](errors.md) explains the codes of problems, and [examples](../../examples) has complete files.

- Relative paths are relative to the working directory of the process. A key file that is not there is sought beside the config file.
- \`$(NAME)\` in a string is replaced by an environment variable: \`POD_NAME\`, \`POD_UID\`, \`POD_IP\`, \`HOST_IP\`, \`NODE_NAME\`, \`ZONE\`, \`PORT_OFFSET\`, or any that starts
  with \`ADVERTISE_\`. Write \`$$(NAME)\` to keep the text.
- A reload applies a change, unless the setting, or one that contains it, says that it **needs a restart**.
- In the column "default", \`–\` marks an optional setting without a default.

## Spellings

A file may be UTF-8 or UTF-16, with any line ends, anchors and merge keys (\`<<\`).

| kind of value | spellings |
|---|---|
| duration | \`500ms\`, \`1.5s\`, \`1h30m\`, \`30 s\`, \`5 minutes\`, \`1d\`, \`2 weeks\`. A number alone is seconds. Settings that end in \`Seconds\` take these, too. |
| SIP address | \`host:5060\`, \`host;transport=TCP\`, \`sip:host\`, \`<sip:host;lr>\`. \`sips:\` means TLS. Only \`register.address\` has a user part. |
| one of several words | Any letter case: \`udp\`, \`reinvite\`. |
| list | A single value or object needs no brackets: \`sources: any\`. Words, names and networks may be separated by commas. |
| string | As typed, also without quotes: \`0049\`, \`+49\`. |
| number | With or without quotes. |
| \`true\` or \`false\` | Also \`yes\`, \`no\`, \`on\` and \`off\`, with or without quotes. |
| empty | The setting counts as left out. A section that turns something on, such as \`probe:\`, must not be empty: write \`probe: {}\` for its defaults. |

## All settings
`;

/** Returns the reference of all settings, generated from the schema. */
export function settingsPage(): string {
  const rows = withRewriteOnce(settingsUnder(proxySchema.members ?? [], ''));
  const groups = [...Map.groupBy(rows, ([path = '']) => /\w+/.exec(path)?.[0] ?? '')];
  const single = groups.flatMap(([, group]) => (group.length === 1 ? group : []));
  const sections = groups.flatMap(([key, group]) =>
    group.length > 1 ? `### ${key}\n\n${tableOf(group)}` : [],
  );
  return [INTRO, tableOf(single), ...sections].join('\n');
}

function tableOf(rows: readonly (readonly string[])[]): string {
  return markdownTable(['setting', 'type', 'default', 'meaning'], rows);
}

function settingsUnder(members: readonly ObjectMember[], prefix: string): string[][] {
  return members.flatMap(({ key, field }) => {
    const { json, members: inner } = field.schema;
    const path = `${prefix}${key}${json.type === 'array' && inner ? '[]' : ''}`;
    const row = [`\`${path}\``, typeText(json), defaultText(field), field.doc + restartNote(field)];
    return inner === undefined ? [row] : [row, ...settingsUnder(inner, `${path}.`)];
  });
}

function restartNote({ restart }: ObjectMember['field']): string {
  return restart === undefined ? '' : ` A change **needs a restart**. ${restart}`;
}

function defaultText(field: ObjectMember['field']): string {
  if (field.default !== undefined) return `\`${JSON.stringify(field.default)}\``;
  return field.optional === true ? '–' : 'required';
}
