import { complete, completionText, type ListNames } from './completion.ts';

/** Time limit for the answers of the cluster, in ms: the user is waiting for the completion. */
const ANSWER_WITHIN_MS = 2_000;

/** `rehome __complete`: prints candidates for the last word; resolves to the exit code. */
export async function printCompletion(words: readonly string[]): Promise<number> {
  process.stdout.write(completionText(await complete(words, listNames)));
  return 0;
}

const listNames: ListNames = async (kind) => {
  try {
    // The Kubernetes library is large, and most words are completed without it.
    const { findAccess } = await import('../../kube/credentials/find-access.ts');
    const { RestClient } = await import('../../kube/rest-client.ts');
    const access = findAccess({});
    if (access === undefined) return [];
    const api = new RestClient({ ...access, random: Math.random, requestTimeoutMs: ANSWER_WITHIN_MS });
    const { items } = await api.list(kind, { namespace: access.namespace ?? 'default' });
    return items.map(({ metadata }) => metadata.name);
  } catch {
    return [];
  }
};
