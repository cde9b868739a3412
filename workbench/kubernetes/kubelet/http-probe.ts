import { request } from 'node:http';
import type { Container, ContainerProbe } from '../../../src/kube/objects.ts';

const DEFAULT_TIMEOUT_SECONDS = 1;
const FIRST_REFUSAL = 400;

/** Probes a container at its pod's address; true for a status from 200 to 399 in time. */
export type AskProbe = (address: string, container: Container, probe: ContainerProbe) => Promise<boolean>;

/** An HTTP probe; other kinds fail. Each opens a connection of its own, as a paused process could answer on an old one. */
export const askHttpProbe: AskProbe = (address, container, { httpGet, timeoutSeconds }) => {
  if (httpGet === undefined) return Promise.resolve(false);
  const { path = '/' } = httpGet;
  const timeout = (timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS) * 1000;
  const port = portOf(container, httpGet.port);
  return new Promise((resolve) => {
    const asked = request(
      { host: address, port, path, agent: false, signal: AbortSignal.timeout(timeout) },
      (response) => {
        response.resume();
        const { statusCode = 0 } = response;
        resolve(statusCode >= 200 && statusCode < FIRST_REFUSAL);
      },
    );
    asked.once('error', () => {
      resolve(false);
    });
    asked.end();
  });
};

function portOf({ ports = [] }: Container, port: number | string): number {
  if (typeof port === 'number') return port;
  return ports.find(({ name }) => name === port)?.containerPort ?? Number(port);
}
