import type { Counter, Gauge } from 'prom-client';
import { MetricSet } from '../../runtime/metric-set.ts';
import { DIAGNOSES } from '../../schema/reports/diagnoses.ts';

/** Why an answered call ends. */
export const END_CAUSES = [
  'bye',
  'left',
  'lost',
  'unreachable',
  'shutdown',
  'session_expired',
  'max_duration',
  'no_media',
  'keep_alive',
  'server_lost',
  'site_lost',
  'hangup',
] as const;

/** The metrics about the calls and phones of a proxy. */
export class CallMetrics extends MetricSet {
  readonly callsStarted: Counter = this.counter('rehome_calls_started_total', 'Calls started by an INVITE.');
  readonly callsAnswered: Counter = this.counter('rehome_calls_answered_total', 'Calls answered with a 2xx.');
  readonly routeAnswers: Counter<'status'> = this.counter(
    'rehome_route_answers_total',
    'Requests that a route has rejected or redirected, by status code.',
    ['status'],
  );
  readonly callsEnded: Counter<'cause'> = this.counter(
    'rehome_calls_ended_total',
    `Answered calls that have ended, by cause: ${END_CAUSES.join(', ')}.`,
    { cause: END_CAUSES },
  );
  readonly countCallEnded: (cause: string) => void = this.tally((cause, count) => {
    this.callsEnded.inc({ cause }, count);
  });
  readonly callDiagnoses: Counter<'diagnosis'> = this.counter(
    'rehome_call_diagnoses_total',
    'Calls that have ended or were refused, by the diagnosis in their CDR.',
    { diagnosis: Object.keys(DIAGNOSES) },
  );
  readonly countDiagnosis: (diagnosis: string) => void = this.tally((diagnosis, count) => {
    this.callDiagnoses.inc({ diagnosis }, count);
  });
  readonly targetAttempts: Counter<'target' | 'result'> = this.counter(
    'rehome_target_attempts_total',
    'Attempts to connect a call at a server of a target, by result: answered, unanswered. The share of the answered ones is the ASR.',
    ['target', 'result'],
  );
  readonly countAnswer: (target: string) => void = this.tally((target, count) => {
    this.targetAttempts.inc({ target, result: 'answered' }, count);
  });
  readonly countUnanswered: (target: string) => void = this.tally((target, count) => {
    this.targetAttempts.inc({ target, result: 'answered' }, 0);
    this.targetAttempts.inc({ target, result: 'unanswered' }, count);
  });
  readonly targetCallsEnded: Counter<'target'> = this.counter(
    'rehome_target_calls_ended_total',
    'Answered calls to a target that have ended.',
    ['target'],
  );
  readonly countTargetEnd: (target: string) => void = this.tally((target, count) => {
    this.targetCallsEnded.inc({ target }, count);
  });
  readonly targetTalk: Counter<'target'> = this.counter(
    'rehome_target_talk_seconds_total',
    'Sum of the durations of the calls in `rehome_target_calls_ended_total`. Divided by their number, it is the ACD.',
    ['target'],
  );
  readonly countTalk: (target: string, seconds: number) => void = this.tally((target, seconds) => {
    this.targetTalk.inc({ target }, seconds);
  });
  readonly targetPackets: Counter<'result' | 'target'> = this.counter(
    'rehome_target_sampled_packets_total',
    'RTP packets that a target has sent while its calls were sampled at their media relays, by `result`: `received` or `lost`.',
    ['target', 'result'],
  );
  readonly sessionRefreshes: Counter<'result'> = this.counter(
    'rehome_session_refreshes_total',
    'Session refreshes that the pod itself sent, by result: accepted, refused, unreached.',
    { result: ['accepted', 'refused', 'unreached'] },
  );
  readonly callsLost: Counter<'reason'> = this.counter(
    'rehome_calls_lost_total',
    'Calls lost, by reason: ringing (their pod died, and the callee was not called again), rehome (an endpoint did not follow a move or failover), drain (they still rang when their pod stopped), shutdown (no pod could take them).',
    { reason: ['ringing', 'rehome', 'drain', 'shutdown'] },
  );
  readonly ringingResumed: Counter = this.counter(
    'rehome_ringing_calls_resumed_total',
    'Calls that rang when their pod died, and whose callee this pod has called again.',
  );
  readonly dialogs: Gauge<'state' | 'role'> = this.gauge(
    'rehome_dialogs',
    'Dialogs of calls by state, and by the role of this pod: owner, relay (it forwards late messages to the owner).',
    ['state', 'role'],
  );
  readonly receiveBuffer: Gauge<'socket'> = this.gauge(
    'rehome_udp_receive_buffer_bytes',
    'Receive buffer that the kernel has granted, by socket: sip, mesh.',
    ['socket'],
  );
  readonly wantedReceiveBuffer: Gauge<'socket'> = this.gauge(
    'rehome_udp_receive_buffer_wanted_bytes',
    'Receive buffer that the pod has asked for, by socket: sip, mesh.',
    ['socket'],
  );
  readonly dialogCopies: Gauge = this.gauge(
    'rehome_dialog_copies',
    'Replicas of dialogs that other pods own.',
  );
  readonly registrations: Gauge = this.gauge(
    'rehome_registrations',
    'Registered phones in the shards of this pod.',
  );
  readonly silentPhones: Gauge = this.gauge(
    'rehome_registrations_silent',
    'Registered phones behind NAT that have stopped answering keep-alives.',
  );
  readonly subscriptions: Gauge = this.gauge(
    'rehome_subscriptions',
    'Subscriptions (SUBSCRIBE) in the shards of this pod.',
  );
  readonly absentEndpoints: Gauge = this.gauge(
    'rehome_calls_awaiting_endpoint',
    'Calls that wait for a browser, or a phone behind NAT, to connect again.',
  );
  readonly callsLeftAlone: Gauge = this.gauge(
    'rehome_calls_awaiting_site',
    'Calls whose endpoints get nothing from this pod, because a silent site may still carry them.',
  );
  readonly rejectedPhases: Counter<'from' | 'to'> = this.counter(
    'rehome_call_phases_rejected_total',
    'Phase changes of calls that were rejected, by the old and the new phase. Any of them is a bug.',
    ['from', 'to'],
  );
}
