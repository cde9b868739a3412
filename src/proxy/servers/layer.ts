import type { RehomingLayer } from '../rehoming/layer.ts';
import { BalanceTurns } from './balance-turns.ts';
import { CallKeys } from './call-keys.ts';
import { DrainQuestions } from './drain-questions.ts';
import { DrainWaits } from './drain-waits.ts';
import { KeyNews } from './key-news.ts';
import { LostCalls } from './lost-calls.ts';
import { RestartChecks } from './restart-checks.ts';
import { sampleServers } from './server-metrics.ts';
import { ServerNews } from './server-news.ts';

/** The servers behind the pods: their calls on all pods, their drains, and what happens when one is lost. */
export interface ServersLayer extends RehomingLayer {
  readonly drainWaits: DrainWaits;
  readonly lostCalls: LostCalls;
  readonly turns: BalanceTurns;
}

export function newServersLayer(below: RehomingLayer): ServersLayer {
  const { inbox, keyPlaces, peers, runtime, serverCalls, servers } = below;
  const news = new ServerNews(runtime, below);
  inbox.on('servers', (from, message) => {
    news.learn(from, message);
  });
  const callKeys = new CallKeys(keyPlaces);
  serverCalls.onChange((_server, call) => {
    callKeys.update(call);
  });
  const keyNews = new KeyNews(runtime, below);
  inbox.on('keyPlaces', (from, { keys, places }) => {
    keyNews.learn(from, keys, places);
  });
  const turns = new BalanceTurns(runtime, { ...below, keyNews, news });
  inbox.on('turnQuestion', turns.asked.bind(turns));
  inbox.on('turnAnswer', turns.answered.bind(turns));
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
  const lostCalls = new LostCalls(runtime, below);
  new RestartChecks(runtime, { ...below, lostCalls });
  return { ...below, drainWaits, lostCalls, turns };
}
