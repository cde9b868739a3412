import { sumOf } from '../../common/sum.ts';
import { askStatus, type PodSource } from '../pods/ask-pods.ts';
import type { ConsoleContext } from '../console-context.ts';

/** Says how many calls depend on a connection that a restart of these pods will close, if any do. */
export async function announceConnections(
  pods: readonly PodSource[],
  { stdout }: ConsoleContext,
): Promise<void> {
  const calls = sumOf((await askStatus(pods)).reports, ({ callsOnConnections }) => callsOnConnections);
  if (calls === 0) return;
  stdout.write(
    `${calls === 1 ? '1 call depends' : `${calls} calls depend`} on a connection that the restart will close. ` +
      'Such an endpoint gets no request, not even a BYE, until it reconnects; a shorter registration makes it reconnect sooner.\n',
  );
}
