// Explains misspelled properties and fields, which JavaScript itself accepts.
import { suspect } from "./errors.js";

/** The properties that promises and JSON look for in any object. */
const PROBED = ["then", "toJSON"];

/**
 * Has the TypeError that follows the use of a missing property name that property. Reading it still
 * gives undefined, so that a tool can test for a newer function.
 * @template {object} T
 * @param {string} owner
 * @param {T} object an object or the prototype of a class
 */
export function explainMissing(owner, object) {
  /** @type {ProxyHandler<object>} */
  const handler = {
    get(target, name, receiver) {
      if (typeof name === "string" && !(name in target) && !PROBED.includes(name)) {
        const names = [...Object.keys(receiver), ...Object.getOwnPropertyNames(object)];
        suspect(() => `${owner}.${name} does not exist; ${advice(name, names)}`);
      }
      return Reflect.get(target, name, receiver);
    },
  };
  Object.setPrototypeOf(object, new Proxy({}, handler));
  return object;
}

/**
 * Throws unless a value is an object with only known fields.
 * @param {string} owner
 * @param {unknown} value
 * @param {string[]} fields
 */
export function checkFields(owner, value, fields) {
  if (typeof value !== "object" || value === null) {
    throw new TypeError(`${owner} must be an object; its fields are: ${fields.join(" ")}`);
  }
  const unknown = Object.keys(value).find((name) => !fields.includes(name));
  if (unknown) throw new TypeError(`${owner} cannot have "${unknown}"; ${advice(unknown, fields)}`);
}

/**
 * Suggests the name that shares the most pairs of letters with a wrong one, or else lists them all.
 * @param {string} wrong
 * @param {string[]} names
 */
export function advice(wrong, names) {
  const known = [...new Set(names)].filter((name) => name !== "constructor");
  const pairs = pairsOf(wrong);
  const scored = known.map((name) => {
    const own = pairsOf(name);
    const sharedCount = own.filter((pair) => pairs.includes(pair)).length;
    return { name, score: (2 * sharedCount) / (own.length + pairs.length) };
  });
  const [best] = scored.filter(({ score }) => score >= 0.5).sort((a, b) => b.score - a.score);
  return best ? `did you mean ${best.name}?` : `use one of: ${known.sort().join(" ")}`;
}

/** @param {string} name */
function pairsOf(name) {
  const padded = ` ${name.toLowerCase()} `;
  return Array.from({ length: padded.length - 1 }, (_, index) => padded.slice(index, index + 2));
}

/**
 * Returns the index of a name among the valid ones.
 * @param {string} what
 * @param {string} name
 * @param {string[]} names
 */
export function codeOf(what, name, names) {
  if (!names.includes(name)) throw new RangeError(`${what} must be one of: ${names.join(" ")}`);
  return names.indexOf(name);
}
