// URL and URLSearchParams.
import { engine } from "../sdk/text.js";
import { Iteration, pairsOf } from "./pairs.js";

const PARTS = "href origin protocol username password host hostname port pathname search hash";

const text = (/** @type {unknown} */ value) => String(value).toWellFormed();
const parseQuery = (/** @type {unknown} */ query) =>
  engine.parseQuery(text(query).replace(/^\?/, ""));

/** @type {(params: URLSearchParams, query: string, onChange: () => void) => void} */
let link;

export class URLSearchParams extends Iteration {
  /** @type {string[][]} */
  #pairs;
  #onChange = () => {};

  static {
    link = (params, query, onChange) => {
      params.#pairs = parseQuery(query);
      params.#onChange = onChange;
    };
  }

  /** @param {string | PairsInit} init */
  constructor(init = "") {
    super();
    this.#pairs =
      typeof init === "object" ? pairsOf(init ?? []).map((it) => it.map(text)) : parseQuery(init);
  }

  get size() {
    return this.#pairs.length;
  }

  /** @param {string} name */
  getAll(name) {
    return this.#pairs.filter(matching(name)).map(([, value]) => value);
  }

  /** @param {string} name */
  get(name) {
    return this.#pairs.find(matching(name))?.[1] ?? null;
  }

  /** @type {(name: string, value?: string) => boolean} */
  has(name, value) {
    return this.#pairs.some(matching(name, value));
  }

  /** @type {(name: string, value: string) => void} */
  append(name, value) {
    this.#pairs.push([text(name), text(value)]);
    this.#onChange();
  }

  /** @type {(name: string, value: string) => void} */
  set(name, value) {
    const first = this.#pairs.findIndex(matching(name));
    this.delete(name);
    this.#pairs.splice(first < 0 ? this.size : first, 0, [text(name), text(value)]);
    this.#onChange();
  }

  /** @type {(name: string, value?: string) => void} */
  delete(name, value) {
    const matches = matching(name, value);
    this.#pairs = this.#pairs.filter((pair) => !matches(pair));
    this.#onChange();
  }

  sort() {
    this.#pairs.sort(([a], [b]) => Number(a > b) - Number(a < b));
    this.#onChange();
  }

  /** @returns {Generator<[string, string]>} */
  *entries() {
    for (const [name, value] of this.#pairs) yield [name, value];
  }

  toString() {
    return engine.formatQuery(this.#pairs);
  }

  get [Symbol.toStringTag]() {
    return "URLSearchParams";
  }
}

/** @type {(name: string, value?: string) => (pair: string[]) => boolean} */
function matching(name, value) {
  return (pair) => pair[0] === text(name) && (value === undefined || pair[1] === text(value));
}

/** @type {(url: unknown, base?: unknown) => Record<string, string> | undefined} */
function parse(url, base) {
  return engine.parseUrl(text(url), base === undefined ? null : text(base));
}

export class URL {
  #parts;
  /** @type {URLSearchParams | undefined} */
  #params;

  static {
    for (const part of PARTS.split(" ")) {
      Object.defineProperty(this.prototype, part, {
        enumerable: true,
        configurable: true,
        /** @this {URL} */
        get() {
          return this.#parts[part];
        },
        /** @this {URL} */
        set(value) {
          this.#change(part, value);
          if (this.#params) this.#link(this.#params);
        },
      });
    }
  }

  /**
   * @param {unknown} url
   * @param {unknown} [base]
   */
  constructor(url, base) {
    const parts = parse(url, base);
    if (!parts) throw new TypeError(`Invalid URL: ${url}`);
    this.#parts = parts;
  }

  /** @type {(url: unknown, base?: unknown) => boolean} */
  static canParse(url, base) {
    return Boolean(parse(url, base));
  }

  /** @type {(url: unknown, base?: unknown) => URL | null} */
  static parse(url, base) {
    return URL.canParse(url, base) ? new URL(url, base) : null;
  }

  get searchParams() {
    return (this.#params ??= this.#link(new URLSearchParams()));
  }

  /** @param {URLSearchParams} params */
  #link(params) {
    link(params, this.#parts.search, () => this.#change("search", params));
    return params;
  }

  /** @type {(part: string, value: unknown) => void} */
  #change(part, value) {
    if (part === "href") this.#parts = new URL(value).#parts;
    else this.#parts = engine.changeUrl(this.#parts.href, part, text(value));
  }

  toString() {
    return this.#parts.href;
  }

  toJSON() {
    return this.#parts.href;
  }

  get [Symbol.toStringTag]() {
    return "URL";
  }
}
