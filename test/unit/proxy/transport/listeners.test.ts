import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { AddressAssignment, Listeners, withAddresses } from '../../../../src/proxy/transport/listeners.ts';
import { newLogger, type Logger } from '../../../../src/runtime/logger.ts';
import type { ListenerConfig } from '../../../../src/schema/config/proxy-config.ts';
import { fakeRuntime, ManualClock, proxyConfig } from '../fakes.ts';

describe('Listeners', () => {
  const { random } = fakeRuntime(new ManualClock());
  const listeners = new Listeners(
    proxyConfig({
      routes: [],
      listeners: [
        { name: 'public', formerNames: ['outside', 'six'], bind: '203.0.113.1' },
        { name: 'six', bind: '2001:db8::1', port: 5070, transports: ['TCP'] },
      ],
    }).listeners,
    random,
  );

  test.each([
    ['sip:203.0.113.1', true],
    ['sip:bob@203.0.113.1:5060;transport=udp', true],
    ['SIPS:bob@203.0.113.1:5060?Subject=x', true],
    ['sips:bob@203.0.113.1', false],
    ['sip:203.0.113.1:5070', false],
    ['sip:203.0.113.1@192.0.2.1', false],
    ['sip:bob@[2001:db8::1]:5070', true],
    ['tel:+4930', false],
  ])('take %s for their own address: %s', (uri, isOwn) => {
    expect(listeners.isOwnUri(uri)).toBe(isOwn);
  });

  test('are known by their former names, too', () => {
    const names = ['outside', 'public', 'six', 'other'];
    expect(names.map((name) => listeners.nameOf(name))).toEqual(['public', 'public', 'six', 'other']);
  });

  test('are known by the names that other pods have for them later', () => {
    listeners.learnNames([
      { name: 'outer', formerNames: ['public'] },
      { name: 'six', formerNames: ['public'] },
      { name: 'unknown', formerNames: ['gone'] },
    ]);
    expect(['outer', 'six', 'unknown'].map((name) => listeners.nameOf(name))).toEqual([
      'public',
      'six',
      'unknown',
    ]);
  });

  test('give each request a branch of its own', () => {
    const [one, other] = [listeners.newHop('public', 'UDP'), listeners.newHop('public', 'UDP')];
    expect(one).toMatchObject({ sentBy: '203.0.113.1:5060', branch: expect.stringMatching(/^z9hG4bK/) });
    expect(one?.branch).not.toBe(other?.branch);
    expect(listeners.newHop('six', 'UDP')).toBeUndefined();
  });
});

describe('AddressAssignment', () => {
  const BOUND = {
    bind: '10.0.0.1',
    port: 5060,
    transports: ['UDP'],
    endpoints: { reach: 'Auto', media: 'RTP' },
    trusted: true,
  } as const;
  const POD = { address: '10.0.0.1', port: 5060 };
  const OUTSIDE = { address: '203.0.113.7', port: 30_060 };
  const CONFIGS: ListenerConfig[] = [
    { ...BOUND, name: 'public', advertise: POD, fromOperator: true },
    { ...BOUND, name: 'internal', advertise: POD },
  ];

  let log: Logger;
  let warnings: unknown[];
  const assign = jest.fn();

  function newAssignment(assigned: Record<string, typeof POD> = {}): AddressAssignment {
    return new AddressAssignment(withAddresses(CONFIGS, assigned), assigned, { assign }, log);
  }

  beforeEach(() => {
    assign.mockClear();
    warnings = [];
    log = newLogger('silent', {});
    jest.spyOn(log, 'warn').mockImplementation((_event: unknown, fields?: unknown) => {
      warnings.push(fields);
      return log;
    });
  });

  test('is complete when every listener that needs an address has one', async () => {
    const assignment = newAssignment();
    expect(assignment.missing).toEqual(['public']);
    assignment.assign({ internal: OUTSIDE });
    expect(assign).not.toHaveBeenCalled();
    assignment.assign({ public: OUTSIDE, internal: OUTSIDE });
    await assignment.complete;
    expect(assignment.missing).toEqual([]);
    expect(assign).toHaveBeenCalledWith({ public: OUTSIDE });
  });

  test('starts with the addresses that were assigned before', async () => {
    const assignment = newAssignment({ public: OUTSIDE });
    await assignment.complete;
    expect(assignment.missing).toEqual([]);
  });

  test('keeps an address in use, and warns once of another one', () => {
    const assignment = newAssignment({ public: OUTSIDE });
    assignment.assign({ public: OUTSIDE });
    assignment.assign({});
    expect(warnings).toEqual([]);
    assignment.assign({ public: POD });
    assignment.assign({ public: POD });
    expect(warnings).toEqual([{ code: 'ADDRESS_CHANGED', listeners: ['public'] }]);
    expect(assign).not.toHaveBeenCalled();
  });

  test('changes an address in use when the operator says so, and reports it', () => {
    const listeners = new Listeners(CONFIGS, { hex: () => '' });
    const assignment = new AddressAssignment(CONFIGS, {}, listeners, log);
    expect(assignment.advertised).toEqual([]);
    assignment.assign({ public: OUTSIDE });
    expect(listeners.isExternal('public')).toBe(true);
    const named = { address: 'a.example', port: 5061, ip: '203.0.113.8' };
    assignment.assign({}, true);
    assignment.assign({ public: { ...named, internalMedia: true } }, true);
    expect(assignment.advertised[0]).toEqual({ listener: 'public', ...named, transports: ['UDP'] });
    expect([listeners.hop('public', 'UDP')?.contact, listeners.isExternal('public')]).toEqual([
      'a.example:5061',
      false,
    ]);
  });

  test('also changes an address from the config', () => {
    const listeners = new Listeners(CONFIGS.slice(1), { hex: () => '' });
    new AddressAssignment(CONFIGS.slice(1), {}, listeners, log).assign({ internal: OUTSIDE }, true);
    expect(listeners.advertisedBy('internal')).toEqual(OUTSIDE);
  });

  test('an assigned address outlasts a change of the settings of its listener', () => {
    const listeners = new Listeners(CONFIGS, { hex: () => '' });
    listeners.assign({ public: OUTSIDE });
    listeners.replace(CONFIGS.map((each) => ({ ...each, trusted: false })));
    expect([listeners.advertisedBy('public'), listeners.advertisedBy('internal')]).toEqual([OUTSIDE, POD]);
  });
});
