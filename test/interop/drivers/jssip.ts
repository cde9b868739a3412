// A page on JsSIP, with the library's defaults.
import JsSIP from 'jssip';
import { account, ignore, newSdp, obey, report } from './page.ts';

const NO_DEVICES = { mediaConstraints: { audio: false, video: false } };

class RTCPeerConnection extends EventTarget {
  iceGatheringState = 'complete';
  localDescription: object | undefined;
  #offer = '';
  createOffer = async () => ({ type: 'offer', sdp: newSdp() });
  createAnswer = async () => ({ type: 'answer', sdp: newSdp(this.#offer) });
  setRemoteDescription = async ({ sdp }) => void (this.#offer = sdp);
  getSenders = () => [];
  close = ignore;

  async setLocalDescription(description: object): Promise<void> {
    this.localDescription = description;
  }
}

Object.assign(globalThis, { RTCPeerConnection, RTCSessionDescription: Object });
JsSIP.debug.enable('JsSIP:Transport');

const { expires, password, uri, url } = account;
const sockets = [new JsSIP.WebSocketInterface(url)];
const phone = new JsSIP.UA({ sockets, uri, password, register_expires: expires });
phone.on('registered', report('registered'));
let call;
phone.on('newRTCSession', ({ originator, session }) => {
  call = session;
  session.on('confirmed', report('up')).on('ended', report('ended')).on('failed', report('ended'));
  if (originator === 'remote') session.answer(NO_DEVICES);
});
phone.start();
await obey({
  call: () => phone.call(uri, NO_DEVICES),
  bye: () => phone.terminateSessions(),
  hold: () => call.hold(),
  resume: () => call.unhold(),
});
