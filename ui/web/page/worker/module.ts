// Loads the WebAssembly module, and passes messages to and from it.

import type { Input, Output } from "../messages";

interface Exports {
  memory: WebAssembly.Memory;
  initialize(): void;
  reserve(len: number): number;
  handle(jsonLen: number): number;
  next(): number;
}

const HEADER_LEN = 8;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export class Module {
  private constructor(private readonly exports: Exports) {}

  /** `pollJob` gets a running job's progress, and returns whether to cancel it. */
  static async load(code: Response, pollJob: (percent: number) => boolean): Promise<Module> {
    const page = {
      now_ms: () => BigInt(Math.floor(performance.now())),
      poll_job: pollJob,
      on_panic: (address: number, len: number) => {
        throw new Error(decoder.decode(module.view(address, len)));
      },
    };
    const { instance } = await WebAssembly.instantiateStreaming(code, { page });
    const module = new Module(instance.exports as unknown as Exports);
    module.exports.initialize();
    return module;
  }

  /** Returns whether more inputs may follow before the outputs are taken. */
  handle(input: Input, bytes: Uint8Array = new Uint8Array()): boolean {
    const json = encoder.encode(JSON.stringify(input, withoutLoneSurrogates));
    const len = json.length + bytes.length;
    const message = this.view(this.exports.reserve(len), len);
    message.set(json);
    message.set(bytes, json.length);
    return this.exports.handle(json.length) !== 0;
  }

  next(): Output {
    const address = this.exports.next() >>> 0;
    const header = new DataView(this.exports.memory.buffer, address, HEADER_LEN);
    const json = this.view(address + HEADER_LEN, header.getUint32(0, true));
    const bytes = this.view(json.byteOffset + json.length, header.getUint32(4, true)).slice();
    return Object.assign(JSON.parse(decoder.decode(json)) as Output, { bytes });
  }

  /** Addresses from 2 GiB on arrive as negative numbers. */
  private view(address: number, len: number): Uint8Array {
    return new Uint8Array(this.exports.memory.buffer, address >>> 0, len);
  }
}

/** A clipboard can hold half a surrogate pair, which is not valid in Rust's strings. */
function withoutLoneSurrogates(_key: string, value: unknown): unknown {
  return typeof value === "string" ? value.toWellFormed() : value;
}
