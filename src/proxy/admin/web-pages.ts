// A browser may run on the machine of a pod or of a server, so the address of a request does not show that its user meant to send it.
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

/**
 * Whether a browser has sent a request. To a plain HTTP address it sends neither Origin nor Sec-Fetch-Site with a GET, and a page can
 * suppress Referer. But no page can remove Accept-Language.
 */
export function isFromBrowser(headers: IncomingHttpHeaders): boolean {
  if (isFromNode(headers)) return false;
  const signs = [headers.origin, headers.referer, headers['sec-fetch-site'], headers['accept-language']];
  return signs.some((sign) => sign !== undefined) || /Gecko|WebKit/.test(headers['user-agent'] ?? '');
}

/** Whether a request names a host that a web site may have pointed at the pod, to read its answers (DNS rebinding). */
export function namesForeignHost(headers: IncomingHttpHeaders): boolean {
  if (headers.host === undefined || isFromNode(headers)) return false;
  const host = headers.host.toLowerCase().replace(/:\d*$/, '');
  return (
    isIP(host.replace(/^\[(.*)\]$/, '$1')) === 0 && host !== 'localhost' && host !== hostname().toLowerCase()
  );
}

/** The `fetch` of Node.js, which the commands use, sends only one of these headers. Browsers send both or none, and pages cannot set them. */
function isFromNode(headers: IncomingHttpHeaders): boolean {
  return headers['sec-fetch-mode'] !== undefined && headers['sec-fetch-site'] === undefined;
}

/** Whether a request says itself that a web page has sent it. */
export function isFromPage(headers: IncomingHttpHeaders): boolean {
  return (headers.origin ?? headers['sec-fetch-site']) !== undefined;
}
