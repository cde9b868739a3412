// The catalogue of faults. The first line of the status, the operator's conditions, the alerts and the manual follow from it.

import type { ClusterConditionType, OTHER_REASONS, REASONS_AT_REST } from '../status/reasons.ts';
import {
  ADDRESS_DEAD,
  ANY_MAY_FAIL,
  LIVE_FAIL,
  LOSES_CDRS,
  NEW_FAIL,
  NEW_MAY_FAIL,
  NO_HARM,
  ON_ONE_MACHINE,
  TARGET_STOPS,
  UNPROTECTED,
  type Effect,
} from './problem-effects.ts';

/**
 * The one rule for all kinds, worst first:
 * - `critical`: calls or CDRs are being lost now, or the next failure of one pod or machine will lose them.
 * - `warning`: most calls work, and somebody should act this week.
 * - `note`: nothing needs doing.
 */
export const LEVELS = ['critical', 'warning', 'note'] as const;
export type Level = (typeof LEVELS)[number];

/** The level of a problem. Notes are no problems. */
export type Severity = Exclude<Level, 'note'>;

/** What all problems of a kind share. Each severity that they can have needs its effect. */
export type KindOfProblem = KindFacts &
  { [Usual in Severity]: { readonly severity: Usual; readonly effects: Record<Usual, Effect> } }[Severity];

interface KindFacts {
  readonly effects: Partial<Record<Severity, Effect>>;
  /** The condition of a SipCluster that reports the fault, and its reason. */
  readonly condition?: readonly [ClusterConditionType, string];
  /** Set if waiting does not put the spec in force, so that the SipCluster is Stalled. */
  readonly stalls?: true;
  /** Set if pods judge it from shared facts. Their entries are then merged even if their texts differ. */
  readonly isOfCluster?: true;
  /** Set if the kind halts no rollout even when it is critical, because a new pod need not be to blame. */
  readonly neverHalts?: true;
  /** When a problem of this kind has another level than `severity`, as a text for the manual. */
  readonly otherwise?: string;
  /**
   * Set if the kind halts a rollout at any level, because what makes it harmless for now would be lost with the old
   * pods, or with the next restart.
   */
  readonly alwaysHalts?: true;
  readonly cost: string;
  readonly action: string;
  /** The problem is listed only after it has lasted this long, since starts and moves cause it for a moment. */
  readonly afterMs?: number;
}

const SETTLING_MS = 5_000;
/**
 * How long a floating address may be missing or shared. keepalived needs two seconds to move it, and the pods as long
 * again to tell each other.
 */
const FLOATING_MS = 10_000;
const PLANNED = 'a note during a planned replacement';

