import { podNameOf } from '../../schema/base/member-id.ts';
import type { Core } from '../calls/core.ts';
import type { Path } from '../cluster/pod-message.ts';
import { inabilityOf } from '../surveys/target-paths.ts';
import type { Finding } from './problem-list.ts';

/** What this pod cannot reach, although other pods can. */
export function pathProblems({
  listeners,
  mesh,
  standings,
  targetPaths,
}: Pick<Core, 'listeners' | 'mesh' | 'standings' | 'targetPaths'>): Finding[] {
  const pod = podNameOf(mesh.pod);
  const outcome =
    standings.reason === undefined
      ? 'it stays in service, since too few pods are better off'
      : 'it has stepped back';
  const remedyFor = ({ flow }: Path): string =>
    flow ? `. Allow ${listeners.advertisedBy(flow.listener).address} at that server` : '';
  return targetPaths.broken.map(({ path }) => ({
    kind: 'PathBroken',
    subject: path.name,
    what: `${pod} cannot ${inabilityOf(path)}, but other pods can; ${outcome}${remedyFor(path)}`,
  }));
}
