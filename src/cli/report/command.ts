import { writeFileSync } from 'node:fs';
import { printable } from '../../common/printable.ts';
import type { CommandLine } from '../command-line.ts';
import { EXIT_FAILED, type ConsoleContext } from '../console-context.ts';
import { directPods } from '../pods/find-pods.ts';
import { archiveOf } from './archive.ts';
import { addMachine } from './machine-report.ts';
import { Redaction } from './redaction.ts';
import { ReportFiles } from './report-files.ts';

/** `rehome report` */
export async function runReport(line: CommandLine, context: ConsoleContext): Promise<number> {
  const nowMs = Date.now();
  const files = new ReportFiles(new Redaction(line.has('with-numbers')));
  const [cluster] = line.operands;
  // A config that names no pods is a reason for a report, too.
  const isMachine = await directPods(line, cluster).then(
    ({ length }) => length > 0,
    () => true,
  );
  if (isMachine) await addMachine(files, line);
  else
    await (await import('./kubernetes-report.ts')).addKubernetes(files, await context.connect(line), cluster);
  const missing = files.missing.map((each) => `${printable(each)}\n`);
  for (const each of missing) context.stderr.write(`left out: ${each}`);
  if (files.texts.size === 0) {
    context.stderr.write('Nothing could be read, so there is no report.\n');
    return EXIT_FAILED;
  }
  files.add('versions.json', files.versions);
  if (missing.length > 0) files.texts.set('missing.txt', missing.join(''));
  const folder = `rehome-report-${new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
  const path = line.has('file') ? line.text('file') : `${folder}.tar.gz`;
  const entries = new Map([...files.texts].map(([name, text]) => [`${folder}/${name}`, text]));
  writeFileSync(path, archiveOf(entries, nowMs), { mode: 0o600 });
  const without = line.has('with-numbers') ? 'secrets' : 'secrets and telephone numbers';
  context.stdout.write(
    `Wrote ${printable(path)}, without ${without}. It has names and IP addresses, so read it before you share it.\n`,
  );
  return 0;
}
