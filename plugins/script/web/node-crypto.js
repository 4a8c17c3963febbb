// The module "node:crypto": random values, hashes and HMAC. Its imitation on npm has over 3 MB.
import { engine } from "../sdk/text.js";
import { crypto as webcrypto } from "./crypto.js";
import { bytesOf, concatenate } from "./encoding.js";
import { BLOCK_LENGTHS, areEqual, hmac } from "./hashes.js";
import { input, output } from "./node.js";

export { webcrypto, areEqual as timingSafeEqual };
export const { getRandomValues, randomUUID, subtle } = webcrypto;

export const getHashes = () =>
  Object.keys(BLOCK_LENGTHS).map((name) => name.replace("-", "").toLowerCase());

/** Returns the engine's name for a hash function. */
function hashOf(/** @type {string} */ name) {
  const hash = name.toUpperCase().replace(/^SHA-?/, "SHA-");
  if (hash in BLOCK_LENGTHS) return hash;
  throw new RangeError(`a one-file tool has no hash ${name}; use ${getHashes().join(" or ")}`);
}

class Hash {
  /** @type {Uint8Array[]} */
  #pieces = [];
  #finish;

  /** @param {(bytes: Uint8Array) => Uint8Array} finish */
  constructor(finish) {
    this.#finish = finish;
  }

  /** @type {(data: string | BufferSource, encoding?: string) => Hash} */
  update(data, encoding) {
    this.#pieces.push(input(data, encoding));
    return this;
  }

  /** @param {string} [encoding] */
  digest(encoding) {
    return output(this.#finish(concatenate(this.#pieces)), encoding);
  }
}

/** @param {string} name */
export function createHash(name) {
  const hash = hashOf(name);
  return new Hash((bytes) => engine.digest(hash, bytes));
}

/** @type {(name: string, key: string | BufferSource) => Hash} */
export function createHmac(name, key) {
  const [hash, secret] = [hashOf(name), input(key)];
  return new Hash((bytes) => hmac(hash, secret, bytes));
}

/** @type {(length: number, callback?: (error: null, bytes: unknown) => void) => unknown} */
export function randomBytes(length, callback) {
  const bytes = output(engine.randomBytes(length));
  return callback ? void Promise.resolve().then(() => callback(null, bytes)) : bytes;
}

/** @type {(target: BufferSource, offset?: number, count?: number) => BufferSource} */
export function randomFillSync(target, offset = 0, count) {
  // Both numbers count elements.
  const size = Number(Reflect.get(target, "BYTES_PER_ELEMENT") ?? 1);
  const start = offset * size;
  const length = count === undefined ? target.byteLength - start : count * size;
  bytesOf(target).set(engine.randomBytes(length), start);
  return target;
}

export default {
  ...{ createHash, createHmac, getHashes, subtle, timingSafeEqual: areEqual, webcrypto },
  ...{ getRandomValues, randomBytes, randomFillSync, randomUUID },
};
