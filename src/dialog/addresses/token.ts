import { RANDOM_DIGITS } from '../../common/dialog-id.ts';
import { fnv1a } from '../../common/fnv.ts';
import { hex32 } from '../../common/hex.ts';
import { uriParam } from '../../sip/index.ts';

/** The endpoint that a token stands for: `a` for the caller, `b` for the callee, `c` for a registered phone. */
export type TokenSide = 'a' | 'b' | 'c';

/** The parts of a token. Any pod can read them, with or without a copy of the dialog or registration. */
export interface ParsedToken {
  /** Id of the dialog or registration: the token before its letter. */
  id: string;
  side: TokenSide;
  /** What only the endpoint that got the token knows of it; '' in the token of a registration. */
  secret: string;
  /** {@link shardHash} of the shard. */
  shardHash: string;
}

/** A keyed hash function that returns at least 16 lower-case hex digits. */
export type Sign = (text: string) => string;

const VERSION = '1';
const HASH_DIGITS = 8;
/** 64 bits of the keyed hash. */
export const MAC_DIGITS = 16;
/** Length of the public part. */
export const SIGNED_DIGITS = VERSION.length + HASH_DIGITS + RANDOM_DIGITS;
const ID_DIGITS = SIGNED_DIGITS + MAC_DIGITS;
/** Random digits after the letter: both endpoints know the id, but each one only the secret in its own token. */
export const SECRET_DIGITS = 8;
const HEX = /^[0-9a-f]+$/;
/** URI parameter that carries the token. */
const TOKEN_PARAMETER = 'rh';

/** Eight hex digits that stand for a shard in tokens (32-bit FNV-1a). */
export function shardHash(shard: string): string {
  return hex32(fnv1a(shard));
}

/** Creates the id of a dialog from the hash of its shard and at least 18 random hex digits. */
export function mintToken(hash: string, randomHex: string, sign: Sign): string {
  const signed = VERSION + hash + randomHex.slice(0, RANDOM_DIGITS).padStart(RANDOM_DIGITS, '0');
  // The id is a key of several maps. V8 compares the result of join() faster than a concatenation.
  return [signed, sign(signed).slice(0, MAC_DIGITS)].join('');
}

/** Parses a token, in upper or lower case; undefined when this version cannot have created it. */
export function parseToken(text: string): ParsedToken | undefined {
  const secretAt = ID_DIGITS + 1;
  if (text.length !== secretAt && text.length !== secretAt + SECRET_DIGITS) return undefined;
  const token = text.toLowerCase();
  const side = token.charAt(ID_DIGITS);
  if (!token.startsWith(VERSION) || !HEX.test(token) || !isSide(side)) return undefined;
  return {
    id: token.slice(0, ID_DIGITS),
    side,
    secret: token.slice(secretAt),
    shardHash: token.slice(VERSION.length, VERSION.length + HASH_DIGITS),
  };
}

function isSide(letter: string): letter is TokenSide {
  return letter === 'a' || letter === 'b' || letter === 'c';
}

/** The part of an id that anyone may see. Whoever knows all of it can send requests that belong to the dialog. */
export function publicPartOf(id: string): string {
  return id.slice(0, SIGNED_DIGITS);
}

/** The digits of an id that are random. */
export function randomPartOf(id: string): string {
  return id.slice(SIGNED_DIGITS - RANDOM_DIGITS, SIGNED_DIGITS);
}

/** The token in the `rh` parameter of a URI; undefined without a valid one. */
export function tokenOfUri(uri: string): ParsedToken | undefined {
  const found = uriParam(uri, TOKEN_PARAMETER);
  return found === undefined ? undefined : parseToken(found);
}

/** Whether an id in lower case was created with this key. Takes the same time for every id of the right length. */
export function verifyToken(id: string, sign: Sign): boolean {
  if (id.length !== ID_DIGITS) return false;
  const expected = sign(id.slice(0, SIGNED_DIGITS)).slice(0, MAC_DIGITS);
  let difference = 0;
  for (let index = 0; index < MAC_DIGITS; index++) {
    difference |= id.charCodeAt(SIGNED_DIGITS + index) ^ expected.charCodeAt(index);
  }
  return difference === 0;
}
