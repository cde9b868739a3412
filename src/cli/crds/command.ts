import { stringify } from 'yaml';
import { dialogShardDefinition, sipClusterDefinition } from '../../schema/resources/crd.ts';
import type { ConsoleOutput } from '../console-context.ts';

/** `rehome crds` */
export function runCrds({ stdout }: ConsoleOutput): number {
  const texts = [sipClusterDefinition, dialogShardDefinition].map((definition) =>
    stringify(definition, { lineWidth: 0, aliasDuplicateObjects: false }),
  );
  stdout.write(texts.join('---\n'));
  return 0;
}
