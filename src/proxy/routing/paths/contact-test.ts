import { REACHED, SILENT, type Finding } from '../../../policy/reach/entry.ts';
import { hostPortKey } from '../../../common/host-port.ts';
import { transportParameter } from '../../../dialog/addresses/hop.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import { CHECK_MS, type CheckParts } from '../targets/probe-request.ts';
import { isOwnRefusal } from '../../transactions/guessed-answers.ts';
import { writeOptions } from '../../transactions/options-request.ts';
import type { Flow } from '../../transport/flow.ts';

/**
 * Finds out whether a flow leads back to a pod of this cluster. It sends an OPTIONS in an invented dialog, which every pod recognises by its Via
 * and refuses as a loop. `done` is called once, with `refused` if another host has answered.
 */
export function testContact(
  { listeners, runtime, transactions }: CheckParts,
  flow: Flow,
  done: (finding: Finding) => void,
): void {
  const hop = listeners.newHop(flow.listener, flow.transport);
  const uri = `sip:${hostPortKey(flow.address, flow.port)}${transportParameter(flow.transport)}`;
  let finding = SILENT;
  const request =
    hop &&
    transactions.openClient(
      {
        text: writeOptions(uri, hop, runtime.random, { toTag: 'contact-test' }),
        method: 'OPTIONS',
        branch: hop.branch,
        flow: { ...flow, way: 'direct' },
        isProbe: true,
      },
      {
        response: (response) => {
          if (response.status < 200) return;
          finding = isOwnRefusal(response) ? REACHED : { state: 'refused', status: response.status };
        },
        failed: () => undefined,
      },
    );
  new SilenceTimer(runtime, CHECK_MS, () => {
    if (request) transactions.giveUp(request);
    done(finding);
  });
}
