import { printable } from '../../common/printable.ts';
import { RESTART_CHECK_MS, RESTART_CHECK_PAGE } from '../../schema/reports/orders.ts';
import { problemLines, readProxyConfig } from '../config-file/proxy-config-file.ts';
import { checkFiles } from '../config-file/start-check.ts';
import type { ConsoleContext } from '../console-context.ts';
import { PageError, reasonOf, type DirectPod } from '../pods/ask-pods.ts';
import { OrderError } from '../pods/give-order.ts';

const NOT_FOUND = 404;

/** Has all pods check their files with the program that is installed on their machines. Rejects with OrderError if one could not start. */
export async function checkStarts(
  pods: readonly DirectPod[],
  { stdout }: ConsoleContext,
  isForced: boolean,
): Promise<void> {
  const unchecked: string[] = [];
  const whyUnable = async (pod: DirectPod): Promise<string | undefined> => {
    try {
      await pod.put(RESTART_CHECK_PAGE, '', RESTART_CHECK_MS);
      return undefined;
    } catch (error) {
      if (!(error instanceof PageError)) return reasonOf(error as Error);
      if (error.status !== NOT_FOUND) return error.body;
    }
    // Pods of 0.8 lack the page. Release 0.10 removes this check.
    if (pod.configFile !== undefined && !isForced) return problemOfFiles(pod.configFile);
    unchecked.push(pod.name);
    return undefined;
  };
  const answers = await Promise.all(pods.map(async (pod) => ({ pod, why: await whyUnable(pod) })));
  const lines = answers.flatMap(({ pod, why }) =>
    why === undefined ? [] : printable(`${pod.name}: ${why}`),
  );
  if (lines.length > 0) throw new OrderError([...lines, 'no pod is restarted'].join('\n'));
  for (const name of unchecked.sort())
    stdout.write(`${printable(name)} runs 0.8, and checks its files only when its turn comes\n`);
}

/** What this program refuses in a config of this machine, or in its files. The pod itself reports the files that it cannot read. */
async function problemOfFiles(file: string): Promise<string | undefined> {
  const config = readProxyConfig(file, process.env);
  const { problems } = config.ok ? await checkFiles(config.value, file) : config;
  const [first] = problemLines(
    file,
    problems.filter(({ code }) => code !== 'CONFIG_UNREADABLE'),
  );
  return first && `it could not start with the present files: ${first}`;
}
