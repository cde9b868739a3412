import type { BaseServices } from '../base/services.ts';
import type { CdrServices } from '../cdr/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { DiagnosisServices } from '../cdr/diagnosis/services.ts';
import type { MediaServices } from '../media/services.ts';
import type { PhonesServices } from '../routing/location/services.ts';
import type { RoutesServices } from '../routing/services.ts';
import type { SurveyServices } from '../routing/health/services.ts';
import type { TransactionsServices } from '../transactions/services.ts';
import type { TransportServices } from '../transport/services.ts';
import type { CallsServices } from './services.ts';

/** The services on which all features stand. */
export type Core = BaseServices &
  TransportServices &
  ClusterServices &
  TransactionsServices &
  PhonesServices &
  RoutesServices &
  MediaServices &
  SurveyServices &
  DiagnosisServices &
  CdrServices &
  CallsServices;
