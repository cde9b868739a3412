import { stringify } from 'yaml';
import { dialogShardDefinition, sipClusterDefinition } from '../../src/schema/resources/crd.ts';

type Files = Readonly<Record<string, () => string>>;

/** Returns the CustomResourceDefinitions as files of a folder, for `kubectl apply -f FOLDER`. */
export function crdFilesIn(folder: string): Files {
  return Object.fromEntries(
    [sipClusterDefinition, dialogShardDefinition].map((definition) => [
      `${folder}/${definition.metadata.name}.yaml`,
      (): string => stringify(definition, { lineWidth: 0, aliasDuplicateObjects: false }),
    ]),
  );
}

/** Returns the files for an installation without the chart. */
export const CRD_FILES: Files = crdFilesIn('crds');
