import { expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';

const listener = (fields: object): object => ({ listeners: [{ name: 'sip', ...fields }] });
const hostname = (template: string): object => listener({ advertise: { hostname: template } });
const HOSTNAME = 'listeners[0].advertise.hostname';

test.each<[object, string, string]>([
  [{ service: { protocols: ['TCP'] } }, 'service.protocols', 'none of its listeners uses TCP'],
  [{ services: [{ name: 'ready' }] }, 'services[0].name', 'is taken'],
  [{ services: [{ name: 'a', listeners: ['sipp'] }] }, 'services[0].listeners[0]', 'did you mean sip?'],
  [
    { services: [{ name: 'a', loadBalancerClass: 'b' }] },
    'services[0].loadBalancerClass',
    'only for type: LoadBalancer',
  ],
  [{ dns: { podAnnotations: {} } }, 'dns.podAnnotations', 'only for podNames'],
  [{ dns: { listeners: ['other'] } }, 'dns.listeners[0]', 'no listener other'],
  [listener({ reservedAddresses: ['192.0.2.1'] }), 'listeners[0].reservedAddresses', 'but that is PodIP'],
  [hostname('sip.example'), HOSTNAME, 'with {pod}'],
  [hostname('{pod}.{zone}.example'), HOSTNAME, 'with {pod}'],
  [hostname('{pod}.example:5061'), HOSTNAME, 'must be a host name'],
  [hostname('{pod}.{site}.example'), HOSTNAME, 'the spec has no sites'],
])('a SipCluster with %j is refused at %s', (fields, path, message) => {
  expect(parseSipClusterSpec({ ...listener({}), ...fields })).toMatchObject({
    problems: [{ path: `spec.${path}`, message: expect.stringContaining(message) }],
  });
});
