import { SECOND_MS } from '../../common/time-units.ts';

const OWN_ID = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;

/** Id of a new key: the time of its creation, such as 20260301T120000Z. It is later than that of `newest`, even if a clock was set back. */
export function newKeyId(nowMs: number, newest?: string): string {
  const ms = Math.max(nowMs, (createdAtMs(newest) ?? -Infinity) + SECOND_MS);
  return new Date(ms).toISOString().replace(/[-:]|\.\d+/g, '');
}

/** When the operator created the key with this id, in milliseconds since 1970; undefined for any other id. */
export function createdAtMs(id = ''): number | undefined {
  const ms = OWN_ID.test(id) ? Date.parse(id.replace(OWN_ID, '$1-$2-$3T$4:$5:$6Z')) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}
