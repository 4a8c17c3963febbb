// Hash functions and HMAC, for `crypto` and "node:crypto".
import { engine } from "../sdk/text.js";
import { concatenate } from "./encoding.js";

/** @type {Record<string, number>} The block length of each of the engine's hashes, in bytes. */
export const BLOCK_LENGTHS = {
  MD5: 64,
  "SHA-1": 64,
  "SHA-256": 64,
  "SHA-384": 128,
  "SHA-512": 128,
};

/**
 * Returns the HMAC of RFC 2104.
 * @param {string} hash
 * @param {Uint8Array} secret
 * @param {Uint8Array} data
 */
export function hmac(hash, secret, data) {
  const block = new Uint8Array(BLOCK_LENGTHS[hash]);
  block.set(secret.length > block.length ? engine.digest(hash, secret) : secret);
  const round = (/** @type {number} */ pad, /** @type {Uint8Array} */ bytes) =>
    engine.digest(hash, concatenate([block.map((byte) => byte ^ pad), bytes]));
  return round(0x5c, round(0x36, data));
}

/** @type {(a: Uint8Array, b: Uint8Array) => boolean} Does not stop at the first difference. */
export const areEqual = (a, b) =>
  a.reduce((bits, byte, index) => bits | (byte ^ b[index]), 0) === 0 && a.length === b.length;
