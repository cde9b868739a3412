import { sum } from './cpu-meter.ts';
import { mustBeZero, ratioOf, type Figure } from './figure.ts';
import { withBundle } from './idle-pods.ts';
import { oneKamailio, podsOf, realCallsThrough, type RealLoad } from './real-calls.ts';

/** The heap that Node chooses in a container with the chart's default limit of 512 MiB. */
export const DEFAULT_HEAP_MIB = 256;
const ROLES = ['owner', 'standby', 'witness'];
/** The memory that a pod requests by default, in MB. */
const REQUESTED_MB = 268;

/** What calls that ring and last cost in the pods of the image, and at the same time in Kamailio. */
export async function benchRealCalls(load: RealLoad): Promise<Figure[]> {
  const [pods, kamailio] = await withBundle((program) =>
    realCallsThrough([podsOf({ program, heapMib: DEFAULT_HEAP_MIB }), oneKamailio], load),
  );
  const [ourMs, theirMs] = [sum(pods.cpuMsPerCall), sum(kamailio.cpuMsPerCall)];
  return [
    ...ROLES.flatMap((role, index) => [
      { name: `${role}: CPU per call`, value: pods.cpuMsPerCall[index], unit: 'CPU-ms' },
      { name: `${role}: wake-ups per call`, value: pods.wakeUpsPerCall[index], unit: '' },
      { name: `${role}: memory`, value: pods.megabytes[index], unit: 'MB', bar: { atMost: REQUESTED_MB } },
    ]),
    ratioOf('CPU of all pods over that of one Kamailio', ourMs, theirMs),
    mustBeZero('calls that failed', pods.failed),
    mustBeZero('calls that failed in Kamailio', kamailio.failed),
  ];
}
