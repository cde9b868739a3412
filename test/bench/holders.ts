import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { SilentCalls } from './silent-calls.ts';
import { TalkingCalls } from './talking-calls.ts';

/** Commands of the parent process. */
export type HolderOrder =
  /** `talks`: the ends of calls can send requests. This costs several times as much CPU time. */
  | { do: 'open'; caller: SocketAddress; callee: SocketAddress; talks: boolean }
  | { do: 'hold'; calls: number; perSecond: number; pod: SocketAddress }
  /** `living` lists host:port of every Contact that is correct after the move. */
  | { do: 'report'; sinceMs: number; living: string[] }
  /** Starts to send requests from both ends of each call. */
  | { do: 'talk'; everyMs: number }
  /** Stops sending and returns the result. */
  | { do: 'talked' }
  | { do: 'hangUp'; perSecond: number };

/** Results of the commands. */
export interface HolderReport {
  /** Calls that were answered, or whose BYE was answered. */
  calls: number;
  /** Legs that got a re-INVITE since the given time. */
  moved: number;
  /** Re-INVITEs beyond the first of each leg; only calls that do not talk count them. */
  repeats?: number;
  /** Legs whose far Contact is not in `living`. */
  wrong: number;
  /** Wall-clock times in ms of the first re-INVITE and of the last 2xx to one; 0 without any. */
  firstAtMs: number;
  lastAtMs: number;
  /** Requests of the talk, those without a 2xx, and all faults. */
  talk?: { sent: number; lost: number; faults: string[] };
}

/** Both ends of many calls. */
export interface Holder {
  /** Makes calls through a pod; returns how many were answered. */
  hold(count: number, perSecond: number, pod: SocketAddress): Promise<number>;
  report(sinceMs: number, living: ReadonlySet<string>): HolderReport;
  /** Returns the number of BYEs that were answered. */
  hangUp(perSecond: number): Promise<number>;
}

let holder: Holder;

process.on('message', (order: HolderOrder) => {
  void obey(order).then((report) => process.send?.(report));
});
process.once('disconnect', () => process.exit(0));

async function obey(order: HolderOrder): Promise<HolderReport> {
  switch (order.do) {
    case 'open':
      holder = await (order.talks ? TalkingCalls : SilentCalls).open(order.caller, order.callee);
      return counted(0);
    case 'hold':
      return counted(await holder.hold(order.calls, order.perSecond, order.pod));
    case 'report':
      return holder.report(order.sinceMs, new Set(order.living));
    case 'talk':
      return counted(talking().talk(order.everyMs));
    case 'talked':
      return { ...counted(0), ...(await talking().talked()) };
    case 'hangUp':
      return counted(await holder.hangUp(order.perSecond));
  }
}

function talking(): TalkingCalls {
  if (holder instanceof TalkingCalls) return holder;
  throw new Error('these calls do not talk');
}

function counted(calls: number): HolderReport {
  return { calls, moved: 0, wrong: 0, firstAtMs: 0, lastAtMs: 0 };
}
