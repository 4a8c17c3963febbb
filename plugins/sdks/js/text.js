// Converts between JavaScript's UTF-16 strings, apex's code points, and UTF-8.

/** @import * as apex from "apex" */

/**
 * @typedef {object} Engine
 * @property {(text: string) => Uint8Array} encode
 * @property {(bytes: Uint8Array) => string} decode
 * @property {(label: string, isFatal: boolean, keepsBom: boolean) => Decoder | undefined} decoder
 * @property {(url: string, base: string | null) => Record<string, string> | undefined} parseUrl
 * @property {(url: string, part: string, value: string) => Record<string, string>} changeUrl
 * @property {(query: string) => string[][]} parseQuery
 * @property {(pairs: string[][]) => string} formatQuery
 * @property {(text: string, granularity: string) => number[]} segmentLengths
 * @property {(length: number) => Uint8Array} randomBytes
 * @property {(hash: string, bytes: Uint8Array) => Uint8Array<ArrayBuffer>} digest
 * @property {(path: string) => Uint8Array} readFile
 * @property {(path: string) => Array<[name: string, kind: string]>} readDirectory
 * @property {(path: string) => string} readLink
 * @property {(path: string) => [kind: string, size: number, modifiedMs: number]} stat
 * @property {Engine["stat"]} lstat
 * @property {(file: string) => Record<string, unknown>} load runs a module of `web/`
 * @typedef {{name: string, decode(bytes: Uint8Array, isLast: boolean): string | null}} Decoder
 */

/** @type {Engine} The native functions of one-file tools. It is undefined in a compiled tool. */
export const engine = Reflect.get(globalThis, "apex:engine");

const SURROGATE_PAIR = /[\ud800-\udbff][\udc00-\udfff]/g;
const LOW_SURROGATE = /[\udc00-\udfff]/;
/** The most arguments that are passed to a function at once. */
const CHUNK_LENGTH = 8192;

/** @implements {apex.Snapshot} */
export class Snapshot {
  /** The index of each character that takes two UTF-16 units. */
  #pairs;

  /**
   * @param {string} text
   * @param {number} start
   * @param {number} version
   */
  constructor(text, start, version) {
    // `matchAll` compiles its pattern again, which takes longer than reading a line.
    const pairs = LOW_SURROGATE.test(text) ? text.matchAll(SURROGATE_PAIR) : [];
    this.#pairs = Array.from(pairs, (match) => match.index);
    this.text = text;
    this.start = start;
    this.end = start + text.length - this.#pairs.length;
    this.version = version;
  }

  /** @param {number} index */
  position(index) {
    return this.start + index - countWhile(this.#pairs, (pair) => pair < index);
  }

  /** @param {number} position */
  index(position) {
    const offset = position - this.start;
    return offset + countWhile(this.#pairs, (pair, earlier) => pair - earlier < offset);
  }

  /**
   * @param {number} from
   * @param {number} to
   */
  range(from, to) {
    return { start: this.position(from), end: this.position(to), version: this.version };
  }

  /** @param {RegExp} pattern */
  matches(pattern) {
    const global = pattern.global ? pattern : new RegExp(pattern, `${pattern.flags}g`);
    return Array.from(this.text.matchAll(global), (match) => ({
      ...this.range(match.index, match.index + match[0].length),
      text: match[0],
      groups: match.slice(1),
    }));
  }
}

/**
 * Returns one short edit that turns a snapshot into a text.
 * @param {Snapshot} old
 * @param {string} text
 */
export function difference(old, text) {
  const most = Math.min(old.text.length, text.length);
  let head = 0;
  while (head < most && old.text.codePointAt(head) === text.codePointAt(head)) head++;
  let tail = 0;
  while (head + tail < most && old.text.at(-1 - tail) === text.at(-1 - tail)) tail++;
  if (LOW_SURROGATE.test(text.charAt(text.length - tail))) tail--;

  // Lines may have moved, and then their equal beginnings and ends belong to different lines. The
  // edit covers them with the line feeds around them, so that typing in them is a conflict.
  const middles = [old.text, text].map((whole) => whole.slice(head, whole.length - tail));
  const crossesLines = middles.some((middle) => middle.includes("\n"));
  const onlyAddsAtAnEnd = text.startsWith(old.text) || (head === 0 && tail === old.text.length);
  if (crossesLines && !onlyAddsAtAnEnd) {
    const lineEnd = old.text.indexOf("\n", old.text.length - tail);
    head = Math.max(old.text.slice(0, head).lastIndexOf("\n"), 0);
    tail = lineEnd < 0 ? 0 : old.text.length - lineEnd - 1;
  }
  return { ...old.range(head, old.text.length - tail), text: text.slice(head, text.length - tail) };
}

/**
 * Returns the length of the prefix that passes a test, by binary search.
 * @template T
 * @param {T[]} items
 * @param {(item: T, index: number) => boolean} test
 */
export function countWhile(items, test) {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(items[middle], middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Returns text as UTF-8. Without the engine, the URI functions do the same work.
 * @param {string | Uint8Array} text
 */
export function encode(text) {
  if (text instanceof Uint8Array) return text;
  if (engine) return engine.encode(String(text));
  const binary = unescape(encodeURIComponent(text));
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = binary.charCodeAt(index);
  return bytes;
}

/**
 * Returns UTF-8 as text, with U+FFFD in place of invalid bytes.
 * @param {Uint8Array} bytes
 */
export function decode(bytes) {
  return engine ? engine.decode(bytes) : decodeBinary(toBinary(bytes));
}

/** Returns a function that decodes a stream piece by piece. Call it without bytes at the end. */
export function streamDecoder() {
  const decoder = engine?.decoder("utf-8", false, true);
  let rest = "";
  return (/** @type {Uint8Array | undefined} */ bytes = undefined) => {
    if (decoder) return decoder.decode(bytes ?? new Uint8Array(), !bytes) ?? "";
    const binary = rest + (bytes ? toBinary(bytes) : "");
    const incomplete = /(?:[\xc2-\xf4]|[\xe0-\xf4][\x80-\xbf]|[\xf0-\xf4][\x80-\xbf]{2})$/;
    rest = (bytes && incomplete.exec(binary.slice(-3))?.[0]) ?? "";
    return decodeBinary(binary.slice(0, binary.length - rest.length));
  };
}

/**
 * Returns a string with one character for each byte.
 * @param {Uint8Array} bytes
 */
function toBinary(bytes) {
  let binary = "";
  for (let start = 0; start < bytes.length; start += CHUNK_LENGTH) {
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(start, start + CHUNK_LENGTH));
  }
  return binary;
}

/** @param {string} binary */
function decodeBinary(binary) {
  const sequence = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\x80-\xff][\x80-\xbf]{0,3}/g;
  return tryDecode(binary) ?? binary.replace(sequence, (bytes) => tryDecode(bytes) ?? "\ufffd");
}

/** @param {string} binary */
function tryDecode(binary) {
  try {
    return decodeURIComponent(escape(binary));
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}
