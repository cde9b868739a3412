import { StringDecoder } from 'node:string_decoder';
import { defined } from '../common/defined.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import type { Clock } from '../runtime/clock.ts';
import { failedWith, type KubeApi, type ObjectRef } from './api.ts';
import { EVENTS } from './kinds.ts';
import { microTime, type KubeEvent } from './objects.ts';

/** Equal events within this time form a series, as in client-go. */
const SERIES_MS = 6 * 60_000;
/** Minimum time between two writes of a series. */
const SERIES_WRITE_MS = 10_000;
/** Rate limit per object: a burst, and the time for each further event. */
const BURST = 100;
const REFILL_MS = 10_000;
/** Limit of the API for `note`. */
const NOTE_BYTES = 1024;
const ELLIPSIS = '…';

export interface EventContent {
  type: 'Normal' | 'Warning';
  /** CamelCase reason. */
  reason: string;
  /** CamelCase name of the action. */
  action: string;
  note: string;
}

export interface EventRecorderOptions {
  api: KubeApi;
  clock: Clock;
  /** Returns milliseconds since 1970. */
  wallMs: () => number;
  /** Name of the controller, and identity of this process. */
  controller: string;
  instance: string;
  /** Called for each event that could not be written. */
  onFailure?: (error: unknown) => void;
  /** Called for each event that was dropped by the rate limit. */
  onDropped?: () => void;
}

/** Equal events of one object. */
interface Series {
  ref: ObjectRef;
  event: KubeEvent;
  count: number;
  lastMs: number;
  /** Whether a write of the count is scheduled. */
  due: boolean;
}

/** Writes Events, with repetitions as series and a rate limit per object. Never throws: Events are best effort. */
export class EventRecorder {
  private readonly options: EventRecorderOptions;
  private readonly series = new Map<string, Series>();
  /** The token bucket of each object, by uid: how many events it had left at `atMs`. */
  private readonly allowances = new Map<string, { left: number; atMs: number }>();
  private created = 0;

  constructor(options: EventRecorderOptions) {
    this.options = options;
  }

  record(regarding: KubeObject, content: EventContent): void {
    const nowMs = this.options.clock.nowMs();
    this.expire(nowMs);
    const { type, reason, action, note } = content;
    const key = JSON.stringify([regarding.metadata.uid, type, reason, action, note]);
    const known = this.series.get(key);
    if (known !== undefined) this.repeat(known, nowMs);
    else if (this.mayWrite(regarding.metadata.uid ?? '', nowMs)) this.startSeries(key, regarding, content);
    else this.options.onDropped?.();
  }

  private startSeries(key: string, regarding: KubeObject, content: EventContent): void {
    const event = this.newEvent(regarding, content);
    const ref = { namespace: event.metadata.namespace ?? '', name: event.metadata.name };
    this.series.set(key, { ref, event, count: 1, lastMs: this.options.clock.nowMs(), due: false });
    void this.write(() => this.options.api.create(EVENTS, event));
  }

  private repeat(series: Series, nowMs: number): void {
    series.count++;
    series.lastMs = nowMs;
    if (series.due) return;
    series.due = true;
    this.options.clock.after(SERIES_WRITE_MS, () => {
      series.due = false;
      void this.write(() => this.writeSeries(series));
    });
  }

  private async writeSeries({ ref, event, count }: Series): Promise<unknown> {
    const { api, wallMs } = this.options;
    const series = { count, lastObservedTime: microTime(wallMs()) };
    try {
      return await api.patch(EVENTS, ref, [{ op: 'add', path: '/series', value: series }]);
    } catch (error) {
      // The API server has deleted the event, by default after an hour.
      if (!failedWith(error, 'NotFound')) throw error;
      return api.create(EVENTS, { ...event, series });
    }
  }

  private async write(work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.options.onFailure?.(error);
    }
  }

  private newEvent(regarding: KubeObject, { type, reason, action, note }: EventContent): KubeEvent {
    const { controller, instance, wallMs } = this.options;
    const { name, namespace, uid } = regarding.metadata;
    const nowMs = wallMs();
    const serial = `${Math.floor(nowMs).toString(16)}${(this.created++ % 0x1000).toString(16).padStart(3, '0')}`;
    return {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      // Events about cluster-scoped objects go into the namespace `default`.
      metadata: { name: `${name}.${serial}`, namespace: namespace ?? 'default' },
      eventTime: microTime(nowMs),
      type,
      reason,
      action,
      note: shortened(note),
      reportingController: controller,
      reportingInstance: instance,
      regarding: defined({ apiVersion: regarding.apiVersion, kind: regarding.kind, name, namespace, uid }),
    };
  }

  private mayWrite(uid: string, nowMs: number): boolean {
    const { left, atMs } = this.allowances.get(uid) ?? { left: BURST, atMs: nowMs };
    const now = Math.min(BURST, left + (nowMs - atMs) / REFILL_MS);
    if (now < 1) return false;
    this.allowances.set(uid, { left: now - 1, atMs: nowMs });
    return true;
  }

  private expire(nowMs: number): void {
    for (const [key, { lastMs, due }] of this.series)
      if (!due && nowMs - lastMs > SERIES_MS) this.series.delete(key);
    for (const [uid, { atMs }] of this.allowances)
      if (nowMs - atMs > BURST * REFILL_MS) this.allowances.delete(uid);
  }
}

function shortened(note: string): string {
  const bytes = Buffer.from(note);
  if (bytes.length <= NOTE_BYTES) return note;
  // StringDecoder leaves out an incomplete character at the end.
  const whole = new StringDecoder().write(bytes.subarray(0, NOTE_BYTES - Buffer.byteLength(ELLIPSIS)));
  return whole + ELLIPSIS;
}
