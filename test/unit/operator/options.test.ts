import { describe, expect, test } from '@jest/globals';
import { operatorOptions } from '../../../src/operator/options.ts';
import { NO_POLICY } from './memory.ts';

const POD = {
  REHOME_API_SERVER: 'http://127.0.0.1:6443',
  REHOME_API_TOKEN_FILE: '/run/token',
  POD_NAME: 'rehome-operator-0',
  POD_UID: '7dd31c5a-19d7',
  POD_NAMESPACE: 'rehome-system',
  POD_IP: '127.30.0.2',
};

/** The options of a command line that gives these. */
function options(given: Readonly<Record<string, string>>, environment: typeof POD | object): unknown {
  return operatorOptions((name) => given[name] ?? '', { ...environment });
}

describe('rehome operator', () => {
  test('runs in a pod without any option', () => {
    expect(options({}, POD)).toEqual({
      apiServer: 'http://127.0.0.1:6443',
      tokenFile: '/run/token',
      caFile: '',
      kubeconfig: '',
      context: '',
      namespace: '',
      leaseNamespace: 'rehome-system',
      identity: 'rehome-operator-0_7dd31c5a-19d7',
      http: { address: '127.30.0.2', port: 9090 },
      mesh: { address: '127.30.0.2', port: 7946 },
      logLevel: 'info',
      policy: NO_POLICY,
    });
  });

  test('prefers an option to the environment, and takes an address of version 6', () => {
    const given = {
      'api-server': 'https://api',
      namespace: 'calls',
      'mesh-bind': '[::1]:9',
      'log-level': 'debug',
    };
    expect(options(given, { ...POD, POD_IP: 'fd00::2' })).toMatchObject({
      apiServer: 'https://api',
      namespace: 'calls',
      logLevel: 'debug',
      mesh: { address: '::1', port: 9 },
      http: { address: 'fd00::2', port: 9090 },
    });
  });

  test.each([
    [{ 'api-server': 'nonsense' }, '--api-server must be a URL'],
    [{ 'http-bind': 'here' }, '--http-bind must be host:port'],
    [{ 'mesh-bind': '1.2.3.4' }, '--mesh-bind must be host:port'],
    [{ policy: 'all' }, '--policy must be JSON'],
    [{ policy: '{"hostNetwork":1}' }, '--policy.hostNetwork: must be true or false, is 1'],
    [{ 'log-level': 'loud' }, '--log-level must be one of error, warn, info, debug'],
  ])('refuses %j', (given, message) => {
    expect(() => options(given, POD)).toThrow(expect.objectContaining({ name: 'UsageError', message }));
  });
});
