// A service for `routes[].hook` (docs/configure/routing.md). Start it with: node hook-service.mjs [PORT [ADDRESS]]
// With TOKEN in the environment, it answers only pods that send this token.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [port = '8080', address = '127.0.0.1'] = process.argv.slice(2);
const { TOKEN } = process.env;

// Your database goes here. The same call may be asked about twice.
const BLOCKED = new Set(['+4990012345']);
const CUSTOMERS = new Map([['+493012345', { tenant: 'acme', target: 'agents', extension: '100' }]]);

function answer({ from, requestUri }) {
  if (BLOCKED.has(from.user)) return { reject: { status: 603, reason: 'Blocked' } };
  const customer = CUSTOMERS.get(requestUri.user);
  // An empty answer keeps the target of the route.
  if (!customer) return {};
  return {
    targets: [customer.target],
    rewrite: { requestUri: { user: customer.extension } },
    headers: { 'X-Tenant': customer.tenant },
    hashKey: customer.tenant,
  };
}

const server = createServer(async (request, response) => {
  if (TOKEN && request.headers.authorization !== `Bearer ${TOKEN}`) return response.writeHead(401).end();
  try {
    const body = JSON.stringify(answer(await json(request)));
    response.writeHead(200, { 'content-type': 'application/json' }).end(body);
  } catch {
    response.writeHead(400).end();
  }
});
server.listen(Number(port), address, () => console.log(`listening on ${address}:${server.address().port}`));
