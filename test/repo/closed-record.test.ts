import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';

const HEAD = `
import { applyNoResponse } from '${ROOT}src/dialog/record/apply.ts';
import { takeCSeq } from '${ROOT}src/dialog/messages/epoch-cseq.ts';
import { noteHangUp } from '${ROOT}src/dialog/messages/hang-up.ts';
import { replacementAt } from '${ROOT}src/dialog/record/either-leg.ts';
import { findOpen } from '${ROOT}src/dialog/record/open-request.ts';
import type { DialogRecord, EditableLeg, EditableRecord } from '${ROOT}src/dialog/record/record.ts';
import type { Call } from '${ROOT}src/proxy/calls/call.ts';
import type { Core } from '${ROOT}src/proxy/calls/core.ts';
import type { SipMessage } from '${ROOT}src/sip/index.ts';
declare const { calls, mesh, writer }: Core, call: Call, message: SipMessage;
const copy: DialogRecord = call.record;`.split('\n');

const ALLOWED = [
  "writer.change(call, (record) => (record.legs[0].sdpSent = ''));",
  'writer.edit(call, (record) => applyNoResponse(record, 0, message));',
  'const own: EditableLeg = { ...copy.legs[0] };',
];

const REFUSED = [
  "copy.state = 'ended';",
  'copy.version++;',
  'writer.edit(call, (record) => record.version++);',
  'writer.edit(call, (record) => record).epoch = 0;',
  'writer.change(call, (record) => (record.epoch = 0));',
  'call.record = copy;',
  'call.record.open.length = 0;',
  'call.record.legs[0].localCSeq = 0;',
  'call.record.legs[0].peer.port = 0;',
  "call.record.legs[0].routeSet.push('');",
  'call.record.legs[0].rehomeResult.attempts++;',
  'for (const open of copy.open) open.acked = true;',
  "findOpen(copy, 0, 'INVITE', 1)!.acked = true;",
  'replacementAt(copy, 1)!.attempts++;',
  'const editable: EditableRecord = call.record;',
  'const shallow: EditableRecord = { ...call.record };',
  'const leg: EditableLeg = call.record.legs[0];',
  'applyNoResponse(call.record, 0, message);',
  'noteHangUp(call.record, 0, message, 0);',
  'takeCSeq(call.record.legs[0], 1);',
  'mesh.put(copy.shard, copy.id, copy.version, true);',
  'mesh.end(copy.shard, copy.id);',
  'calls.end(call);',
  'calls.remove(call);',
  "call.enter({ name: 'ended' });",
  "writer.enter(call, { name: 'ended' });",
];

const LINES = [...HEAD, ...ALLOWED, ...REFUSED];
let failed: string[];

beforeAll(() => {
  const dir = mkdtempSync(join(tmpdir(), 'rehome-record-'));
  const project = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: {
      rewriteRelativeImportExtensions: false,
      typeRoots: [join(ROOT, 'node_modules/@types')],
    },
    include: ['feature.mts'],
  };
  writeFileSync(join(dir, 'tsconfig.json'), JSON.stringify(project));
  writeFileSync(join(dir, 'feature.mts'), LINES.join('\n'));
  const { stdout } = spawnSync(join(ROOT, 'node_modules/.bin/tsc'), ['-p', dir], { encoding: 'utf8' });
  rmSync(dir, { recursive: true });
  failed = [...stdout.matchAll(/feature\.mts\((\d+),/g)].map(([, line]) => LINES[line - 1]);
}, 120_000);

test.each(REFUSED)('outside the core, this does not compile: %s', (statement) => {
  expect(failed).toContain(statement);
});

test('reading a record compiles, and so does editing it through the writer', () => {
  expect(failed.filter((line) => !REFUSED.includes(line))).toEqual([]);
});
