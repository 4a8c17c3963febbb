// The parts that URLSearchParams and Headers have in common.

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
