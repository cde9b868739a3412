import { REFUSAL_RULES } from '../../src/proxy/base/refusal-rules.ts';
import { CDR_CAUSES, cdrSchema, type Cdr } from '../../src/schema/reports/cdr.ts';
import { readFile } from '../repository.ts';
import { markdownTable } from './markdown.ts';
import { typeText } from './type-text.ts';

const EXAMPLE: Cdr = {
  cdr: '1d2ba7c10f3a9be27c4d8015e66',
  revision: 3,
  cluster: 'calls',
  start: '2026-03-02T09:14:07.120Z',
  ring: '2026-03-02T09:14:07.655Z',
  answer: '2026-03-02T09:14:12.034Z',
  end: '2026-03-02T09:31:40.871Z',
  durationMs: 1_048_837,
  endGuessed: false,

  status: 200,
  statusLine: '200 OK',
  calleeStatusLine: '200 OK',
  cause: 'bye',
  rule: '',
  endedBy: 'callee',
  reason: 'Q.850;cause=16;text="Normal call clearing"',
  from: '"Alice" <sip:+493012345@trunk.example>',
  to: '<sip:+498955555@calls.example>',
  requestUri: 'sip:+498955555@203.0.113.1:5060',
  calledNumber: '',
  callingNumber: '',
  sentRequestUri: 'sip:55555@10.0.0.9:5060',
  assertedIdentity: '<sip:+493012345@trunk.example>',
  privacy: '',
  callId: 'a84b4c76e66710@trunk.example',
  calleeCallId: 'a84b4c76e66710@trunk.example',
  transferOf: '',
  source: '198.51.100.7:5060',
  sourceTransport: 'TCP',
  destination: '10.0.0.9:5060',
  destinationTransport: 'UDP',
  listener: 'public',
  target: 'pbx',
  chosenBy: 'routes[0] (from public, requestUri +4989*)',
  via: 'internal',
  shard: 'calls-04',
  pods: ['calls-0', 'calls-2'],
  servers: ['10.0.0.9:5060'],
  callerMedia: '198.51.100.8:31204',
  calleeMedia: '10.0.0.9:16384',
  codec: 'PCMA/8000',
  mediaRelay: '10.0.0.30:2223',
  callerPackets: 52_391,
  calleePackets: 52_388,
  mos: 4.3,
  lastAlive: '2026-03-02T09:31:40.871Z',
  account: '',
  attempts: [
    {
      target: 'pbx',
      address: '10.0.0.9:5060',
      status: 200,
      cause: 0,
      outcome: 'answered',
      start: '2026-03-02T09:14:07.120Z',
      durationMs: 4914,
    },
  ],
  row: '',
  prefix: '',
  rate: '',
  headers: {},
  fields: {},
  sourceTarget: 'carrier',
  diagnosis: 'normal',
  suspect: '',
};

const PART = /(<!-- (\w+): made by npm run generate -->\n)[\s\S]*?(<!-- end of \2 -->)/g;

/** Returns the page on CDRs, with the parts that are generated from their schema. */
export function cdrPage(): string {
  const fields = (cdrSchema.members ?? []).map(({ key, field: { doc, schema } }) => [
    `\`${key}\``,
    typeText(schema.json),
    doc,
  ]);
  const causes = Object.entries(CDR_CAUSES).map(([cause, meaning]) => [`\`${cause}\``, meaning]);
  const rules = Object.entries(REFUSAL_RULES).map(([rule, meaning]) => [`\`${rule}\``, meaning]);
  const parts: Record<string, string> = {
    fields: markdownTable(['field', 'type', 'meaning'], fields),
    example: `\`\`\`json\n${JSON.stringify(EXAMPLE, undefined, 2)}\n\`\`\`\n`,
    causes: markdownTable(['cause', 'meaning'], causes),
    rules: markdownTable(['rule', 'the request is refused because'], rules),
  };
  return readFile('docs/configure/cdrs.md').replace(
    PART,
    (_all, begin: string, name: string, end: string) => `${begin}\n${parts[name]}\n${end}`,
  );
}
