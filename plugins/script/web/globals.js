// Declares the globals that npm packages assume. Each is compiled when it is first read.
import { engine } from "../sdk/text.js";

const MODULES = {
  "abort.js": ["AbortController", "AbortSignal", "Event", "EventTarget"],
  "clone.js": ["structuredClone"],
  "crypto.js": ["crypto", "CryptoKey"],
  "encoding.js": ["TextDecoder", "TextEncoder"],
  "fetch.js": ["fetch"],
  "intl.js": ["Intl"],
  "messages.js": ["FormData", "Headers", "Request", "Response"],
  "readable.js": ["ReadableStream"],
  "url.js": ["URL", "URLSearchParams"],
};

// Packages that also run in a web worker expect these.
Object.assign(globalThis, {
  self: globalThis,
  navigator: { userAgent: "apex", platform: "", language: "en-US", hardwareConcurrency: 1 },
});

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
