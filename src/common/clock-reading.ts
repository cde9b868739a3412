import { struct, uint, type FieldType } from './codec.ts';

/** The steady clock of a process and the system clock of its machine, read at one moment, in ms since 1970. */
export interface ClockReading {
  /** Identifies the steady clock. */
  readonly id: number;
  readonly steadyMs: number;
  readonly systemMs: number;
}

/** A reading as a field of a record or message. */
export const clockReading: FieldType<ClockReading> = struct<ClockReading>({
  id: [1, uint],
  steadyMs: [2, uint],
  systemMs: [3, uint],
});
