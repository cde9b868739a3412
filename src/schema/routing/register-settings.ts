import { DAY_SECONDS, MINUTE_SECONDS } from '../../common/time-units.ts';
import { seconds } from '../base/duration-schema.ts';
import { Invalid, object, type Schema } from '../base/schema.ts';
import { choice, name, text } from '../base/schema-value.ts';
import { AFTER_ADDRESS, BEFORE_ADDRESS, parseSipAddress } from '../base/sip-address.ts';

const RECORD = "[A-Za-z0-9_.!~*'()&=+$,/-]{1,128}@[A-Za-z0-9.:\\[\\]-]{1,255}";
const RECORD_PATTERN = new RegExp(`^${RECORD}$`);

/** user@domain, also as a SIP URI. A transport in it is dropped here, and checked by `checkRecordTransports`. */
const addressOfRecord: Schema<string> = text({
  expected: 'an address of record such as account@carrier.example',
  parse: (given) => {
    const address = parseSipAddress(given);
    if (address instanceof Invalid) return address;
    return RECORD_PATTERN.test(address.where) ? address.where : undefined;
  },
  json: { pattern: `${BEFORE_ADDRESS}${RECORD}${AFTER_ADDRESS}`, maxLength: 420 },
});

/** How the pods register at a target. */
export const register = {
  schema: object({
    address: {
      schema: addressOfRecord,
      doc: 'Address of record, as user@domain or a SIP URI. The REGISTER is for this domain, and calls come in for this user.',
    },
    via: {
      schema: name,
      doc: 'Name of the listener that sends the REGISTER, and that receives the calls of the target.',
    },
    contact: {
      schema: choice('Pod', 'Listener'),
      doc: 'The address that is registered. Pod: the address of the pod. Listener: the `contact` of the listener, for a carrier that cannot reach the pods; over a transport that does not use `contact`, the address of the pod. Default: Pod.',
      optional: true,
    },
    sendFrom: {
      schema: choice('RegisteredPod', 'AllPods'),
      doc: 'The pods from which requests leave for the target. RegisteredPod: all go through the pod that has registered. AllPods: each pod sends its own, for a trunk that needs more than one pod can carry; the target must then accept all pods. Default: RegisteredPod.',
      optional: true,
    },
    expiresSeconds: {
      schema: seconds(MINUTE_SECONDS, DAY_SECONDS),
      doc: 'Requested duration of the registration. The target may grant another duration. The pod registers again after 50 to 90 % of the duration.',
      default: 600,
    },
  }),
  doc: 'Registers at the target, for carriers that send calls to where a REGISTER came from. One pod in each site does so; if that pod leaves or dies, another pod registers at once. `credentials` answer the challenge.',
  optional: true,
} as const;
