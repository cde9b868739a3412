import { parse } from 'yaml';
import { readFile } from '../repository.ts';

/** A rule of alerts.yaml. One alert may have several. */
export interface AlertRule {
  alert: string;
  for?: string;
  labels: { severity: string };
  annotations: { runbook_url: string };
}

/** Returns the rules of all alerts. */
export function alertRules(): AlertRule[] {
  const file = readFile('helm/rehome-operator/files/monitoring/alerts.yaml');
  const { groups } = parse(file) as { groups: { rules: AlertRule[] }[] };
  return groups.flatMap(({ rules }) => rules);
}

/** Returns the anchor of the entry in docs/reference/problems.md that a rule links to, without `#`. */
export function entryOf({ annotations }: AlertRule): string {
  return new URL(annotations.runbook_url).hash.slice(1);
}
