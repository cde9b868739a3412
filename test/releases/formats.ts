import type * as Codec from '../../src/common/codec.ts';
import type * as Snapshot from '../../src/dialog/record/snapshot.ts';
import type * as MessageCodec from '../../src/mesh/protocol/message-codec.ts';
import type * as RingingCall from '../../src/proxy/calls/ringing/ringing-call.ts';
import type * as Binding from '../../src/proxy/routing/location/binding.ts';
import type * as PodMessage from '../../src/proxy/cluster/pod-message.ts';
import { load } from './checkout.ts';
import { writeWire, type Field } from './wire.ts';

/** Messages that pods send to each other. */
export interface Format {
  /** Undefined if the bytes are refused. */
  decode(bytes: Uint8Array): object | undefined;
  encode(value: object): Uint8Array;
  hasKinds?: true;
  /** The fields without which a message is refused. */
  required?: Field[];
}

const SMALLEST_RECORD: Field[] = [
  [1, 'id'],
  [8, []],
  [8, []],
];

/** The formats, with the code of the checkout in a folder. */
export async function formatsOf(root: string): Promise<Record<string, Format>> {
  const { decode, encode } = await load<typeof Codec>(root, 'common/codec.ts');
  const { meshMessage } = await load<typeof MessageCodec>(root, 'mesh/protocol/message-codec.ts');
  const record = await load<typeof Snapshot>(root, 'dialog/record/snapshot.ts');
  const ringing = await load<typeof RingingCall>(root, 'proxy/calls/ringing/ringing-call.ts');
  const binding = await load<typeof Binding>(root, 'proxy/routing/location/binding.ts');
  const pod = await load<typeof PodMessage>(root, 'proxy/cluster/pod-message.ts');
  return {
    'mesh message': {
      decode: (bytes) => [decode(meshMessage, bytes)].find((value) => typeof value === 'object'),
      encode: (value: never) => encode(meshMessage, value),
      hasKinds: true,
    },
    'message between proxies': { decode: pod.decodePodMessage, encode: pod.encodePodMessage, hasKinds: true },
    'dialog record': { decode: record.decodeRecord, encode: record.encodeRecord, required: SMALLEST_RECORD },
    'ringing call': {
      decode: ringing.decodeRingingCall,
      encode: ringing.encodeRingingCall,
      required: [[4, writeWire({ fields: SMALLEST_RECORD })]],
    },
    binding: { decode: binding.decodeBinding, encode: binding.encodeBinding, required: [[1, 'id']] },
  };
}
