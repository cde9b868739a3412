import type { BaseLayer } from '../base/layer.ts';
import type { CallsLayer } from '../calls/layer.ts';
import type { TransportLayer } from '../transport/layer.ts';
import { CapturedEvents } from './captured-events.ts';
import { EventBuffer } from './event-buffer.ts';
import { RecentEvents } from './recent-events.ts';

/** The messages and decisions of this pod, for traces. */
export interface CaptureLayer {
  readonly events: CapturedEvents;
  readonly recent: RecentEvents;
}

interface Below {
  readonly base: BaseLayer;
  readonly transport: TransportLayer;
  readonly calls: CallsLayer;
}

export function newCaptureLayer({ base, transport, calls }: Below): CaptureLayer {
  const { runtime } = base;
  const buffer = new EventBuffer();
  const recent = new RecentEvents({ buffer, calls: calls.table }, runtime.wallMs);
  const events = new CapturedEvents(runtime, { calls: calls.table, listeners: transport.listeners, recent });
  transport.wire.tap(events);
  runtime.decisions.tap = events;
  return { events, recent };
}
