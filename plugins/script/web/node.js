// The bytes that the modules of Node.js return. Only a bundle has `Buffer`.
import { engine } from "../sdk/text.js";
import { bytesOf } from "./encoding.js";

/** @type {Record<string, (bytes: Uint8Array) => string>} */
const ENCODINGS = {
  utf8: (bytes) => engine.decode(bytes),
  hex: (bytes) => bytes.toHex(),
  base64: (bytes) => bytes.toBase64(),
};

/**
 * Returns bytes as text in an encoding, or without one as a Buffer if there is that class.
 * @param {Uint8Array} bytes
 * @param {string | null} [encoding]
 * @returns {string | Uint8Array}
 */
export function output(bytes, encoding) {
  const buffer = Reflect.get(globalThis, "Buffer")?.from(bytes.buffer);
  if (!encoding) return buffer ?? bytes;

  const encode = ENCODINGS[encoding.toLowerCase().replace("-", "")];
  if (encode) return encode(bytes);
  if (!buffer) throw new RangeError(`the encoding ${encoding} needs Buffer; bundle the script`);
  return buffer.toString(encoding);
}

/**
 * Returns a copy of bytes, or the bytes of text in an encoding.
 * @param {string | BufferSource} data
 * @param {string} encoding
 * @returns {Uint8Array}
 */
export function input(data, encoding = "utf8") {
  if (typeof data !== "string") return bytesOf(data).slice();
  if (/^utf-?8$/i.test(encoding)) return engine.encode(data.toWellFormed());

  const buffer = Reflect.get(globalThis, "Buffer")?.from(data, encoding);
  if (!buffer) throw new RangeError(`the encoding ${encoding} needs Buffer; bundle the script`);
  return buffer;
}
