import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';

/** The SipClusters of docs/start/clouds.md, all named `calls`. */
export function cloudManifests(): { spec: Record<string, unknown> }[] {
  return [...readFile('docs/start/clouds.md').matchAll(/^```yaml\n([\s\S]*?)^```$/gm)].map(
    ([, text = '']) => ({
      apiVersion: 'sip.rehome.dev/v1alpha1',
      kind: 'SipCluster',
      metadata: { name: 'calls' },
      spec: (parse(text) as { spec: Record<string, unknown> }).spec,
    }),
  );
}
