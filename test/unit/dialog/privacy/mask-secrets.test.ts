import { gzipSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { maskForTrace, maskSecrets } from '../../../../src/dialog/privacy/mask-secrets.ts';
import { mintToken, publicPartOf, shardHash } from '../../../../src/dialog/addresses/token.ts';

const ID = mintToken(shardHash('edge-0'), '0123456789abcdef01', () => 'feedfacecafebeef');
const PUBLIC = publicPartOf(ID);
const MAC = ID.slice(PUBLIC.length);
const HASH = '6629fae49393a05397450978507c4ef1';
const KEY = 'WVNfX19zZW1jdGwgKCkgewkyMjA7fQp9CnVubGVz';

const message = (lines: string): string =>
  `INVITE sip:bob@example.com SIP/2.0\r\nCall-ID: one\r\n${lines}\r\nSubject: stays\r\n\r\n`;

/** What stands between « and » is the secret. */
const plain = (text) => text.replace(/[«»]/g, '');
const hidden = (text) => text.replace(/«(.*?)»/gs, (_all, secret) => 'x'.repeat(secret.length));

describe('maskSecrets', () => {
  test.each([
    `Authorization: Digest username="alice", realm="example.com", nonce="abc", response="«${HASH}»", nc=00000001`,
    `PROXY-authorization : digest username="alice",\r\n\tRESPONSE =\r\n "«${HASH}»",\r\n algorithm=MD5`,
    `Authorization:\r\n Digest response=«${HASH}»,username="alice"`,
    `Authorization: Digest username="response=", response="«${HASH}»"`,
    `Authorization Digest response="«${HASH}»`,
    `Authentication-Info: qop=auth, rspauth="«${HASH}»", cnonce="0a4f113b"`,
    `WWW-Authenticate: Digest realm="ims", ck="«${HASH}»", ik="«${HASH}»"`,
    'Authorization: Basic «YWxpY2U6c2VjcmV0»',
    'Proxy-Authorization: bearer\r\n «eyJhbGciOi.eyJzdWIiOi.SflKxwRJ»',
    'Authorization: «NTLM» «gssapi-data="TlRM"»',
    'X-API-Key: «sk_live_123»',
    'x-auth-token:«abc»\r\n «def»',
    'Contact: <sip:alice:«hunter2»@example.com:5060>',
    'Call-Info: <https://alice:«hunter2»@example.com/a?access_token=«abc.def»&size=2>',
    'Contact: <sip:alice@192.0.2.1;pn-provider=apns;pn-prid=«00fc13adff78512»;transport=tls>',
    'Refer-To: <sip:carol@example.com?Authorization=«Basic%20YWxpY2U»&Subject=hello>',
    `Contact: <sip:alice@192.0.2.1;rh=${PUBLIC}«${MAC}»a«0badf00d»>`,
    `m:<sip:192.0.2.1;RH=${PUBLIC.toUpperCase()}«${MAC.toUpperCase()}»B«0BADF00D»>`,
    `Path: <sip:${PUBLIC}«${MAC}»c@192.0.2.1;lr>, <sip:${PUBLIC}«${MAC}»c@192.0.2.2;lr>`,
    `Route: <sip:${PUBLIC}«${MAC}»c@192.0.2.1;lr>`,
    `r: <sip:c@example.com?Referred-By=sip%3A192.0.2.1%3Brh%3D${PUBLIC}«${MAC}»b«0badf00d»&Replaces=a%3Bto-tag%3D1>`,
    `To: <sip:bob@example.com>;tag=${PUBLIC}«${MAC}»b«0badf00d»`,
    `Contact: <sip:192.0.2.1;rh=${PUBLIC}«${MAC}a0bad»`,
    `\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:«${KEY}»|2^20|1:4;inline:«${KEY}»|2^20|2:4 KDR=1`,
    `\r\n--b\r\nContent-Type: application/sdp\r\n\r\nv=0\na=ice-ufrag:F7gI\na=ICE-PWD:«x9cml/YzichV2+XlhiMu8g»\n--b--`,
    `\r\na=acap:1 crypto:1 AES_CM_128_HMAC_SHA1_32 inline:«${KEY}»`,
    `\r\nk=base64:«${KEY}»\r\na=key-mgmt:mikey «${KEY}»`,
    'Call-Info: <https://example.com/a?size=2&key=«abc»>;purpose=icon',
    'Contact: <sip:room@example.com;confPin=«4711»;lr>;access-key = "«a;b»"',
    'Refer-To: <sip:c@example.com?X-Room=7%3Bpin%3D«4711»>',
  ])('masks the secret and nothing else in %j', (lines) => {
    expect(maskSecrets(plain(message(lines)))).toBe(hidden(message(lines)));
    expect(maskForTrace(plain(message(lines)))).toBe(hidden(message(lines)));
  });

  test.each([
    `WWW-Authenticate: Digest realm="example.com", nonce="1${'a'.repeat(63)}", qop="auth"`,
    'Route: <sip:192.0.2.1:5060;lr>,<sip:alice@[2001:db8::1]:5060;maddr=a@b>',
    'From: "J\xc3\xbcrgen \x1b[31m" <sip:+4930123456@example.com;user=phone>;tag=ck=1',
    'k: timer, path',
    'X-Ping: 1\r\nX-Mapping: a;keyword=b;bypass=1\r\nX-Author: c\r\nX-Monkey: d\r\nX-DTMF-Mode: rfc2833',
    'Accept: application/dtmf-relay\r\nAllow: INFO\r\n\r\na=rtpmap:101 telephone-event/8000',
    '\r\na=fingerprint:sha-256 4A:AD:B9\r\na=rtpmap:8 PCMA/8000',
  ])('leaves %j as it is', (lines) => {
    expect(maskSecrets(message(lines))).toBe(message(lines));
    expect(maskForTrace(message(lines))).toBe(message(lines));
  });

  test('masks the token in a Request-URI, and in a line of JSON', () => {
    const uri = `sip:192.0.2.1;rh=${ID}a0badf00d`;
    const masked = `sip:192.0.2.1;rh=${PUBLIC}${'x'.repeat(16)}axxxxxxxx`;
    expect(maskSecrets(`BYE ${uri} SIP/2.0`)).toBe(`BYE ${masked} SIP/2.0`);
    expect(JSON.parse(maskSecrets(JSON.stringify({ uri, end: 'key=' })))).toEqual({
      uri: masked,
      end: 'key=',
    });
  });

  test('masks a compressed body as a whole', () => {
    const head = message('e: gzip');
    const body = gzipSync(`a=ice-pwd:${KEY}\r\n`).toString('latin1');
    expect(maskSecrets(head + body)).toBe(head + body.replace(/[^\r\n]/g, 'x'));
  });

  test('masks a part in Base64, and keeps the boundary', () => {
    const head = `${message('Content-Type: multipart/mixed;boundary=b')}--b\r\nContent-Transfer-Encoding: base64\r\n\r\n`;
    expect(maskSecrets(`${head}${KEY}\r\n--b--\r\n`)).toBe(`${head}${'x'.repeat(KEY.length)}\r\n--b--\r\n`);
  });
});

describe('maskForTrace', () => {
  const withBody = (method, type, body) =>
    `${method} sip:a@b SIP/2.0\r\nCSeq: 2 ${method}\r\nContent-Type: ${type}\r\n\r\n${body}`;

  test.each([
    ...[
      'X-Auth-Key',
      'X-Access-Key',
      'X-Auth',
      'X-Conference-PIN',
      'X-ConfPin',
      'x-pincode',
      'X-Pass',
      'X-Pwd',
      'X-DTMF',
    ].map((name) => message(`${name}: «4711»`)),
    message('X-Key :\r\n «4711»'),
    'INVITE tel:+4930123;postd=«pp4711» SIP/2.0',
    withBody('INFO', 'application/dtmf-relay', '«Signal= 4»\r\n«Duration=160»\r\n'),
    withBody('INFO', 'application/dtmf', '«4»'),
    withBody('INFO', 'application/hook-flash', '«signal=hf»'),
    withBody('INFO', 'application/msml+xml', '«<name>dtmf.digits</name><value>4711</value>»'),
    withBody('NOTIFY', 'audio/telephone-event', '«\t\x80\x01\n»'),
    withBody('MESSAGE', 'application/dtmf-relay', '«Signal=4»'),
    withBody('NOTIFY', 'application/kpml-response+xml', `<kpml-response code="200" digits='«4711#»'/>`),
    withBody('MESSAGE', 'application/json', '{"room":"7","pin": «4711»,"password":"«a\\"b»"}'),
    withBody('MESSAGE', 'application/xml', '<room>7</room><c:PIN type="user">«4711»</c:PIN>'),
    'SIP/2.0 200 OK\r\nCSeq: 2 INFO\r\n\r\n«4711»',
  ])('masks the secret and nothing else in %j', (text) => {
    expect(maskForTrace(plain(text))).toBe(hidden(text));
  });

  test.each([
    withBody('INFO', 'application/media_control+xml', '<picture_fast_update/>'),
    withBody('MESSAGE', 'text/plain', 'Call me at 4711'),
    withBody('NOTIFY', 'message/sipfrag', 'SIP/2.0 200 OK'),
  ])('leaves %j as it is', (text) => {
    expect(maskForTrace(text)).toBe(text);
  });

  test('masks a header that a CDR keeps', () => {
    const text = message('X-Customer-Key: 42');
    expect([maskSecrets(text), maskForTrace(text)]).toEqual([text, message('X-Customer-Key: xx')]);
  });
});
