import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { TimerConfig } from '../../sip/index.ts';
import type { BaseServices } from '../base/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { Send } from '../transport/flow.ts';
import type { TransportServices } from '../transport/services.ts';
import { ConfirmedSources } from './confirmed-sources.ts';
import { LargeRequests } from './large-requests.ts';
import { LoneRequests } from './lone-requests.ts';
import { PausedServers } from './paused-servers.ts';
import { RepeatedAnswers } from './repeated-answers.ts';
import { newSend } from './send.ts';
import { Transactions } from './transactions.ts';

/** Sends messages, and retransmits them until they are answered (RFC 3261 §17). */
export interface TransactionsServices {
  readonly confirmedSources: ConfirmedSources;
  readonly paused: PausedServers;
  readonly repeatedAnswers: RepeatedAnswers;
  /** Sends a message that has no transaction: a stateless response, or the ACK of a 2xx. */
  readonly send: Send;
  readonly transactions: Transactions;
}

type Given = BaseServices & TransportServices & ClusterServices;

export function buildTransactions(given: Given): TransactionsServices {
  const { backlog, config, inbox, live, named, names, runtime, stalled, targetHosts } = given;
  const lone = new LoneRequests(runtime, newSend(given));
  const { send } = lone;
  const paused = new PausedServers(runtime, targetHosts);
  const largeRequests = new LargeRequests(given, send);
  const repeatedAnswers = new RepeatedAnswers(send, runtime.monotonicMs);
  const confirmedSources = new ConfirmedSources(named, runtime.monotonicMs);
  const transactions = new Transactions(runtime, {
    confirmed: confirmedSources,
    isStalled: (pod) => stalled.has(pod),
    largeRequests,
    noteFailure: (flow, unavailable) => {
      names.noteFailure(flow);
      if (unavailable) paused.note(flow, unavailable);
    },
    pod: given.mesh.pod,
    repeatedAnswers,
    send,
    timers: timersOf(config),
    withoutPod: (flow) => given.gateways.withoutPod(flow),
  });
  live.onChange(['sip'], (changed) => {
    transactions.timers = timersOf(changed);
  });
  inbox.on('unsent', (from, { key }) => {
    // Messages of that pod may wait in the backlog, and this must not overtake them.
    backlog.append(() => {
      transactions.unsent(key, from);
      lone.unsent(key);
    });
  });
  return {
    confirmedSources,
    paused,
    repeatedAnswers,
    send: (flow, text, failed) => {
      const isAck = text.startsWith('ACK ');
      if (isAck && flow.transport === 'UDP') largeRequests.acknowledge(flow, text);
      else send(flow, text, failed);
      if (isAck) repeatedAnswers.copyAck(flow, text);
    },
    transactions,
  };
}

function timersOf({ sip }: Pick<ProxyConfig, 'sip'>): TimerConfig {
  return { t1: sip.t1Ms, t2: sip.t2Ms, t4: sip.t4Ms };
}
