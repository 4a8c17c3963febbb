// URL and URLSearchParams.
import { engine } from "../sdk/text.js";
import { ON_CHANGE, PAIRS, PairList, pairsOf, text } from "./pairs.js";

const PARTS = "href origin protocol username password host hostname port pathname search hash";

const parseQuery = (/** @type {unknown} */ query) =>
  engine.parseQuery(text(query).replace(/^\?/, ""));

export class URLSearchParams extends PairList {
  /** @param {string | PairsInit} init */
  constructor(init = "") {
    super();
    this[PAIRS] =
      typeof init === "object" ? pairsOf(init ?? []).map((it) => it.map(text)) : parseQuery(init);
  }

  get size() {
    return this[PAIRS].length;
  }

  sort() {
    this[PAIRS].sort(([a], [b]) => Number(a > b) - Number(a < b));
    this[ON_CHANGE]();
  }

  toString() {
    return engine.formatQuery(this[PAIRS]);
  }

  get [Symbol.toStringTag]() {
    return "URLSearchParams";
  }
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
    params[PAIRS] = parseQuery(this.#parts.search);
    params[ON_CHANGE] = () => this.#change("search", params);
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
