import type { BaseServices } from '../base/services.ts';
import type { CdrServices } from '../cdr/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { DiagnosisServices } from '../cdr/diagnosis/services.ts';
import type { MediaServices } from '../media/services.ts';
import type { LocationServices } from '../routing/location/services.ts';
import type { RoutingServices } from '../routing/services.ts';
import type { HealthServices } from '../routing/paths/services.ts';
import type { TransactionsServices } from '../transactions/services.ts';
import type { TransportServices } from '../transport/services.ts';
import type { CallsServices } from './services.ts';

/** The services on which all features stand. */
export type Core = BaseServices &
  TransportServices &
  ClusterServices &
  TransactionsServices &
  LocationServices &
  RoutingServices &
  MediaServices &
  HealthServices &
  DiagnosisServices &
  CdrServices &
  CallsServices;
