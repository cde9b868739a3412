// Does what a GitOps controller does, since those come only as images: it applies rendered charts server-side in one go, prunes what
// they no longer have, and judges the SipCluster by the rules of kstatus.
import { parseAllDocuments } from 'yaml';
import type { SipCluster } from '../../src/schema/resources/sip-cluster.ts';
import { pause, until } from '../../workbench/until.ts';
import { kubectlWith, listObjects, tryKubectl } from './kubectl.ts';
import { mustRun, runCommand } from './run-command.ts';
import { readSettings } from './settings.ts';

const COMMAND_MS = 200_000;
const WITHIN_MS = 600_000;
const SERVER_SIDE = ['--server-side', '--force-conflicts', '--field-manager=gitops', '-f', '-'];

type Health = 'Current' | 'Failed' | 'InProgress';

/** The objects of a chart with these values. */
export async function rendered(release: string, chart: string, namespace: string, values: string) {
  const args = ['template', release, chart, '-n', namespace, '--skip-tests', '-f', '-'];
  const text = await mustRun(readSettings().helm, args, { timeoutMs: COMMAND_MS, input: values });
  return parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
}

/** The verdict of kstatus on a custom resource. */
function healthOf({ metadata, status }: SipCluster): Health {
  const { conditions = [], observedGeneration = metadata.generation } = status ?? {};
  if (observedGeneration !== metadata.generation) return 'InProgress';
  const first = conditions.find(
    (each) => ['Reconciling', 'Stalled'].includes(each.type) && each.status === 'True',
  );
  if (first) return first.type === 'Stalled' ? 'Failed' : 'InProgress';
  return conditions.some((each) => each.type === 'Ready' && each.status !== 'True')
    ? 'InProgress'
    : 'Current';
}

const asList = (items) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
const keyOf = ({ kind, metadata }) => `${kind}/${metadata.namespace}/${metadata.name}`;

/** The objects of a repository, with one SipCluster in `namespace`. */
export class GitOps {
  readonly #namespace: string;
  #applied = [];

  constructor(namespace: string) {
    this.#namespace = namespace;
  }

  /** Applies these objects, with CRDs first, and deletes the others. */
  async sync(objects): Promise<void> {
    const run = (items, ...args) => kubectlWith({ input: asList(items), timeoutMs: COMMAND_MS }, ...args);
    const crds = objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
    if (crds.length > 0) {
      await run(crds, 'apply', ...SERVER_SIDE);
      await run(crds, 'wait', '--for=condition=Established', '-f', '-');
    }
    if (objects.length > 0) await run(objects, 'apply', ...SERVER_SIDE);
    const gone = this.#applied.filter((old) => !objects.map(keyOf).includes(keyOf(old)));
    if (gone.length > 0) await run(gone, 'delete', '--ignore-not-found', '-f', '-');
    this.#applied = objects;
  }

  /** What a further sync would change; empty if nothing has drifted. */
  async drift(): Promise<string> {
    const options = { timeoutMs: COMMAND_MS, input: asList(this.#applied) };
    const { stdout, stderr, code } = await runCommand(
      readSettings().kubectl,
      ['diff', ...SERVER_SIDE],
      options,
    );
    return code === 0 ? '' : stdout + stderr;
  }

  /** Waits for the first verdict other than InProgress. Resolves to it, and to the pods that stay at that moment. */
  async verdict() {
    let seen;
    const isDecided = async () => {
      await pause(500);
      const [cluster] = await listObjects<SipCluster>('sipclusters', this.#namespace);
      seen = { health: healthOf(cluster), status: cluster.status };
      return seen.health !== 'InProgress';
    };
    await until(isDecided, WITHIN_MS, 'a verdict').catch(async (error: unknown) => {
      const { stdout } = await tryKubectl('describe', 'sipclusters', '-n', this.#namespace);
      throw new Error(`${String(error)}\n${stdout}`, { cause: error });
    });
    const pods = (await listObjects('pods', this.#namespace)).filter(
      ({ metadata }) => metadata.labels['sip.rehome.dev/cluster'] && !metadata.deletionTimestamp,
    );
    return { ...seen, pods };
  }
}
