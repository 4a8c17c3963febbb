// Runs programs: to their end as a promise, or as a conversation.
import * as process from "apex:tool/process@1.3.0";
import * as programs from "apex:tool/programs@1.3.0";
import * as prompts from "apex:tool/prompts@1.3.0";

import { guarded } from "./errors.js";
import { encode, streamDecoder } from "./text.js";

/** @import * as apex from "apex" */

/** The most bytes that are offered to a program at once. */
const WRITE_LENGTH = 1 << 18;

/** @type {Map<bigint, Child>} */
const running = new Map();

/** @implements {apex.Child} */
class Child {
  #id;
  #streams;
  /** @type {Uint8Array[]} */
  #unwritten = [];
  #isInputEnded = false;
  /** @type {(status: apex.Exit) => void} */
  #resolve = () => {};

  /**
   * @param {string[]} argv
   * @param {apex.SpawnOptions} options
   */
  constructor(argv, { directory = "/", env = {}, authenticate, contain, onStdout, onStderr }) {
    this.#id = process.start(argv, directory, Object.entries(env));
    try {
      if (contain) programs.contain(this.#id);
      if (authenticate) prompts.authenticate(this.#id, authenticate.id);
    } catch (error) {
      this.kill();
      throw error;
    }
    this.#streams = [onStdout, onStderr].map((listener) => ({ listener, decode: streamDecoder() }));
    /** @type {Promise<apex.Exit>} */
    this.exited = new Promise((resolve) => (this.#resolve = resolve));
    running.set(this.#id, this);
  }

  /** @param {string | Uint8Array} input */
  write(input) {
    this.#unwritten.push(encode(input));
    this.flush();
  }

  end() {
    this.#isInputEnded = true;
    this.flush();
  }

  kill() {
    process.kill(this.#id);
  }

  flush() {
    while (running.has(this.#id) && this.#unwritten.length > 0) {
      const [bytes] = this.#unwritten;
      const piece = bytes.subarray(0, WRITE_LENGTH);
      const count = Number(process.write(this.#id, piece));
      if (count === bytes.length) this.#unwritten.shift();
      else this.#unwritten[0] = bytes.subarray(count);
      if (count < piece.length) return;
    }
    if (this.#isInputEnded) process.closeStdin(this.#id);
  }

  /**
   * @param {number} channel
   * @param {Uint8Array} [bytes] is missing at the end of the stream
   */
  receive(channel, bytes) {
    const { listener, decode } = this.#streams[channel - 1];
    const text = listener && decode(bytes);
    if (text) guarded(() => listener(text));
  }

  /** @param {apex.Exit} status */
  finish(status) {
    running.delete(this.#id);
    this.receive(1);
    this.receive(2);
    this.#resolve(status);
  }
}

/** @type {apex.Apex["spawn"]} */
export function spawn(argv, options = {}) {
  return new Child(argv, options);
}

/** @type {apex.Apex["run"]} */
export async function run(argv, { input = "", ...options } = {}) {
  const output = { stdout: "", stderr: "" };
  // Encoded first, so that invalid input leaves no program waiting.
  const bytes = encode(input);
  const child = spawn(argv, {
    ...options,
    onStdout: (text) => (output.stdout += text),
    onStderr: (text) => (output.stderr += text),
  });
  child.write(bytes);
  child.end();
  return { ...(await child.exited), ...output };
}

/** @type {apex.Apex["client"]} */
export function client() {
  const { program, environment } = programs.apexClient();
  return { program, env: Object.fromEntries(environment) };
}

/** @type {apex.Apex["isInstalled"]} */
export function isInstalled(argv, directory = "/") {
  return programs.isInstalled(argv, directory);
}

/** @type {import("apex:tool/children@1.3.0").Exports} */
export const children = {
  output: (id, channel, bytes) => running.get(id)?.receive(channel, bytes),
  writable: (id) => running.get(id)?.flush(),
  exited: (id, code, signal) => running.get(id)?.finish({ code, signal }),
};
