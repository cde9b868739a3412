import type { BaseServices } from '../base/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { MediaServices } from '../media/services.ts';
import type { RoutesServices } from '../routes/services.ts';
import type { TransactionsServices } from '../transactions/services.ts';
import type { TransportServices } from '../transport/services.ts';
import { watchMissedPods } from './missed-pods.ts';
import { PathTrials } from './path-trials.ts';
import { SharedFacts } from './shared-facts.ts';
import { SilentEndpoints } from './silent-endpoints.ts';
import { Surveys } from './surveys.ts';
import { TargetPaths } from './target-paths.ts';

/** Whether other pods reach what this one misses, and how else they differ. */
export interface SurveyServices {
  readonly sharedFacts: SharedFacts;
  readonly silentEndpoints: SilentEndpoints;
  readonly surveys: Surveys;
  readonly targetPaths: TargetPaths;
}

type Given = BaseServices &
  TransportServices &
  ClusterServices &
  TransactionsServices &
  RoutesServices &
  MediaServices;

export function buildSurveys(given: Given): SurveyServices {
  const surveys = new Surveys({ ...given, trials: new PathTrials(given) });
  const targetPaths = new TargetPaths({ ...given, surveys });
  watchMissedPods({ ...given, targetPaths });
  return {
    sharedFacts: new SharedFacts(given),
    silentEndpoints: new SilentEndpoints({ ...given, surveys, targetPaths }),
    surveys,
    targetPaths,
  };
}
