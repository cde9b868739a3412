// A page on the SimpleUser of SIP.js. It runs the code in PAGE_SCRIPT, which gets `simpleUser`.
import process from 'node:process';
import { compileFunction } from 'node:vm';
import { account, ignore, newSdp, obey, report } from './page.ts';

const { Web } = await import(process.env['SIPJS']);

function newMedia(): object {
  const media = {
    localMediaStream: {},
    remoteMediaStream: {},
    close: ignore,
    enableReceiverTracks: ignore,
    enableSenderTracks: ignore,
    hasDescription: () => true,
    getDescription: async () => ({ body: newSdp(), contentType: 'application/sdp' }),
    setDescription: async () => undefined,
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
await obey({ call: () => phone.call(uri), bye: () => phone.hangup() });
