import { readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';

/** The files of src/proxy for each subject. */
const SUBJECTS = {
  stalls: /stalled|claims|exclusive|late-|overtaken/,
  ringing: /ringing/,
  sites: /site|gateway|cut-off|stranded|abroad/,
};
/** A branch that is reached up to so many times is listed. */
const RARE = 3;

/** Lets V8 count the runs of each block in the modules that are loaded from now on. The result makes the report. */
export async function countBranches(): Promise<() => Promise<string[]>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  return async () => {
    const { result } = await session.post('Profiler.takePreciseCoverage');
    session.disconnect();
    return Object.entries(SUBJECTS).flatMap(([subject, pattern]) => {
      const branches = result.filter(({ url }) => pattern.test(pathOf(url))).flatMap(branchesIn);
      const rare = branches
        .filter(({ count }) => count <= RARE)
        .sort((one, other) => one.count - other.count);
      const never = rare.filter(({ count }) => count === 0).length;
      return [
        `Branches of ${subject}: ${never} never reached, ${rare.length - never} up to ${RARE} times, ${branches.length - rare.length} more often`,
        ...rare.map(({ count, place }) => `${String(count).padStart(6)} ${place}`),
      ];
    });
  };
}

/** Node replaces types with blanks, so the offsets are those of the file. */
function branchesIn({ functions, url }: Profiler.ScriptCoverage): { count: number; place: string }[] {
  const source = readFileSync(new URL(url), 'utf8');
  return functions
    .flatMap(({ ranges }) => ranges)
    .filter(({ startOffset }) => startOffset > 0)
    .map(({ count, endOffset, startOffset }) => {
      const line = source.slice(0, startOffset).split('\n').length;
      const code = source.slice(startOffset, endOffset).replaceAll(/\s+/g, ' ').trim().slice(0, 70);
      return { count, place: `src/proxy/${pathOf(url)}:${line} ${code}` };
    });
}

function pathOf(url: string): string {
  return url.split('/src/proxy/')[1] ?? '';
}
