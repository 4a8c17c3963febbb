// structuredClone.

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];
const BOXES = [Boolean, Number, String, BigInt];
const UNCLONABLE = [Function, Symbol, Promise, WeakMap, WeakSet, WeakRef];

/** @type {typeof globalThis.structuredClone} */
export function structuredClone(root, options) {
  /** @type {Map<any, any>} */
  const copies = new Map();
  const copy = (/** @type {any} */ value) => {
    if (Object(value) !== value && typeof value !== "symbol") return value;
    if (!copies.has(value)) copies.set(value, create(Object(value), copy));
    return copies.get(value);
  };
  const result = copy(root);
  // This also visits the entries that it adds, so a deep value needs no deep stack.
  for (const [source, target] of copies) fill(source, target, copy);
  for (const buffer of options?.transfer ?? []) buffer.transfer(0);
  return result;
}

/** @type {(value: any, copy: (part: unknown) => any) => unknown} A copy without its members. */
function create(value, copy) {
  if (Array.isArray(value)) return new Array(value.length);
  if (Object.getPrototypeOf(value) === Object.prototype) return {};
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  if (value instanceof Date) return new Date(value);
  if (value instanceof RegExp) return new RegExp(value);
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (ArrayBuffer.isView(value)) {
    const View = Reflect.get(globalThis, Reflect.get(value, Symbol.toStringTag));
    const length = "length" in value ? value.length : value.byteLength;
    return new View(copy(value.buffer), value.byteOffset, length);
  }
  if (value instanceof Error) {
    return new (ERRORS.find(({ name }) => name === value.name) ?? Error)(value.message);
  }
  if (BOXES.some((type) => value instanceof type)) return Object(value.valueOf());
  const refused = UNCLONABLE.find((type) => value instanceof type);
  if (refused) throw new DOMException(`a ${refused.name} cannot be cloned`, "DataCloneError");
  return {};
}

/** @type {(source: any, target: any, copy: (part: unknown) => unknown) => void} */
function fill(source, target, copy) {
  // An assignment to "__proto__" would set the prototype.
  const define = (/** @type {string} */ key, enumerable = true) => {
    const value = copy(source[key]);
    Object.defineProperty(target, key, { value, enumerable, writable: true, configurable: true });
  };
  if (target instanceof Map) {
    for (const [key, value] of source) target.set(copy(key), copy(value));
  } else if (target instanceof Set) {
    for (const value of source) target.add(copy(value));
  } else if (target instanceof Error) {
    for (const key of ["stack", "cause"]) if (key in source) define(key, false);
  } else if (Array.isArray(target) || Object.getPrototypeOf(target) === Object.prototype) {
    for (const key of Object.keys(source)) define(key);
  }
}
