// FormData, Headers, Request and Response.
import { TextDecoder, TextEncoder, bytesOf, concatenate } from "./encoding.js";
import { Iteration, PairList, pairsOf } from "./pairs.js";
import { ReadableStream } from "./readable.js";
import { URL, URLSearchParams } from "./url.js";

export class FormData extends PairList {}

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

/** @type {(body: unknown) => [type: string, text: string]} */
function serialize(body) {
  if (body instanceof URLSearchParams) {
    return ["application/x-www-form-urlencoded;charset=UTF-8", String(body)];
  }
  if (!(body instanceof FormData)) return ["text/plain;charset=UTF-8", String(body)];
  const parts = Array.from(body, ([name, value]) => {
    const quoted = name.replace(/["\r\n]/g, encodeURIComponent);
    return `\r\nContent-Disposition: form-data; name="${quoted}"\r\n\r\n${value}\r\n`;
  });
  let boundary = "apex-form";
  while (parts.some((part) => part.includes(boundary))) boundary = `apex-${Math.random()}`;
  const text = ["", ...parts, "--\r\n"].join(`--${boundary}`);
  return [`multipart/form-data; boundary=${boundary}`, text];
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
    const [type, text] = isBinary ? [] : serialize(body);
    if (type && !this.headers.has("content-type")) this.headers.set("content-type", type);
    return new ReadableStream({
      start(queue) {
        queue.enqueue(isBinary ? bytesOf(body).slice() : new TextEncoder().encode(text));
        queue.close();
      },
    });
  }

  async bytes() {
    if (this.bodyUsed) throw new TypeError("the body has already been read");
    this.bodyUsed = this.body !== null;
    return concatenate(await Array.fromAsync(this.body ?? []));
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

/** Returns a copy of a message's body, which leaves the message's own unread. */
function copyBody(/** @type {Message} */ message) {
  if (message.bodyUsed) throw new TypeError("the body has already been read");
  const [own = null, copy = null] = message.body?.tee() ?? [];
  message.body = own;
  return copy;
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

  clone() {
    return new Request(this, { body: copyBody(this) });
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

  clone() {
    const { url, redirected } = this;
    return Object.assign(new Response(copyBody(this), this), { url, redirected });
  }
}
