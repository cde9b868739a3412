import { expect, test } from '@jest/globals';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const [FIRST, SECOND, BACKUP] = ['10.0.0.7', '10.0.0.8', '10.0.0.9'] as const;

interface Case {
  target?: unknown[];
  route?: unknown[];
  method?: string;
}

function podWith({ method = 'INVITE', route, target }: Case): TestPod {
  const pod = new TestPod(
    proxyConfig({
      routes: [
        {
          from: 'public',
          match: { methods: [method] },
          to: 'pbx',
          overflow: ['backup'],
          via: 'trunk',
          nextOn: route,
        },
      ],
      targets: [
        { name: 'pbx', addresses: [FIRST, SECOND], nextOn: target },
        { name: 'backup', addresses: [BACKUP] },
      ],
    }),
  );
  pod.receive(requestText(method, 'sip:1@b').replace('Contact:', 'Event: presence\r\nContact:'));
  return pod;
}

/** How many addresses get the request if each responds like this, and the final status for the sender. */
function outcomeOf(settings: Case, ...statuses: number[]): [number, number | undefined] {
  const pod = podWith(settings);
  let tried = 0;
  for (const address of [FIRST, SECOND, BACKUP]) {
    const [request] = pod.sentTo(address, settings.method ?? 'INVITE');
    if (!request) continue;
    tried++;
    for (const status of statuses) pod.answer(request, status, address);
  }
  return [tried, pod.sentTo(CALLER.address).at(-1)?.status];
}

test.each<[Case, number[], [number, number]]>([
  [{}, [404], [1, 404]],
  [{}, [500], [2, 500]],
  [{}, [503], [3, 500]],
  [{ target: [404] }, [404], [3, 404]],
  [{ target: ['404'] }, [503], [1, 500]],
  [{ target: [] }, [503], [1, 500]],
  [{ target: ['5XX'] }, [502], [3, 502]],
  [{ target: ['6xx'] }, [603], [3, 603]],
  [{ target: ['4xx'] }, [407], [1, 407]],
  [{ target: [486] }, [180, 486], [3, 486]],
  [{ target: [408] }, [183, 408], [3, 408]],
  [{ target: [404], route: [480] }, [404], [1, 404]],
  [{ target: [404], route: [480] }, [480], [3, 480]],
  [{ target: [404], method: 'MESSAGE' }, [404], [3, 404]],
  [{ target: [404], method: 'SUBSCRIBE' }, [404], [3, 404]],
])('with nextOn %j and the responses %j, the tries and the result are %j', (settings, statuses, outcome) => {
  expect(outcomeOf(settings, ...statuses)).toEqual(outcome);
});

test('a silent address is passed over whatever nextOn says', () => {
  const pod = podWith({ target: [] });
  pod.clock.advance(4_100);
  expect(pod.sentTo(SECOND, 'INVITE')).toHaveLength(1);
});

test('a call that the next address answers after ringing elsewhere is connected', () => {
  const pod = podWith({ target: [486] });
  for (const status of [180, 486]) pod.answer(pod.sentTo(FIRST, 'INVITE')[0], status, 'one');
  pod.answer(pod.sentTo(SECOND, 'INVITE')[0], 200, 'other');
  expect(pod.sentTo(CALLER.address).map(({ status }) => status)).toEqual([100, 180, 200]);
});

test.each([399, 700, '3xx', '50x', 'timeout', 404.5])('nextOn refuses %j', (status) => {
  expect(() => podWith({ target: [status] })).toThrow(
    'a status code from 400 to 699, one of 4xx, 5xx and 6xx, or a Q.850 cause',
  );
});

test.each([
  [480, 'Q.850;cause=34;text="No circuit"', [34, 34, 34]],
  [480, 'SIP;cause=480, Q.850 ; cause=34', [34, 34, 34]],
  [480, 'Q.850;cause=19', [19]],
  [480, 'SIP;cause=34', [0]],
  [422, 'Q.850;cause=34', [34]],
])(
  'with nextOn: [cause 34], a %i with the Reason %s leads to attempts with the causes %j',
  (status, reason, causes) => {
    const pod = podWith({ target: ['cause 34'] });
    for (const address of [FIRST, SECOND, BACKUP])
      for (const invite of pod.sentTo(address, 'INVITE'))
        pod.receive(buildResponse(invite, status, { headers: [[H.Reason, reason]], toTag: 'x' }), {
          ...CALLER,
          listener: 'trunk',
        });
    pod.clock.advance(40_000);
    expect(pod.cdrs[0].attempts.map(({ cause }) => cause)).toEqual(causes);
  },
);
