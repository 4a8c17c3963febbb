// TextEncoder and TextDecoder.
import { engine } from "../sdk/text.js";

/** @param {ArrayBufferLike | ArrayBufferView} source */
export function bytesOf(source) {
  if (ArrayBuffer.isView(source)) {
    return new Uint8Array(source.buffer, source.byteOffset, source.byteLength);
  }
  if (source instanceof ArrayBuffer) return new Uint8Array(source);
  throw new TypeError("the bytes must be an ArrayBuffer or a view of one");
}

/** @param {Uint8Array[]} pieces */
export function concatenate(pieces) {
  const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let offset = 0;
  for (const piece of pieces) {
    bytes.set(piece, offset);
    offset += piece.length;
  }
  return bytes;
}

export class TextEncoder {
  encoding = "utf-8";

  encode(text = "") {
    return engine.encode(String(text).toWellFormed());
  }

  /**
   * @param {string} text
   * @param {Uint8Array} target
   */
  encodeInto(text, target) {
    const bytes = this.encode(text.slice(0, target.length + 1));
    let written = Math.min(bytes.length, target.length);
    while ((bytes[written] & 0xc0) === 0x80) written--;
    const whole = bytes.subarray(0, written);
    target.set(whole);
    return { read: engine.decode(whole).length, written };
  }
}

export class TextDecoder {
  #decoder;

  constructor(label = "utf-8", { fatal = false, ignoreBOM = false } = {}) {
    this.fatal = Boolean(fatal);
    this.ignoreBOM = Boolean(ignoreBOM);
    const decoder = engine.decoder(String(label), this.fatal, this.ignoreBOM);
    if (!decoder) throw new RangeError(`there is no encoding "${label}"`);
    this.#decoder = decoder;
    this.encoding = decoder.name;
  }

  /** @param {ArrayBufferLike | ArrayBufferView} bytes */
  decode(bytes = new Uint8Array(), { stream = false } = {}) {
    const text = this.#decoder.decode(bytesOf(bytes), !stream);
    if (text === null) throw new TypeError(`the bytes are not valid ${this.encoding}`);
    return text;
  }
}
