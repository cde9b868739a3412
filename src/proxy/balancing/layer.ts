import type { CaptureLayer } from '../capture/layer.ts';
import { BalanceTurns } from './balance-turns.ts';
import { countKey } from './call-keys.ts';
import { ServerNews } from './server-news.ts';

/** The calls of each server on all pods, by which the server for the next call is chosen. */
export interface BalancingLayer extends CaptureLayer {
  readonly turns: BalanceTurns;
}

export function newBalancingLayer(below: CaptureLayer): BalancingLayer {
  const { keyPlaces, runtime, serverCalls } = below;
  const news = new ServerNews(runtime, below);
  serverCalls.onChange((_server, call) => {
    countKey(call, keyPlaces);
  });
  return { ...below, turns: new BalanceTurns(runtime, below, news) };
}
