import { readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';

/** Returns a function that kills the processes that this one will have started by then, and theirs. It needs /proc. */
export function watchDescendants() {
  const earlier = new Set(descendantsOf(process.pid));
  return () => {
    for (const pid of descendantsOf(process.pid).filter((each) => !earlier.has(each))) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // It has ended meanwhile.
      }
    }
  };
}

/** Parents come first. */
function descendantsOf(pid) {
  return childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)]);
}

function childrenOf(pid) {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1'),
    );
    return lists.join(' ').split(' ').filter(Boolean).map(Number);
  } catch {
    return [];
  }
}
