import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import { checkCollector, type HepSettings } from '../config/capture-settings.ts';
import { checkAccess } from './access-checks.ts';
import { checkEncryptedMedia } from './encrypted-media.ts';
import { checkFirstOnly } from './first-only-checks.ts';
import type { DraftRouting } from './routing-draft.ts';
import { checkSecuredTargets } from './secured-target.ts';

/** Reports the settings of a config file or a SipCluster that let strangers in, or ask for encryption without getting it. */
export function checkGuards(
  document: DraftRouting & Draft<{ capture: { hep: HepSettings } }>,
  root: DocumentPosition,
): void {
  checkAccess(document, root);
  checkSecuredTargets(document, root);
  checkEncryptedMedia(document, root);
  checkFirstOnly(document, root);
  checkCollector(document.capture?.hep, root.key('capture.hep'));
}
