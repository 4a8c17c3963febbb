// Declares the globals that npm packages assume. Each is compiled when it is first read.
import { engine } from "../sdk/text.js";

const MODULES = {
  "abort.js": ["AbortController", "AbortSignal", "Event", "EventTarget"],
  "clone.js": ["structuredClone"],
  "encoding.js": ["TextDecoder", "TextEncoder"],
  "fetch.js": ["fetch"],
  "messages.js": ["FormData", "Headers", "Request", "Response"],
  "readable.js": ["ReadableStream"],
  "url.js": ["URL", "URLSearchParams"],
};

for (const [file, names] of Object.entries(MODULES)) {
  for (const name of names) {
    const set = (/** @type {unknown} */ value) => {
      Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
      return value;
    };
    const get = () => set(engine.load(file)[name]);
    Object.defineProperty(globalThis, name, { get, set, configurable: true });
  }
}
