import { hostPort } from '../../workbench/phones/phone-address.ts';
import { TALK_ENDS, type Talk } from '../../workbench/phones/talk.ts';
import { TalkLedger } from '../../workbench/phones/talk-ledger.ts';
import { Fleet, type FleetOptions, type HeldCall } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';
import { Steering, withControl } from './steering.ts';

const LAST_ANSWERS_MS = 5000;

/** Options of a steered fleet in addition to those of a fleet. */
export interface SteeredOptions extends FleetOptions {
  /** Group of each shard; six shards without a group by default. The first pod owns all shards. */
  shards?: Readonly<Record<string, string>>;
}

/** Three pods between patient phones, with a minimal operator. */
export class SteeredFleet {
  readonly fleet: Fleet;
  readonly steering: Steering;
  /** Names of all shards in order. */
  readonly shards: readonly string[];

  private constructor(fleet: Fleet, steering: Steering, shards: readonly string[]) {
    this.fleet = fleet;
    this.steering = steering;
    this.shards = shards;
  }

  static async start(options: SteeredOptions = {}): Promise<SteeredFleet> {
    const groups =
      options.shards ?? Object.fromEntries([0, 1, 2, 3, 4, 5].map((shard) => [`edge-0${String(shard)}`, '']));
    const shards = Object.keys(groups);
    const fleet = await Fleet.start({
      caller: { timing: PATIENT },
      callee: { timing: PATIENT },
      ...options,
      configure: (config, place) => {
        withControl(config, place);
        config['shards'] = shards;
        config['placement'] = Object.fromEntries(shards.map((shard) => [shard, 'edge-0']));
        config['sip'] = {};
        options.configure?.(config, place);
      },
    });
    const placement = fleet.pods.map(({ name }) => name);
    const wanted = shards.map((shard) => ({ shard, group: groups[shard] ?? '', placement }));
    const steering = new Steering(fleet.pods, wanted, hostPort(fleet.callees.local));
    const steered = new SteeredFleet(fleet, steering, shards);
    await steered.tellAll();
    await steering.gather(fleet.pod(0));
    return steered;
  }

  /** Sends every pod the common desired state. */
  async tellAll(): Promise<void> {
    for (const pod of this.fleet.pods) await this.steering.tell(pod);
  }

  /** Moves shards between the pods with these indices; all shards of the first one by default. */
  async move(from: number, to: number, shards?: readonly string[]): Promise<void> {
    await this.steering.move(this.fleet.pod(from), this.fleet.pod(to), shards);
  }

  /** Calls that do not have both ends at this pod. */
  elsewhere(calls: readonly HeldCall[], index: number): string[] {
    return calls
      .filter((call) => TALK_ENDS.some((end) => this.fleet.podShown(call, end) !== this.fleet.pod(index)))
      .map(({ caller }) => caller.name);
  }

  async stop(): Promise<void> {
    this.steering.close();
    await this.fleet.stop();
  }
}

/** Stops a talk and returns its faults. */
export async function faultsOf(talk: Talk): Promise<string[]> {
  await talk.stop(LAST_ANSWERS_MS);
  return new TalkLedger(talk).faults();
}
