"""An endpoint on PJSUA2, with the library's defaults. ../README.md has its arguments and commands."""
import os
import select
import sys

import pjsua2 as pj

POLL_MS = 100
LOG_MESSAGES = 4

host, port, transport, server, user, password, expires = sys.argv[1:]
suffix = '' if transport == 'udp' else f';transport={transport}'
# The library hangs up a call whose object is freed.
calls = []


class Call(pj.Call):
    def onCallState(self, _):
        state = self.getInfo().state
        if state == pj.PJSIP_INV_STATE_CONFIRMED:
            print('@up')
        if state == pj.PJSIP_INV_STATE_DISCONNECTED:
            print('@ended')


class Account(pj.Account):
    def onRegState(self, event):
        if event.code == 200:
            print('@registered')

    def onIncomingCall(self, event):
        calls.append(Call(self, event.callId))
        calls[-1].answer(audio_only(200))


def audio_only(status=0):
    options = pj.CallOpParam(True)
    options.statusCode = status
    options.opt.videoCount = 0
    return options


def start_endpoint():
    config = pj.EpConfig()
    config.uaConfig.threadCnt = 0
    config.logConfig.consoleLevel = LOG_MESSAGES
    listener = pj.TransportConfig()
    listener.port = int(port)
    listener.boundAddress = host
    endpoint = pj.Endpoint()
    endpoint.libCreate()
    endpoint.libInit(config)
    endpoint.transportCreate(getattr(pj, f'PJSIP_TRANSPORT_{transport.upper()}'), listener)
    endpoint.libStart()
    endpoint.audDevManager().setNoDev()
    return endpoint


def create_account():
    config = pj.AccountConfig()
    config.idUri = f'sip:{user}@{server.split(":")[0]}'
    config.mediaConfig.transportConfig.boundAddress = host
    config.sipConfig.authCreds.append(pj.AuthCredInfo('digest', '*', user, 0, password))
    if int(expires) > 0:
        config.regConfig.registrarUri = f'sip:{server}{suffix}'
        config.regConfig.timeoutSec = int(expires)
    account = Account()
    account.create(config)
    return account


def perform(command, account):
    if command == 'call':
        calls.append(Call(account))
        calls[-1].makeCall(f'sip:{user}@{server}{suffix}', audio_only())
    elif command == 'hold':
        calls[-1].setHold(audio_only())
    elif command == 'resume':
        options = audio_only()
        options.opt.flag |= pj.PJSUA_CALL_UNHOLD
        calls[-1].reinvite(options)
    elif command == 'bye':
        calls[-1].hangup(audio_only())
    else:
        os._exit(0)


def main():
    endpoint = start_endpoint()
    account = create_account()
    print('@ready')
    while True:
        endpoint.libHandleEvents(POLL_MS)
        if select.select([sys.stdin], [], [], 0)[0]:
            perform(sys.stdin.readline().strip(), account)


main()
