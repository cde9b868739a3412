// A PBX that answers every call, and does as it is told. Each response is JSON.
//
// POST /call places a call from a new socket, so that a Service chooses its pod anew. POST /request sends a request in the latest
// call. Both return the status. POST /state returns the states of all calls.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { Phone } from '../../../workbench/phones/phone.ts';

const address = process.env['POD_IP'] ?? '';
const phone = await Phone.open({ address, port: 5060 });
const placed = [];

const PAGES = {
  '/call': async ({ to, name }) => {
    placed.push((await Phone.open({ address })).place(to, name));
    return placed.at(-1).established;
  },
  '/request': async ({ side, method, headers }) => {
    const call = (side === 'caller' ? placed : phone.calls).at(-1);
    return (await (method === 'BYE' ? call.bye() : call.request(method, { headers }))).status;
  },
  '/state': () => [...phone.calls, ...placed].map(({ state }) => state),
};

createServer(async (request, response) => {
  const page = PAGES[request.url];
  response.end(page && JSON.stringify(await page(await json(request))));
}).listen(8080);
process.on('SIGTERM', () => process.exit(0));
