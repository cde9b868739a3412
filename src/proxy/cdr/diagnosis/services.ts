import { Diagnoses } from './diagnoses.ts';
import type { TrunkNeighboursParts } from './trunk-neighbours.ts';

/** How the calls of this pod have gone. */
export interface DiagnosisServices {
  readonly diagnoses: Diagnoses;
}

export function buildDiagnosis(given: TrunkNeighboursParts): DiagnosisServices {
  return { diagnoses: new Diagnoses(given) };
}
