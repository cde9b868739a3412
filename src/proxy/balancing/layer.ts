import type { CaptureLayer } from '../capture/layer.ts';
import { BalanceTurns } from './balance-turns.ts';
import { CallKeys } from './call-keys.ts';
import { KeyNews } from './key-news.ts';
import { ServerNews } from './server-news.ts';

/** The calls of each server on all pods, by which the server for the next call is chosen. */
export interface BalancingLayer extends CaptureLayer {
  readonly turns: BalanceTurns;
}

export function newBalancingLayer(below: CaptureLayer): BalancingLayer {
  const { inbox, keyPlaces, runtime, serverCalls } = below;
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
  return { ...below, turns };
}
