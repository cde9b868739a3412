import type { BaseServices } from '../../base/services.ts';
import type { TransportServices } from '../../transport/services.ts';
import { Diagnoses } from './diagnoses.ts';

/** How the calls of this pod have gone. */
export interface DiagnosisServices {
  readonly diagnoses: Diagnoses;
}

export function buildDiagnosis({ named, runtime }: BaseServices & TransportServices): DiagnosisServices {
  return { diagnoses: new Diagnoses(runtime, named) };
}
