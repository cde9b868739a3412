import * as http from 'node:http';
import * as https from 'node:https';
import { KEEP_ALIVE, type ApiAccess, type ConnectionOptions, type ApiConnections } from './access.ts';
import { CurrentText } from './current-text.ts';

/** The most concurrent requests, not counting watches. */
const MAX_CONNECTIONS = 32;

interface Agents {
  request: http.Agent;
  watch: http.Agent;
}

/** Persistent connections with a bearer token. After a change of the CA certificates, new requests get new connections. */
export class TokenConnections implements ApiConnections {
  readonly #isSecure: boolean;
  readonly #token: CurrentText | undefined;
  readonly #ca: CurrentText | undefined;
  #current: { ca: string | undefined; agents: Agents } | undefined;

  constructor({ server, token, ca }: ApiAccess) {
    this.#isSecure = new URL(server).protocol === 'https:';
    this.#token = token && new CurrentText(token);
    this.#ca = ca && new CurrentText(ca);
  }

  /** The options of a request. Throws the error of `readFileSync` if a file has never been readable. */
  optionsFor(purpose: keyof Agents): ConnectionOptions {
    const token = this.#token?.get();
    return {
      agent: this.#agents()[purpose],
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    };
  }

  renew(): void {
    this.#token?.forget();
  }

  close(): void {
    this.#current?.agents.request.destroy();
    this.#current?.agents.watch.destroy();
    this.#current = undefined;
  }

  #agents(): Agents {
    const ca = this.#isSecure ? this.#ca?.get() : undefined;
    if (this.#current === undefined || this.#current.ca !== ca) {
      const { Agent } = this.#isSecure ? https : http;
      const options = { ...KEEP_ALIVE, ...(ca !== undefined && { ca }) };
      const agents = {
        request: new Agent({ ...options, maxSockets: MAX_CONNECTIONS }),
        watch: new Agent(options),
      };
      this.#current = { ca, agents };
    }
    return this.#current.agents;
  }
}
