import type { ConfigDocument } from '../../workbench/static/static-config.ts';

/** Configures two pods with one copy of each call, and a witness. */
export function makeLastAWitness(config: ConfigDocument): void {
  config['replication'] = { factor: 1 };
  const roster = config['roster'] as { members: { pod: string; role?: string }[] };
  const witness = roster.members.at(-1);
  if (witness === undefined) return;
  witness.role = 'witness';
  if (config['pod'] !== witness.pod) return;
  config['role'] = 'witness';
  for (const name of ['listeners', 'routes', 'targets']) config[name] = [];
}