/** What a pod can find wrong, worst first. */
export const PROBLEM_KINDS = {
  MeshKeyWrong: {
    severity: 'critical',
    effects: { critical: UNPROTECTED },
    cost: 'These pods take each other for dead, and share neither calls nor votes.',
    action:
      'Give all pods the same mesh.keys. The pod that is named in all of these problems has the wrong key.',
  },
  NoMajority: {
    severity: 'critical',
    effects: { critical: { ...UNPROTECTED, newCalls: 'mayFail' } },
    condition: ['Quorum', 'MajorityLost'],
    cost: 'Nobody takes over the calls of a dead pod, and pods without a quorum take no new calls.',
    action: 'Start the missing pods, or restore the network to them (TCP and UDP).',
    afterMs: SETTLING_MS,
  },
  RosterDiffers: {
    severity: 'critical',
    effects: { critical: UNPROTECTED },
    cost: 'A voter that sees two lists of voters under one number elects no owner.',
    action: 'Write the same members into all configs, with a roster.number above the one in force.',
  },
  ShardsOutOfService: {
    severity: 'critical',
    effects: { critical: { ...NEW_FAIL, liveCalls: 'ownerless' } },
    condition: ['Ready', 'ShardsUnowned'],
    cost: 'In-dialog requests of their calls are held, and get 503 after 20 s.',
    action: 'Check that more than half of the pods run and can vote, and the network between the pods.',
    afterMs: SETTLING_MS,
  },
  FloatingAddressMissing: {
    severity: 'critical',
    effects: { critical: ADDRESS_DEAD },
    cost: 'New calls, holds and BYEs that are sent to that address are lost.',
    action:
      'Start keepalived on each machine, and read its log for errors of VRRP or of the interface. If the address is that of a load balancer, start the balancer.',
    afterMs: FLOATING_MS,
  },
  FloatingAddressShared: {
    severity: 'critical',
    effects: { critical: ON_ONE_MACHINE },
    cost: 'When a machine is lost, no other one announces the address. Calls, holds and BYEs are then lost until the ARP caches of the peers expire.',
    action:
      'Allow VRRP (IP protocol number 112) between the machines, and list all other machines under unicast_peer in each keepalived.conf.',
    afterMs: FLOATING_MS,
  },
  KeepalivedMissing: {
    severity: 'critical',
    effects: { critical: ON_ONE_MACHINE, warning: NO_HARM },
    otherwise: 'a warning while another machine could take the address',
    neverHalts: true,
    cost: 'The floating address cannot move to these machines. If no other machine can take it, all calls to it fail.',
    action: 'Start and enable keepalived there, with the keepalived.conf of "rehome init", and read its log.',
    afterMs: 15_000,
  },
  CallsEnded: {
    severity: 'critical',
    effects: { critical: LIVE_FAIL },
    cost: 'Both ends of these calls got a BYE.',
    action:
      'Use "rehome restart" instead of stopping all pods, and leave room in the quota for a further pod.',
  },
  CdrsDropped: {
    severity: 'critical',
    effects: { critical: LOSES_CDRS },
    cost: 'The receiver will never get these CDRs.',
    action: 'Save the log of the pod, which has them. Repair the receiver, or raise cdr.buffer.',
  },
  NoFailover: {
    severity: 'critical',
    effects: { critical: UNPROTECTED },
    otherwise: PLANNED,
    cost: 'After the next failure, no pod takes calls over or accepts new calls.',
    action: 'Stop no other pod now. A cluster needs three pods with a vote, of which one may be a witness.',
    afterMs: SETTLING_MS,
  },
  Overloaded: {
    severity: 'critical',
    effects: { critical: NEW_FAIL },
    cost: 'Some new calls and registrations get 503. Established calls go on.',
    action: 'Add pods or CPU time, unless the log names the source of a flood.',
  },
  MeshStuck: {
    severity: 'critical',
    effects: { critical: { ...UNPROTECTED, liveCalls: 'mayFail' } },
    cost: 'Replicas of calls and forwarded requests do not pass between these pods, and rollouts wait.',
    action: 'Stop no pod now. Check the MTU of their nodes, and that firewalls pass TCP to the mesh port.',
    afterMs: SETTLING_MS,
  },
  NoCopy: {
    severity: 'critical',
    effects: { critical: UNPROTECTED },
    condition: ['Protected', 'StandbysMissing'],
    otherwise: PLANNED,
    cost: 'Their calls end if this pod fails.',
    action: 'Stop no pod now. Start the missing pods, and check TCP between the pods.',
    afterMs: SETTLING_MS,
  },
  NoVote: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    alwaysHalts: true,
    cost: 'The pod does not count towards the quorum, and takes no calls.',
    action:
      'If it has a new disk, run "rehome admit POD". With spec.sites, raise sites.rosterNumber instead.',
    afterMs: SETTLING_MS,
  },
  FileUnusable: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL, warning: NO_HARM },
    otherwise: 'a warning while the former accounts or keys stay in force',
    alwaysHalts: true,
    cost: 'Connections, logins or other features that need the file may fail. If the pod has loaded a valid version before, it uses that version until it restarts.',
    action: 'Create or correct the file, or the Secret that its folder is named after.',
  },
  TableMissing: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL },
    cost: 'The pod takes no new calls.',
    action: 'Create the table, or correct the rows that are named.',
    afterMs: SETTLING_MS,
  },
  ServiceFailing: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL },
    cost: "Calls take the route's own target or get 503, as onFailure says.",
    action: 'Repair the hook or redirect server, or correct its address and token.',
  },
  PathBroken: {
    severity: 'critical',
    effects: { critical: UNPROTECTED, warning: NO_HARM },
    otherwise:
      'a warning while two other pods have the path, and a note while its target has had no call for five minutes',
    alwaysHalts: true,
    cost: 'Calls over this path depend on the pods that still have it, and fail without them. A pod that has stepped back carries no calls.',
    action:
      "Check the routes, firewall and DNS of the pod's machine, and that the target admits its address. The pod finds the repair within five minutes, or at once in a drill.",
    afterMs: 2_000,
  },
  PeerNotFollowing: {
    severity: 'critical',
    effects: { critical: UNPROTECTED },
    isOfCluster: true,
    neverHalts: true,
    cost: 'Its calls do not survive the failure of their pod, or a move.',
    action:
      'After the repair, run "rehome drill" with a call of this peer. A drill that passes clears the problem. If a move between media relays has failed, use "rehome move-calls --to-relay" instead.',
  },
  NameUnresolved: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL, warning: NO_HARM },
    otherwise: 'a warning for a contact, the CDR receiver or the HEP collector',
    cost: 'The pod cannot reach the server, member, relay or hook of this name, and does not recognise calls from it.',
    action: 'Correct the name in the config, or repair DNS.',
  },
  NoRelay: {
    severity: 'critical',
    effects: { critical: { ...ANY_MAY_FAIL, newCalls: 'failAtRelays' }, warning: ANY_MAY_FAIL },
    otherwise:
      'a warning with whenUnavailable: Bypass, which connects new calls with plain RTP without a relay',
    neverHalts: true,
    cost: 'New calls that need one of these relays get 503. Live calls have no audio while their relay is down.',
    action: 'Start the media relays, or open their control ports for the pods.',
    afterMs: SETTLING_MS,
  },
  TargetDown: {
    severity: 'critical',
    effects: { critical: TARGET_STOPS, warning: { ...NO_HARM, newCalls: 'mayFailAtTarget' } },
    otherwise: 'a warning while the target may only be ignoring OPTIONS',
    alwaysHalts: true,
    cost: 'Its calls go to the overflow of their route, or fail.',
    action: 'Check its servers, and the firewall.',
  },
  TargetFailing: {
    severity: 'critical',
    effects: { critical: TARGET_STOPS },
    isOfCluster: true,
    cost: 'These calls fail, or go on to the next target.',
    action: 'The problem names the diagnosis, its likely cause, and the command that shows such a call.',
  },
  CallsBroken: {
    severity: 'critical',
    effects: { critical: LIVE_FAIL },
    isOfCluster: true,
    neverHalts: true,
    cost: 'Answered calls of a peer drop, or have no audio.',
    action: 'As for TargetFailing.',
  },
  TargetUnregistered: {
    severity: 'critical',
    effects: { critical: { ...NO_HARM, newCalls: 'noneFromTarget' } },
    condition: ['TargetsRegistered', 'RegistrationMissing'],
    cost: 'No calls come in from this target.',
    action: 'Correct its register and credentials, or check the network path to it.',
    afterMs: SETTLING_MS,
  },
  TlsFailing: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL, warning: NO_HARM },
    condition: ['TlsReady', 'TlsHandshakeFailed'],
    otherwise: 'a warning while another server of the target works',
    alwaysHalts: true,
    cost: 'This server gets no calls.',
    action: 'Correct the port or the tls settings of the target.',
  },
  RelayDown: {
    severity: 'critical',
    effects: {
      critical: { newCalls: 'needRelay', liveCalls: 'needRelay', protection: 'media relay' },
      warning: NO_HARM,
    },
    condition: ['MediaReady', 'MediaRelayUnavailable'],
    otherwise: 'a warning while two other relays of its target answer',
    alwaysHalts: true,
    cost: 'Calls have to use the other relays of its target. Without one, live calls have no audio, and new calls fail.',
    action: 'Start the media relay, or open its control port for the pods.',
  },
  CallsMute: {
    severity: 'critical',
    effects: { critical: LIVE_FAIL },
    cost: 'In these calls, one party does not hear the other. They are listed for five minutes after their end.',
    action:
      'Have the peer accept a new media address, and open the ports of all relays for it. Stop a relay only when it is empty.',
  },
  DiskFailing: {
    severity: 'critical',
    effects: { critical: UNPROTECTED, warning: NO_HARM },
    otherwise: 'a warning for the call file, unless there is no other pod',
    alwaysHalts: true,
    cost: 'Without its voter file a pod cannot vote. Without its call file, calls end if all pods restart.',
    action: 'Repair the full, slow or read-only disk of dataDir, or replace the pod.',
  },
  AddressVacant: {
    severity: 'warning',
    effects: { warning: NEW_MAY_FAIL },
    cost: 'New calls that are sent to that address get no answer, and fail unless their sender tries another address.',
    action:
      'Uncordon or repair the node, or make room on it, and a pod returns. Until then, tell the carrier to send only to the addresses at which pods answer, and to accept requests from them. To give the address up, delete the node, or exclude it in spec.nodeSelector.',
  },
  DrainWaiting: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'The pod stays. Its cordon, its eviction, or the drain of its node waits, and a node upgrade may time out.',
    action: 'The problem names the reason why the pod may not leave, and the remedy for that reason.',
  },
  MovesHeld: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    condition: ['Moving', 'MovesHeld'],
    stalls: true,
    cost: 'The restart, rollout, cordon or rebalance waits until these calls have ended.',
    action:
      'Repair the peer and run "rehome drill", or move the calls anyway with --force or rehoming.brake: false.',
  },
  ContactUnreachable: {
    severity: 'warning',
    effects: { critical: ADDRESS_DEAD, warning: ANY_MAY_FAIL },
    otherwise: 'critical if the contact has worked before',
    cost: 'New calls, ACKs, holds and BYEs that endpoints send there are lost. A call whose ACK is lost ends after 32 s.',
    action:
      'Correct the contact, or start its load balancer or keepalived. If it works for the endpoints, let it pass the requests of the pods, too.',
  },
  ContactOnOnePod: {
    severity: 'warning',
    effects: { warning: ON_ONE_MACHINE },
    cost: 'If that machine is lost, these endpoints can neither hold nor hang up, whichever pod has their call.',
    action: 'Set the contact to a floating address or a load balancer, or remove it.',
  },
  ContactMissesTarget: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'Its servers get the address of one pod. A server that keeps the first Contact cannot hang up once that pod is gone.',
    action:
      'Add the transport to contactTransports of the listener, or give the target a contact. If the address cannot serve that transport, reach the target through a listener without a contact.',
  },
  ContactInsideCluster: {
    severity: 'warning',
    effects: { warning: { ...NO_HARM, liveCalls: 'mayFail' } },
    cost: 'Unless the server has a route to cluster IPs, its ACKs, holds and BYEs are lost.',
    action:
      'Replace "contact: Service" with host:port of a load balancer that the server reaches, or remove it. If the server does reach cluster IPs, write the cluster IP and its port instead.',
  },
  PacketsLost: {
    severity: 'warning',
    effects: { warning: ANY_MAY_FAIL },
    cost: 'The other parties of these calls hear gaps.',
    action: 'Check the link between this peer and the media relays for congestion and errors.',
  },
  RelayNotEmpty: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'These calls work as long as the relay runs. When it stops, they move anyway, and may lose their audio or end.',
    action:
      'Keep the relay running until these calls have ended. The relays of the chart wait for mediaRelays.drainSeconds.',
    afterMs: SETTLING_MS,
  },
  ContactIgnored: {
    severity: 'warning',
    effects: { warning: UNPROTECTED },
    isOfCluster: true,
    cost: 'Once the old pod is gone, these requests are lost. After a lost BYE, the other party stays connected for a while.',
    action: 'After the repair, run "rehome drill" with a new call of this peer, and hang up there.',
  },
  CdrsWaiting: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'Bills are late, and CDRs are dropped once cdr.buffer is full.',
    action:
      'Repair the receiver, or correct its address and credentials. The waiting CDRs are then delivered.',
  },
  MemberDown: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    otherwise: PLANNED,
    cost: 'The cluster has less room for calls, and survives fewer failures.',
    action: 'Start it again, or check its machine and the network to it.',
    afterMs: SETTLING_MS,
  },
  NoRemoteCopy: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    condition: ['RemoteCopies', 'RemoteCopyMissing'],
    cost: 'Their calls end if this site fails.',
    action: 'Check that another site has a running proxy, and the network to it.',
    afterMs: 15_000,
  },
  ServerDown: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'The other servers of the target, if there are any, get its calls.',
    action: 'Check the server, and its firewall.',
  },
  CallsFailing: {
    severity: 'warning',
    effects: { critical: TARGET_STOPS, warning: NEW_FAIL },
    isOfCluster: true,
    otherwise: 'critical once the peer has stopped connecting calls',
    cost: 'Most calls of a peer, or of one of its servers, have another fault.',
    action: 'As for TargetFailing.',
  },
  PhonesUnreachable: {
    severity: 'warning',
    effects: { critical: NEW_FAIL, warning: NEW_FAIL },
    otherwise: 'critical if they are at least half of all registered phones',
    isOfCluster: true,
    neverHalts: true,
    cost: 'Calls to these phones fail until they answer or register again.',
    action:
      'Check the network, firewall and NAT between the pods and these phones. A phone that is restarted registers at once.',
  },
  LoginFailing: {
    severity: 'warning',
    effects: { warning: NEW_FAIL },
    otherwise: 'a note while others can log in',
    cost: 'This device can neither register nor call. Other devices at its address can.',
    action: 'Correct the password in the device. If the address is unknown to you, someone is guessing.',
  },
  PasswordGuessing: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'For bans.duration, only accounts that have logged in from this address before can log in from there.',
    action: 'Block the address in your firewall, or correct the passwords of the devices behind it.',
  },
  CallsPassedOn: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'These calls take a further hop. They are refused only when the pod has no time even for that.',
    action: 'Nothing needs doing. For more capacity, let the callers use the addresses of all pods.',
  },
  OutputFailing: {
    severity: 'warning',
    effects: { critical: LOSES_CDRS, warning: NO_HARM },
    otherwise: 'critical once it has lost CDRs, unless they have a receiver',
    cost: 'Calls go on. Log lines and CDRs wait in memory, and those that do not fit are lost. A CDR receiver still gets all CDRs.',
    action:
      'Repair the program that reads the output, such as journald or the container runtime, or make room on its disk.',
    afterMs: SETTLING_MS,
  },
  TooFewDescriptors: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL },
    cost: 'Some endpoints cannot connect over TCP, TLS or WebSocket. Calls over UDP and over open connections go on.',
    action:
      'Raise the limit on open files, such as LimitNOFILE of the systemd unit, unless the log names the source of a flood.',
  },
  CertificateExpiring: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'From then on, new TLS connections fail.',
    action: 'Renew it. Pods load the new certificate without a restart.',
  },
  TableRefused: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'Its last good content stays in force.',
    action: 'Correct the rows that are named.',
  },
  DeckNotInForce: {
    severity: 'warning',
    effects: { warning: NEW_MAY_FAIL },
    cost: 'Its calls go to more expensive carriers, or find no route.',
    action: "Replace the empty or expired deck with the carrier's current deck.",
  },
  ConfigRefused: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'The previous config stays in force, and the pod cannot start with the new config.',
    action: 'Correct the file.',
  },
  RestartNeeded: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'The pod still runs with the former value.',
    action: 'Run "rehome restart", or undo the change.',
  },
  SettingsDiffer: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    isOfCluster: true,
    cost: 'What becomes of a call depends on the pod that it reaches.',
    action: 'Give all pods of the site the same setting, or the same table.',
    afterMs: 30_000,
  },
  CallsRefused: {
    severity: 'warning',
    effects: { critical: NEW_FAIL, warning: NEW_FAIL },
    isOfCluster: true,
    otherwise: 'critical once no call of a known peer gets through',
    cost: 'These calls fail.',
    action: 'Correct the sources, routes or limits.',
  },
  DnsFailing: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'Running pods keep the last answer, but a pod that starts now has no address for this name.',
    action: 'Restart no pod now. Repair DNS, or correct the name in the config.',
  },
  ClockWrong: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    isOfCluster: true,
    cost: 'Its CDRs, logs and traces have wrong times.',
    action: 'Synchronise the clocks of all machines, as with NTP.',
    afterMs: 15_000,
  },
  OperatorSilent: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'Failover works, but no pod is replaced, no change is applied, and the status of the SipCluster is old.',
    action: "Check the operator's pods, and that they reach the pods' control port.",
    afterMs: 30_000,
  },
} as const satisfies Record<string, KindOfProblem>;

