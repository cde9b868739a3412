import { createServer } from 'node:net';
import process from 'node:process';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { watchDescendants } from './descendants.mjs';

const FIRST_NETWORK = 64;
const LAST_NETWORK = 191;
/** A port that no test uses: whoever listens there has the network. */
const LOCK = { host: '255.254', port: 40_000 };

process.env.TEST_NETWORK = await reserveNetwork();

/**
 * Jest's environment for Node, but with an ordinary global object: Jest puts a Proxy in its place, which makes every use of `Math`, `Object`
 * or `Infinity` slow. Each worker also has a loopback network of its own, which `TEST_NETWORK` names.
 */
export default class WorkerEnvironment extends TestEnvironment {
  #killLeftovers = watchDescendants();
  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }

  /** A test that times out never reaches its own clean-up. Its pods would take addresses and CPU time from all later files. */
  async teardown() {
    this.#killLeftovers();
    await super.teardown();
  }
}

/** Reserves a network 127.N.0.0/16 until this process ends, and returns `127.N`. */
async function reserveNetwork() {
  for (let number = FIRST_NETWORK; number <= LAST_NETWORK; number++) {
    const network = `127.${number}`;
    if (await listens(`${network}.${LOCK.host}`)) return network;
  }
  throw new Error('all loopback networks for tests are taken');
}

function listens(host) {
  return new Promise((resolve) => {
    const server = createServer().unref();
    server.once('error', () => resolve(false));
    server.listen(LOCK.port, host, () => resolve(true));
  });
}
