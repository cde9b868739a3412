// A page on the SimpleUser of SIP.js. It runs the code in PAGE_SCRIPT, which gets `simpleUser`.
import process from 'node:process';
import { compileFunction } from 'node:vm';
import { account, ignore, newSdp, obey, report } from './page.ts';

const { Web } = await import(process.env['SIPJS']);

/** Like the library's own handler, it applies the option `hold` to offers and answers. */
function newMedia(): object {
  let offer = '';
  let isOffering = false;
  const media = {
    localMediaStream: {},
    remoteMediaStream: {},
    close: ignore,
    enableReceiverTracks: ignore,
    enableSenderTracks: ignore,
    hasDescription: () => true,
    getDescription: async (options) => {
      const body = newSdp(offer, options?.hold);
      [isOffering, offer] = [offer === '', ''];
      return { body, contentType: 'application/sdp' };
    },
    setDescription: async (sdp: string) => {
      [isOffering, offer] = [false, isOffering ? '' : sdp];
    },
  };
  return Object.setPrototypeOf(media, Web.SessionDescriptionHandler.prototype);
}

const { expires, password, uri, url, user } = account;
const phone = new Web.SimpleUser(url, {
  aor: uri,
  registererOptions: { expires },
  userAgentOptions: {
    authorizationUsername: user,
    authorizationPassword: password,
    sessionDescriptionHandlerFactory: newMedia,
  },
  delegate: {
    onRegistered: report('registered'),
    onCallReceived: () => phone.answer(),
    onCallAnswered: report('up'),
    onCallHangup: report('ended'),
  },
});
compileFunction(process.env['PAGE_SCRIPT'] ?? '', ['simpleUser'])(phone);
await phone.connect();
await phone.register();
await obey({
  call: () => phone.call(uri),
  bye: () => phone.hangup(),
  hold: () => phone.hold(),
  resume: () => phone.unhold(),
});