const NOT_IN_FORCE = {
  severity: 'warning',
  effects: { warning: NO_HARM },
  cost: 'The change is not in force on all pods.',
} as const;
const FEWER_PODS = { ...NOT_IN_FORCE, cost: PROBLEM_KINDS.MemberDown.cost } as const;
const OBJECT = {
  severity: 'critical',
  effects: { critical: NEW_MAY_FAIL },
  cost: 'Calls that need the object may fail.',
} as const;

/** What the operator finds in its conditions, and pods cannot know. Each kind has the name of its reason. */
export const OPERATOR_KINDS = {
  NoPodReady: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL },
    cost: 'All new calls fail.',
    condition: ['Available', 'NoPodReady'],
    action: 'See the conditions Ready and Quorum.',
  },
  PodsSilent: {
    severity: 'critical',
    effects: { critical: NEW_MAY_FAIL },
    cost: 'The operator cannot steer the pods, which may be dead.',
    condition: ['Available', 'PodsSilent'],
    action: 'Check their nodes, and the connection from the operator to their control port.',
  },
  SpecInvalid: {
    ...NOT_IN_FORCE,
    condition: ['Accepted', 'SpecInvalid'],
    stalls: true,
    action: 'Fix the problems in the message.',
  },
  RolloutHalted: {
    ...NOT_IN_FORCE,
    condition: ['UpToDate', 'RolloutHalted'],
    action:
      'Fix the problem, or restore the previous spec. The rollout then goes on by itself, unless the message asks for `rehome restart`.',
  },
  RolloutStuck: {
    ...NOT_IN_FORCE,
    condition: ['UpToDate', 'RolloutStuck'],
    stalls: true,
    action:
      'Fix what the message says, or restore the previous image or template. Either takes effect at once.',
  },
  PodsTooOld: {
    ...NOT_IN_FORCE,
    condition: ['Applied', 'PodsTooOld'],
    stalls: true,
    action: 'Set `image` to the release of the operator, or remove the fields in the message.',
  },
  NumberTableRefused: {
    ...NOT_IN_FORCE,
    condition: ['ReferencesFound', 'NumberTableRefused'],
    stalls: true,
    action: 'Correct the rows that the message names, or add their targets to the spec.',
  },
  // It does not stall, since a new Secret takes up to two minutes to reach a pod.
  ReferencesMissing: {
    ...OBJECT,
    condition: ['ReferencesFound', 'ReferencesMissing'],
    action: 'Create what the message lists, or correct the spec.',
  },
  NameTaken: {
    ...OBJECT,
    condition: ['ReferencesFound', 'NameTaken'],
    stalls: true,
    action: 'Rename or delete the object in the message, or give the SipCluster another name.',
  },
  ObjectRejected: {
    ...OBJECT,
    condition: ['ReferencesFound', 'ObjectRejected'],
    stalls: true,
    action: 'See the message: raise the quota, or change the policy, the permission or the spec.',
  },
  ObjectContested: {
    ...OBJECT,
    condition: ['ReferencesFound', 'ObjectContested'],
    action:
      'Find the second operator with `kubectl get leases -A`, or keep the tool from changing the object in the message.',
  },
  LoadBalancerPending: {
    ...OBJECT,
    condition: ['LoadBalancersReady', 'LoadBalancerPending'],
    action:
      'Fix the cause in the message. If the provider refuses UDP and TCP together, set `service.protocols`, and add the other protocol to `services`.',
  },
  PodsMissing: {
    ...FEWER_PODS,
    condition: ['Ready', 'PodsMissing'],
    action: 'Wait. If it lasts, look at the Events of the SipCluster and its pods.',
  },
  PodsRejected: {
    ...FEWER_PODS,
    cost: 'No pod can be added or replaced.',
    condition: ['Ready', 'PodsRejected'],
    stalls: true,
    action:
      'Do what the message says. The operator tries again within a minute, and at once after a change of the spec.',
  },
  PodsUnready: {
    ...FEWER_PODS,
    condition: ['Ready', 'PodsUnready'],
    action: 'Look at the reason in `status.pods` and at the log of the pod.',
  },
  EvidenceDisagrees: {
    ...FEWER_PODS,
    condition: ['EvidenceAgrees', 'EvidenceDisagrees'],
    action: 'Check the node, and the network between the pods.',
  },
  NodeHasMajority: {
    severity: 'warning',
    effects: { critical: ON_ONE_MACHINE, warning: ON_ONE_MACHINE },
    cost: 'If that node fails, the other pods cannot take its calls over.',
    otherwise: 'critical after ten minutes, unless there is only one node',
    condition: ['Spread', 'NodeHasMajority'],
    action:
      'Nothing, if another node has room: the operator moves one of the pods there, and tries again every 10 minutes. Otherwise make room, or add a node. With `rollout.maxSurge: 0`, delete one of the pods in the message yourself.',
  },
  VotersMissing: {
    severity: 'warning',
    effects: { warning: ON_ONE_MACHINE },
    cost: 'If a further node fails, its calls may not be taken over.',
    condition: ['Protected', 'VotersMissing'],
    action:
      'Stop no further pod or node. Give the missing pod a node, or restore the missing voter; the condition Ready says what a pod waits for.',
  },
  OperatorPaused: {
    severity: 'warning',
    effects: { warning: NO_HARM },
    cost: 'No pod is created, drained or deleted.',
    condition: ['Moving', 'OperatorPaused'],
    action: 'Remove the annotation when you are done.',
  },
} as const satisfies Record<string, KindOfProblem>;

