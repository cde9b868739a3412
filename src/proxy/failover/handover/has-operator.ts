import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';

/** Whether the pod is steered by an operator, and not by orders. */
export function hasOperator({ control, managed }: Pick<ProxyConfig, 'control' | 'managed'>): boolean {
  return managed || control !== undefined;
}
