// `crypto`: random values, hashes and HMAC.
import { engine } from "../sdk/text.js";
import { bytesOf } from "./encoding.js";
import { areEqual, hmac } from "./hashes.js";

/** The standard's limit for `getRandomValues`, in bytes. */
const RANDOM_LENGTH_MAX = 65536;
const HASHES = ["SHA-1", "SHA-256", "SHA-384", "SHA-512"];
/** @type {WeakMap<object, Uint8Array>} */
const secrets = new WeakMap();

/** @type {(algorithm: AlgorithmName, supported: string[]) => string} */
function nameOf(algorithm, supported) {
  const name = (typeof algorithm === "string" ? algorithm : algorithm.name).toUpperCase();
  if (supported.includes(name)) return name;
  const message = `a one-file tool has no ${name} here; use ${supported.join(" or ")}`;
  throw new DOMException(message, "NotSupportedError");
}

const hashOf = (/** @type {AlgorithmName} */ hash) => nameOf(hash, HASHES);

export class CryptoKey {
  type = "secret";

  /**
   * @param {{name: string, hash: {name: string}, length: number}} algorithm
   * @param {boolean} extractable
   * @param {string[]} usages
   */
  constructor(algorithm, extractable, usages) {
    this.algorithm = algorithm;
    this.extractable = extractable;
    this.usages = usages;
  }

  get [Symbol.toStringTag]() {
    return "CryptoKey";
  }
}

/**
 * @param {"sign" | "verify"} usage
 * @param {AlgorithmName} algorithm
 * @param {globalThis.CryptoKey} key
 * @param {BufferSource} data
 */
function authenticate(usage, algorithm, key, data) {
  nameOf(algorithm, ["HMAC"]);
  const secret = secrets.get(key);
  if (!secret || !key.usages.includes(usage)) {
    throw new DOMException(`the key was not imported for "${usage}"`, "InvalidAccessError");
  }
  return hmac(key.algorithm.hash.name, secret, bytesOf(data));
}

/** @type {typeof globalThis.crypto.subtle} */
const subtle = {
  async digest(hash, data) {
    return engine.digest(hashOf(hash), bytesOf(data)).buffer;
  },

  async importKey(format, data, algorithm, extractable, usages) {
    const name = nameOf(algorithm, ["HMAC"]);
    nameOf(format, ["RAW"]);
    const secret = bytesOf(data).slice();
    if (secret.length === 0) throw new DOMException("the key is empty", "DataError");

    const details = { name, hash: { name: hashOf(algorithm.hash) }, length: secret.length * 8 };
    const key = new CryptoKey(details, extractable, [...usages]);
    secrets.set(key, secret);
    return key;
  },

  async sign(algorithm, key, data) {
    return authenticate("sign", algorithm, key, data).buffer;
  },

  async verify(algorithm, key, signature, data) {
    return areEqual(authenticate("verify", algorithm, key, data), bytesOf(signature));
  },
};

/** @type {typeof globalThis.crypto} */
export const crypto = {
  subtle,

  getRandomValues(array) {
    const type = String(Reflect.get(array, Symbol.toStringTag));
    if (!/^(Big)?(Int|Uint)/.test(type)) {
      throw new DOMException("getRandomValues takes an array of integers", "TypeMismatchError");
    }
    if (array.byteLength > RANDOM_LENGTH_MAX) {
      const message = `getRandomValues fills at most ${RANDOM_LENGTH_MAX} bytes at once`;
      throw new DOMException(message, "QuotaExceededError");
    }
    bytesOf(array).set(engine.randomBytes(array.byteLength));
    return array;
  },

  randomUUID() {
    const bytes = engine.randomBytes(16);
    // The version, 4, and the variant of RFC 9562.
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    return bytes.toHex().replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  },
};
