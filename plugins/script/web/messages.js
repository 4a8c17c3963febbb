// Headers, Request and Response.
import { TextDecoder, TextEncoder, bytesOf } from "./encoding.js";
import { Iteration, pairsOf } from "./pairs.js";
import { ReadableStream } from "./readable.js";
import { URL, URLSearchParams } from "./url.js";

export class Headers extends Iteration {
  /** @type {Map<string, string[]>} */
  #values = new Map();

  /** @param {PairsInit} init */
  constructor(init = []) {
    super();
    for (const [name, value] of pairsOf(init)) this.append(name, value);
  }

  /** @type {(name: string, value: string) => void} */
  append(name, value) {
    const earlier = this.#values.get(name.toLowerCase()) ?? [];
    this.#values.set(name.toLowerCase(), [...earlier, String(value).trim()]);
  }

  /** @type {(name: string, value: string) => void} */
  set(name, value) {
    this.delete(name);
    this.append(name, value);
  }

  /** @param {string} name */
  delete(name) {
    this.#values.delete(name.toLowerCase());
  }

  /** @param {string} name */
  get(name) {
    return this.#values.get(name.toLowerCase())?.join(", ") ?? null;
  }

  /** @param {string} name */
  has(name) {
    return this.#values.has(name.toLowerCase());
  }

  getSetCookie() {
    return [...(this.#values.get("set-cookie") ?? [])];
  }

  /** @returns {Generator<[string, string]>} */
  *entries() {
    for (const name of [...this.#values.keys()].sort()) yield [name, this.get(name) ?? ""];
  }
}

class Message {
  bodyUsed = false;

  /**
   * @param {unknown} body
   * @param {PairsInit} [headers]
   */
  constructor(body, headers) {
    this.headers = new Headers(headers);
    this.body = body === null || body instanceof ReadableStream ? body : this.#streamOf(body);
  }

  /** @param {unknown} body */
  #streamOf(body) {
    const isBinary = body instanceof ArrayBuffer || ArrayBuffer.isView(body);
    if (!isBinary && !this.headers.has("content-type")) {
      const isForm = body instanceof URLSearchParams;
      const type = isForm ? "application/x-www-form-urlencoded" : "text/plain";
      this.headers.set("content-type", `${type};charset=UTF-8`);
    }
    return new ReadableStream({
      start(queue) {
        queue.enqueue(isBinary ? bytesOf(body).slice() : new TextEncoder().encode(String(body)));
        queue.close();
      },
    });
  }

  async bytes() {
    if (this.bodyUsed) throw new TypeError("the body has already been read");
    this.bodyUsed = this.body !== null;
    /** @type {Uint8Array[]} */
    const pieces = await Array.fromAsync(this.body ?? []);
    const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
    let offset = 0;
    for (const piece of pieces) {
      bytes.set(piece, offset);
      offset += piece.length;
    }
    return bytes;
  }

  async arrayBuffer() {
    return (await this.bytes()).buffer;
  }

  async text() {
    return new TextDecoder().decode(await this.bytes());
  }

  async json() {
    return JSON.parse(await this.text());
  }
}

export class Request extends Message {
  /**
   * @param {unknown} input
   * @param {RequestInit} [init]
   */
  constructor(input, init) {
    /** @type {RequestInit & {url: string}} */
    const base = input instanceof Request ? input : { url: String(new URL(input)) };
    super(init?.body ?? base.body ?? null, init?.headers ?? base.headers);
    this.url = base.url;
    this.method = (init?.method ?? base.method ?? "GET").toUpperCase();
    this.redirect = init?.redirect ?? base.redirect ?? "follow";
    this.signal = init?.signal ?? base.signal ?? new AbortController().signal;
  }
}

export class Response extends Message {
  url = "";
  redirected = false;

  /**
   * @param {unknown} body
   * @param {ResponseInit} init
   */
  constructor(body = null, { status = 200, statusText = "", headers } = {}) {
    super(body, headers);
    this.status = status;
    this.statusText = statusText;
    this.ok = status >= 200 && status < 300;
  }
}
