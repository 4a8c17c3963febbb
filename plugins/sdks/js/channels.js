// The bytes to and from a program, a connection or an HTTP response.
import * as process from "apex:tool/process@1.6.0";
import * as streams from "apex:tool/streams@1.6.0";

import { Code, guarded, refusal } from "./errors.js";
import { inheriting } from "./tasks.js";
import { encode, streamDecoder } from "./text.js";

/** @import * as apex from "apex" */

/** The most bytes that are offered at once. */
const WRITE_LENGTH = 1 << 18;

/** @type {Map<bigint, Channel>} */
const running = new Map();

/** @implements {apex.Connection} */
export class Channel {
  #outputs;
  #onBytes;
  /** @type {Uint8Array[]} */
  #unwritten = [];
  #isInputEnded = false;
  #isOpen = false;
  /** Except from a program, channel 2 carries the message of an error. */
  #message = "";
  #origin = new Error();
  /** @type {apex.Exit | undefined} */
  #exit;
  /** @type {Map<() => void, () => unknown>} Each waiting promise, and its condition. */
  #waiting = new Map();

  /**
   * @param {bigint} id
   * @param {apex.SpawnOptions} listeners
   */
  constructor(id, { onBytes, onStdout, onStderr = (text) => (this.#message += text) }) {
    this.id = id;
    this.#onBytes = onBytes && inheriting(onBytes);
    this.#outputs = [onStdout, onStderr].map((listener) => {
      return { listener: listener && inheriting(listener), decode: streamDecoder() };
    });
    /** @type {Promise<apex.Exit>} */
    this.exited = this.#until(() => false).then(() => /** @type {apex.Exit} */ (this.#exit));
    running.set(id, this);
  }

  get closed() {
    return this.#until(() => false).then(() => {
      if (this.#message) throw this.#failure();
    });
  }

  async opened() {
    await this.#until(() => this.#isOpen);
    if (!this.#isOpen) throw this.#failure();
  }

  #failure() {
    const code = Object.values(Code).find((it) => it === this.#exit?.code) ?? Code.failed;
    const message = this.#message || "it was closed before it had opened";
    return refusal({ code, message, retry: false }, this.#origin);
  }

  /** @param {string | Uint8Array} input */
  write(input) {
    const bytes = encode(input);
    // Otherwise earlier input waits for `writable`.
    if (!this.#exit && this.#unwritten.push(bytes) === 1) this.#flush();
  }

  drained() {
    return this.#until(() => this.#unwritten.length === 0);
  }

  end() {
    this.#isInputEnded = true;
    this.#flush();
  }

  pause() {
    if (!this.#exit) streams.pause(this.id, true);
  }

  resume() {
    if (!this.#exit) streams.pause(this.id, false);
  }

  kill() {
    process.kill(this.id);
  }

  /** @type {apex.Child["connect"]} */
  async connect(port, { timeout = 10_000, onBytes, onText } = {}) {
    const id = streams.connect(this.id, port, timeout);
    const connection = new Channel(id, { onBytes, onStdout: onText });
    await connection.opened();
    return connection;
  }

  #flush() {
    while (!this.#exit && this.#unwritten.length > 0) {
      const [bytes] = this.#unwritten;
      const piece = bytes.subarray(0, WRITE_LENGTH);
      const count = Number(process.write(this.id, piece));
      if (count === bytes.length) this.#unwritten.shift();
      else this.#unwritten[0] = bytes.subarray(count);
      if (count < piece.length) return;
    }
    if (this.#isInputEnded) process.closeStdin(this.id);
  }

  /**
   * Waits for a condition, or for the exit.
   * @param {() => unknown} condition
   * @returns {Promise<void>}
   */
  #until(condition) {
    return new Promise((resolve) => {
      this.#waiting.set(resolve, condition);
      this.#wake();
    });
  }

  #wake() {
    for (const [resolve, condition] of this.#waiting) {
      if (!this.#exit && !condition()) continue;
      this.#waiting.delete(resolve);
      resolve();
    }
  }

  onWritable() {
    this.#isOpen = true;
    this.#flush();
    this.#wake();
  }

  /**
   * @param {number} channel
   * @param {Uint8Array} [bytes] is missing at the end of the stream
   */
  onOutput(channel, bytes) {
    const { listener, decode } = this.#outputs[channel - 1];
    const text = listener && decode(bytes);
    if (text) guarded(() => listener(text));
    if (bytes && channel === 1) guarded(() => this.#onBytes?.(bytes));
  }

  /** @param {apex.Exit} exit */
  onExit(exit) {
    running.delete(this.id);
    this.#exit = exit;
    this.onOutput(1);
    this.onOutput(2);
    this.#wake();
  }
}

/** @type {import("apex:tool/children@1.6.0").Exports} */
export const children = {
  output: (id, channel, bytes) => running.get(id)?.onOutput(channel, bytes),
  writable: (id) => running.get(id)?.onWritable(),
  exited: (id, code, signal) => running.get(id)?.onExit({ code, signal }),
};
