import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { ROOT } from '../../scripts/repository.ts';

const PROGRAMS = ['etcd', 'kube-apiserver', 'kubectl', 'helm'];

/** Adds the programs of conda-forge to PATH if one is missing, and creates a directory for the audit logs. */
export default function setUp(): void {
  if (PROGRAMS.some((program) => spawnSync('which', [program]).status !== 0)) {
    const folder = execFileSync(join(ROOT, '.ci/kubernetes'), { encoding: 'utf8' }).trim();
    process.env['PATH'] = [process.env['PATH'], folder].join(delimiter);
  }
  process.env['REHOME_AUDIT_FOLDER'] = mkdtempSync(join(tmpdir(), 'rehome-audit-'));
}
