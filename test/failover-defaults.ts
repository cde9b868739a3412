import { object, type ObjectOf } from '../src/schema/base/schema.ts';
import { failoverFields } from '../src/schema/config/failover-settings.ts';

/** The default settings of `failover`. Tests that start from them need no change when a setting is added. */
export const FAILOVER_DEFAULTS: ObjectOf<typeof failoverFields> = defaults();

function defaults(): ObjectOf<typeof failoverFields> {
  const settings = object(failoverFields).sanitise({});
  if (settings === undefined) throw new Error('a setting of failover has no default');
  return settings;
}
