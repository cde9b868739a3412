import { waitText, type Wait } from '../../../policy/leaving/may-leave.ts';
import type { MeshNode } from '../../../mesh/node/mesh-node.ts';
import type { CheckedStore } from '../../../mesh/node/voter-check.ts';
import { standardOutput } from '../../../runtime/standard-output.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Severity } from '../../../schema/reports/problem-kinds.ts';
import { WAIT_REASONS } from '../../../schema/status/wait-reasons.ts';
import type { AccountFiles } from '../../b2bua/registrar/account-files.ts';
import type { RegistrarServices } from '../../b2bua/registrar/services.ts';
import type { AdmissionServices } from '../../b2bua/admission/services.ts';
import type { PodKeys } from '../../base/keys.ts';
import type { Core } from '../../calls/core.ts';
import type { NumbersServices } from '../../routing/numbers/services.ts';
import type { RehomingServices } from '../../calls/rehoming/services.ts';
import type { RelayMovesServices } from '../../failover/relays/services.ts';
import type { FailoverServices } from '../../failover/services.ts';
import type { PodNetwork } from '../../transport/pod-network.ts';
import { Absences } from './absences.ts';
import { clusterProblems } from './cluster-problems.ts';
import { contactProblems } from './contact-problems.ts';
import { FileProblems } from './file-problems.ts';
import { loadProblems, sharingNotes } from './load-problems.ts';
import { loginProblems } from './login-problems.ts';
import { meshProblems } from './mesh-problems.ts';
import { nameProblems } from './name-problems.ts';
import { peerProblems } from './peer-problems.ts';
import { tableDigests } from './setting-digests.ts';
import { deckProblems, tableProblems } from './setting-problems.ts';
import { pathProblems } from './path-problems.ts';
import { descriptorProblems, outputProblems } from './process-problems.ts';
import { deadRelayProblems, relayProblems } from './relay-problems.ts';
import { targetProblems } from './target-problems.ts';
import { ProblemList, type Finding } from './problem-list.ts';

/** What is wrong with the pod. */
export interface ProblemServices {
  readonly problems: ProblemList;
  startLooking(): void;
}

/** What the process has beside its pod. */
export interface WatchedProcess {
  readonly accountFiles: AccountFiles;
  readonly keys: PodKeys;
  readonly network: PodNetwork;
  readonly node: MeshNode;
  readonly numbers: NumbersServices;
  readonly voterFile: CheckedStore;
}

export function buildProblems(
  given: Core &
    RegistrarServices &
    AdmissionServices &
    RehomingServices &
    RelayMovesServices &
    Pick<FailoverServices, 'brake' | 'history' | 'lastCalls' | 'scarceTargets'> & {
      readonly departure: { readonly cordonWait: Wait | undefined };
    },
  { accountFiles, keys, network, node, numbers, voterFile }: WatchedProcess,
): ProblemServices {
  const { live, runtime } = given;
  const problems = new ProblemList(runtime);
  const files = new FileProblems(runtime, live);
  const absences = new Absences(given);
  const ofTargets = { ...given, ...network };
  problems.watch(
    () => meshProblems(node.report(), live.current, absences, node.peersWithOtherKey),
    () => endedCalls(given.config.pod, given.lastCalls.ended),
    clusterProblems(given, () => tableDigests(live.current, numbers.tables.versions(), accountFiles.tables)),
    () => files.found,
    () =>
      [...keys.refused].map(([subject, why]) => ({
        kind: 'FileUnusable',
        subject,
        what: `${subject}: ${why}`,
        severity: 'warning',
      })),
    () => accountProblems(accountFiles),
    () => tableProblems(numbers.tables.statuses),
    () => loadProblems(given.config.pod, given.overloadRefusals.recent),
    () => sharingNotes(given.config.pod, given.sharing.recent),
    () => loginProblems(given),
    () => deckProblems(numbers.tables, runtime.wallMs()),
    () => pathProblems(given),
    () => peerProblems(given),
    () => contactProblems(given),
    () => relayProblems(given),
    () => deadRelayProblems(given),
    () => (given.brake.isHolding ? [{ kind: 'MovesHeld', what: given.brake.why }] : []),
    () => waitingCordon(given.config.pod, given.departure.cordonWait),
    () => nameProblems(given.hostNames.failing),
    descriptorProblems(given.config.pod, { ...network, monotonicMs: runtime.monotonicMs }),
    () => outputProblems(given.config.pod, standardOutput(), given.cdrQueue.delivery),
    () => targetProblems(ofTargets),
    () => diskProblem('voter file', voterFile.trouble, 'critical'),
    () =>
      diskProblem('call file', node.saveTrouble, given.mesh.alivePods().length > 0 ? 'warning' : 'critical'),
  );
  return {
    problems,
    startLooking: () => {
      files.start();
      problems.start();
    },
  };
}

function accountProblems({ refused }: AccountFiles): Finding[] {
  return refused.map(({ file, isOutdated, why }) => ({
    kind: 'FileUnusable',
    subject: file,
    what: `${isOutdated ? 'the former accounts stay in force' : 'no account can log in'}: ${why}`,
    severity: isOutdated ? 'warning' : 'critical',
  }));
}

function endedCalls(pod: string, count: number): Finding[] {
  const subject = podNameOf(pod);
  const what = `${subject} had to stop while no other pod could take its calls; calls that it has ended: ${count}`;
  return count === 0 ? [] : [{ kind: 'CallsEnded', subject, what, count }];
}

function waitingCordon(pod: string, wait: Wait | undefined): Finding[] {
  if (wait === undefined) return [];
  return [
    {
      kind: 'DrainWaiting',
      subject: pod,
      what: waitText(pod, wait),
      advice: { action: WAIT_REASONS[wait.reason].action },
    },
  ];
}

function diskProblem(subject: string, trouble: string, severity: Severity): Finding[] {
  return trouble === ''
    ? []
    : [{ kind: 'DiskFailing', subject, severity, what: `the ${subject} is not written: ${trouble}` }];
}
