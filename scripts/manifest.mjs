// Renders the operator's chart into deploy/install.yaml. It needs Helm; test/cluster proves the file current.
import { writeFileSync } from 'node:fs';
import { MANIFEST, renderedManifest } from './generate/manifest.ts';
import { ROOT } from './repository.ts';

writeFileSync(`${ROOT}${MANIFEST}`, renderedManifest());
