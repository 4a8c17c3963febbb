// The keys that commands wait for.
import * as input from "apex:tool/input@1.6.0";

/** @type {Map<bigint, (key: string | undefined) => void>} */
const readers = new Map();

/**
 * @param {bigint} call
 * @param {string} mode
 * @returns {Promise<string | undefined>}
 */
export function readKey(call, mode) {
  input.readKey(call, mode);
  return new Promise((resolve) => readers.set(call, resolve));
}

/**
 * Answers a command's `readKey`, if it waits in one.
 * @param {bigint} call
 * @param {string} [key]
 */
export function giveKey(call, key) {
  readers.get(call)?.(key);
  readers.delete(call);
}
