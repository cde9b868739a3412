import { podNameOf } from '../../schema/base/member-id.ts';
import type { Core } from '../calls/core.ts';
import { inabilityOf } from '../surveys/target-paths.ts';
import type { Finding } from './problem-list.ts';

/** What this pod cannot reach, although other pods can. */
export function pathProblems({
  mesh,
  standings,
  targetPaths,
}: Pick<Core, 'mesh' | 'standings' | 'targetPaths'>): Finding[] {
  const pod = podNameOf(mesh.pod);
  const outcome =
    standings.reason === undefined
      ? 'it stays in service, since too few pods are better off'
      : 'it has stepped back';
  return targetPaths.broken.map(({ path }) => ({
    kind: 'PathBroken',
    subject: path.name,
    what: `${pod} cannot ${inabilityOf(path)}, but other pods can; ${outcome}`,
  }));
}
