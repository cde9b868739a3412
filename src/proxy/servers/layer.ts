import type { CallsLayer } from '../calls/layer.ts';
import { DrainQuestions } from './drain-questions.ts';
import { DrainWaits } from './drain-waits.ts';
import { RestartChecks } from './restart-checks.ts';
import { sampleServers } from './server-metrics.ts';

/** The drains and restarts of the servers behind the pods. */
export interface ServersLayer extends CallsLayer {
  readonly drainWaits: DrainWaits;
}

export function newServersLayer(below: CallsLayer): ServersLayer {
  const { inbox, peers, runtime, servers } = below;
  const questions = new DrainQuestions(runtime, below);
  const drainWaits = new DrainWaits(runtime, { ...below, questions });
  inbox.on('drainQuestion', (from, { question, selectors }) => {
    peers.send(from, { kind: 'drainAnswer', question, answer: questions.answer(selectors, from) });
  });
  inbox.on('drainAnswer', (from, { answer, question }) => {
    drainWaits.answered(from, question, answer);
  });
  runtime.metrics.onScrape(() => {
    sampleServers(runtime.metrics, servers);
  });
  new RestartChecks(runtime, below);
  return { ...below, drainWaits };
}
