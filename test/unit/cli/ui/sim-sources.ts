import { reportDialogs } from '../../../../src/proxy/admin/call-reports.ts';
import { reportEndedCalls } from '../../../../src/proxy/admin/ended-call-reports.ts';
import { readDialogFilter } from '../../../../src/proxy/calls/dialog-filter.ts';
import type { Pod } from '../../../../src/proxy/pod.ts';

/** A pod of a test as the commands and the web UI ask it, without HTTP. No relay is asked, since its clock stands still. */
export function sourceOf(pod: Pod, asked: string[] = []) {
  pod.livePackets.of = () => Promise.resolve([]);
  const pages = {
    '/debug/trace': (query) => pod.traces.search(query),
    '/debug/trace/events': (query) => pod.traces.events(query),
    '/debug/cdrs': (query) => reportEndedCalls(pod.mesh.pod, pod.recentCdrs, query),
    '/debug/dialogs': (query) => {
      const untilMs = query.has('until') ? Number(query.get('until')) : undefined;
      query.delete('until');
      return reportDialogs(pod, { ...readDialogFilter(query), untilMs }, pod.runtime.wallMs());
    },
  };
  const read = async (path: string) => {
    asked.push(path);
    const { pathname, searchParams } = new URL(path, 'http://pod');
    return JSON.stringify(await pages[pathname](searchParams));
  };
  return { name: pod.mesh.pod, read };
}
