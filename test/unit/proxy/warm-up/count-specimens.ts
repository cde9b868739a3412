/** Prints the short-lived classes that have no live object. It is a process of its own, because `queryObjects` sees no objects of Jest's contexts. */
import { queryObjects } from 'node:v8';
import { CodecReader } from '../../../../src/common/codec-reader.ts';
import { Bits } from '../../../../src/mesh/protocol/index.ts';
import { Call } from '../../../../src/proxy/calls/call.ts';
import { InitialInvite } from '../../../../src/proxy/b2bua/requests/initial-invite.ts';
import { newSpecimens } from '../../../../src/proxy/warm-up/specimens.ts';
import { MessageEdit, SipMessage } from '../../../../src/sip/index.ts';
import { SipUri } from '../../../../src/sip/uri.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const SHORT_LIVED = [Bits, Call, CodecReader, InitialInvite, MessageEdit, SipMessage, SipUri];
const HOUR_MS = 3_600_000;

const clock = new ManualClock();
const runtime = fakeRuntime(clock);
Object.assign(globalThis, { specimens: newSpecimens(runtime, { body: 'Outbound', method: 'Reinvite' }) });
const timers = runtime.wheel.size;
clock.advance(HOUR_MS);
const extinct = SHORT_LIVED.filter((type) => queryObjects(type, { format: 'count' }) === 0);
process.stdout.write(JSON.stringify({ extinct: extinct.map(({ name }) => name), timers }));
