// The parts that URLSearchParams, FormData and Headers have in common.

export const PAIRS = Symbol("pairs");
export const ON_CHANGE = Symbol("onChange");

export const text = (/** @type {unknown} */ value) => String(value).toWellFormed();

/**
 * @param {PairsInit} init
 * @returns {string[][]}
 */
export function pairsOf(init) {
  if (!(Symbol.iterator in init)) return Object.entries(init);
  const pairs = Array.from(init, (pair) => [...pair]);
  if (pairs.some((pair) => pair.length !== 2)) throw new TypeError("a pair must have two items");
  return pairs;
}

/** The ways to iterate, for a subclass that has `entries`. */
export class Iteration {
  /** @returns {Generator<[string, string]>} */
  *entries() {}

  *keys() {
    for (const [name] of this) yield name;
  }

  *values() {
    for (const [, value] of this) yield value;
  }

  /**
   * @param {(value: string, name: string, all: this) => void} visit
   * @param {unknown} [receiver]
   */
  forEach(visit, receiver) {
    for (const [name, value] of this) visit.call(receiver, value, name, this);
  }

  [Symbol.iterator]() {
    return this.entries();
  }
}

export class PairList extends Iteration {
  /** @type {string[][]} */
  [PAIRS] = [];
  [ON_CHANGE] = () => {};

  /** @param {string} name */
  getAll(name) {
    return this[PAIRS].filter(matching(name)).map(([, value]) => value);
  }

  /** @param {string} name */
  get(name) {
    return this[PAIRS].find(matching(name))?.[1] ?? null;
  }

  /** @type {(name: string, value?: string) => boolean} */
  has(name, value) {
    return this[PAIRS].some(matching(name, value));
  }

  /** @type {(name: string, value: string) => void} */
  append(name, value) {
    this[PAIRS].push([text(name), text(value)]);
    this[ON_CHANGE]();
  }

  /** @type {(name: string, value: string) => void} */
  set(name, value) {
    const first = this[PAIRS].findIndex(matching(name));
    this.delete(name);
    this[PAIRS].splice(first < 0 ? Infinity : first, 0, [text(name), text(value)]);
    this[ON_CHANGE]();
  }

  /** @type {(name: string, value?: string) => void} */
  delete(name, value) {
    const matches = matching(name, value);
    this[PAIRS] = this[PAIRS].filter((pair) => !matches(pair));
    this[ON_CHANGE]();
  }

  /** @returns {Generator<[string, string]>} */
  *entries() {
    for (const [name, value] of this[PAIRS]) yield [name, value];
  }
}

/** @type {(name: string, value?: string) => (pair: string[]) => boolean} */
function matching(name, value) {
  return (pair) => pair[0] === text(name) && (value === undefined || pair[1] === text(value));
}
