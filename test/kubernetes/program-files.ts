import { build } from 'esbuild';

/** The volumes of a pod that runs one of the programs. */
export const PROGRAM_VOLUMES = [{ name: 'programs', configMap: { name: 'programs' } }];

/** The ConfigMap with these programs of the folder `programs`. It is too large for a client-side apply. */
export async function programsObject(...names: string[]): Promise<object> {
  const { outputFiles } = await build({
    entryPoints: names.map((name) => `test/kubernetes/programs/${name}.ts`),
    bundle: true,
    platform: 'node',
    format: 'esm',
    outdir: '/',
    outExtension: { '.js': '.mjs' },
    write: false,
  });
  const data = Object.fromEntries(outputFiles.map(({ path, text }) => [path.slice(1), text]));
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'programs' }, data };
}

/** The fields of a container that runs one of the programs. */
export function running(program: string, image: string): object {
  return {
    image,
    command: ['node', `/programs/${program}.mjs`],
    volumeMounts: [{ name: 'programs', mountPath: '/programs' }],
  };
}