/** What only a command can find. */
const POD_SILENT = {
  severity: 'warning',
  effects: { warning: NO_HARM },
  cost: 'Its calls and problems are not shown.',
  action: 'Check that it runs, and that its HTTP port can be reached.',
} as const satisfies KindOfProblem;

export const ALL_KINDS = { ...PROBLEM_KINDS, PodSilent: POD_SILENT, ...OPERATOR_KINDS } as const;

export type ProblemKind = keyof typeof PROBLEM_KINDS;
export type AnyKind = keyof typeof ALL_KINDS;
export type ConditionReason =
  | Extract<(typeof ALL_KINDS)[AnyKind], { condition: unknown }>['condition'][1]
  | keyof typeof OTHER_REASONS
  | keyof typeof REASONS_AT_REST;

/** All kinds by their names. A pod of a later release may report others. */
export const KINDS: ReadonlyMap<string, KindOfProblem> = new Map(Object.entries(ALL_KINDS));

/** The name of the kind that a reason of a condition stands for, if any. */
export function kindOfReason(reason: string): string | undefined {
  return [...KINDS].find(([, { condition }]) => condition?.[1] === reason)?.[0];
}

/** The effect of an entry. With a kind or a severity that only a later release knows, any call may fail. */
export function effectOf({ kind, severity }: { readonly kind: string; readonly severity: Level }): Effect {
  return severity === 'note' ? NO_HARM : (KINDS.get(kind)?.effects[severity] ?? ANY_MAY_FAIL);
}
