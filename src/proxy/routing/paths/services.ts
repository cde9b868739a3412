import type { BaseServices } from '../../base/services.ts';
import type { ClusterServices } from '../../cluster/services.ts';
import type { MediaServices } from '../../media/services.ts';
import type { RoutingServices } from '../services.ts';
import type { TransactionsServices } from '../../transactions/services.ts';
import type { TransportServices } from '../../transport/services.ts';
import { CallResults } from './call-results.ts';
import { Dependencies } from './dependencies.ts';
import { FloatingAddresses } from './floating-addresses.ts';
import { LastingContacts } from './lasting-contacts.ts';
import { NewCallNeeds } from './new-call-needs.ts';
import { PathComparisons } from './path-comparisons.ts';
import { PathTests } from './path-tests.ts';
import { SharedPathFacts } from './shared-path-facts.ts';
import { SilentEndpoints } from './silent-endpoints.ts';
import { Surveys } from './surveys.ts';

/** Whether other pods reach what this one misses, and how else they differ. */
export interface HealthServices {
  readonly callResults: CallResults;
  readonly comparisons: PathComparisons;
  readonly dependencies: Dependencies;
  readonly floatingAddresses: FloatingAddresses;
  readonly lastingContacts: LastingContacts;
  readonly newCallNeeds: NewCallNeeds;
  readonly sharedFacts: SharedPathFacts;
  readonly silentEndpoints: SilentEndpoints;
  readonly surveys: Surveys;
  readonly pathTests: PathTests;
}

type Given = BaseServices &
  TransportServices &
  ClusterServices &
  TransactionsServices &
  RoutingServices &
  MediaServices;

export function buildHealth(given: Given): HealthServices {
  const pathTests = new PathTests(given);
  const surveys = new Surveys({ ...given, pathTests });
  const comparisons = new PathComparisons({ ...given, surveys });
  const parts = { ...given, comparisons, surveys, pathTests };
  const callResults = new CallResults(parts);
  const sharedFacts = new SharedPathFacts(given);
  const floatingAddresses = new FloatingAddresses({ ...given, sharedFacts });
  given.transactions.silent.watcher = callResults;
  return {
    callResults,
    comparisons,
    dependencies: new Dependencies(parts),
    floatingAddresses,
    lastingContacts: new LastingContacts(given),
    newCallNeeds: new NewCallNeeds(given),
    sharedFacts,
    silentEndpoints: new SilentEndpoints(parts),
    surveys,
    pathTests,
  };
}
