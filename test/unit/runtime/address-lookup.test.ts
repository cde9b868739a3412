import { describe, expect, it } from '@jest/globals';
import { AddressLookup } from '../../../src/runtime/address-lookup.ts';

const ZONE = { 'old.example': ['192.0.2.1'], 'both.example': ['192.0.2.1', '2001:db8::1'] };

function at(bind: string, options = {}): AddressLookup {
  return new AddressLookup(bind, (name) => Promise.resolve(ZONE[name] ?? [name]), options);
}

function found(lookup: AddressLookup, name: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    lookup.one(name, {}, (error, address) => resolve(error?.code ?? address));
  });
}

describe('AddressLookup', () => {
  it('connects from the mesh address unless it is a wildcard or of another family', () => {
    expect(at('127.0.0.1').localAddressFor('127.0.0.2')).toBe('127.0.0.1');
    expect(at('127.0.0.1').localAddressFor('edge-1.mesh')).toBe('127.0.0.1');
    expect(at('0.0.0.0').localAddressFor('127.0.0.2')).toBeUndefined();
    expect(at('::').localAddressFor('::1')).toBeUndefined();
    expect(at('127.0.0.1').localAddressFor('::1')).toBeUndefined();
  });

  it.each([
    ['127.0.0.1', false, 'both.example', '192.0.2.1'],
    ['127.0.0.1', true, '::1', 'ENOTFOUND'],
    ['::', true, 'both.example', '2001:db8::1'],
    ['::', true, 'old.example', '::ffff:192.0.2.1'],
    ['::', true, '127.0.0.1', '::ffff:127.0.0.1'],
    ['::', false, 'old.example', 'ENOTFOUND'],
  ])('bound to %s, with dual stack %s, resolves %s to %s', async (bind, isDualStack, name, address) => {
    expect(await found(at(bind, { isDualStack }), name)).toBe(address);
  });

  it('gives a TCP socket all addresses of its family', async () => {
    const addresses = await new Promise((resolve) => {
      at('127.0.0.1').all('both.example', { all: true }, (_error, all) => resolve(all));
    });
    expect(addresses).toEqual([{ address: '192.0.2.1', family: 4 }]);
  });
});
