// Calls between tools, HTTP, storage, secrets and highlighting.
import * as highlighting from "apex:tool/highlighting@1.6.0";
import * as http from "apex:tool/http@1.6.0";
import * as secretStore from "apex:tool/secrets@1.6.0";
import * as services from "apex:tool/services@1.6.0";
import * as storage from "apex:tool/storage@1.6.0";

import { bufferOf, spanOf } from "./buffers.js";
import { Code, guarded, payloadOf, throwingRecord, toRecord } from "./errors.js";
import { Pending, finished, whenStarted } from "./requests.js";
import { Snapshot, decode, encode } from "./text.js";

/** @import * as apex from "apex" */

/** The milliseconds before a service that is not ready is called again. */
const RETRY_PAUSE = 50;

/** @type {Map<string, {handler: Parameters<apex.Apex["provide"]>[1], isAsync: boolean}>} */
const provided = new Map();
/** @type {(() => Promise<void>) | undefined} The call that has just been deferred. */
let deferredCall;
/** @type {Pending<import("apex:tool/http-responses@1.6.0").HttpResponse>} */
const fetching = new Pending();
/** @type {Parameters<apex.Apex["onHighlight"]>[0] | undefined} */
let highlightHandler;

/** @type {apex.Apex["provide"]} */
export function provide(name, handler, options) {
  const isAsync = options?.async ?? handler.constructor.name === "AsyncFunction";
  provided.set(name, { handler, isAsync });
  whenStarted(() => services.provide(name));
}

/** @type {apex.Apex["ask"]} */
export async function ask(service, request = null, { buffer, timeout = 2000 } = {}) {
  const deadline = Date.now() + timeout;
  for (let rest = timeout; ; ) {
    try {
      const id = services.call(service, buffer?.id ?? null, JSON.stringify(request), rest);
      return JSON.parse((await finished(id)).output);
    } catch (error) {
      rest = Math.min(deadline - Date.now() - RETRY_PAUSE, timeout);
      if (payloadOf(error)?.code !== Code.retry || rest < 1) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE));
  }
}

/** @type {import("apex:tool/service-provider@1.6.0").Exports} */
export const serviceProvider = {
  answer: ({ name, caller, buffer, request }) =>
    throwingRecord(() => {
      const about = { caller, buffer: buffer === null ? undefined : bufferOf(buffer) };
      const { handler, isAsync } = provided.get(name) ?? {};
      const run = () => handler?.(JSON.parse(request || "null"), about);
      if (isAsync) {
        const id = services.defer();
        deferredCall = () => reply(id, run);
        return "";
      }
      const answer = run();
      if (answer instanceof Promise) {
        throw new TypeError(`the service ${name} returned a promise; give it { async: true }`);
      }
      return JSON.stringify(answer ?? null);
    }),
};

/** Runs an async handler, now that the tool has its own permissions again. */
export function answerDeferred() {
  if (deferredCall) guarded(deferredCall);
  deferredCall = undefined;
}

/**
 * @param {bigint} id
 * @param {() => unknown} run
 */
async function reply(id, run) {
  try {
    services.reply(id, { tag: "ok", val: JSON.stringify((await run()) ?? null) });
  } catch (error) {
    try {
      services.reply(id, { tag: "err", val: toRecord(error) });
    } catch (late) {
      // The caller no longer waits.
      if (payloadOf(late)?.code !== Code.notFound) throw late;
    }
  }
}

/** @type {apex.Apex["fetch"]} */
export async function fetch(url, options = {}) {
  const { method = "GET", headers = {}, body = "", timeout = 10_000 } = options;
  const request = { method, url, headers: Object.entries(headers), body: encode(body) };
  const response = await fetching.wait(http.fetch({ ...request, deadlineMs: timeout }));
  return {
    status: response.status,
    ok: response.status >= 200 && response.status < 300,
    headers: Object.fromEntries(response.headers),
    bytes: response.body,
    text: () => decode(response.body),
    json: () => JSON.parse(decode(response.body)),
  };
}

/** @type {import("apex:tool/http-responses@1.6.0").Exports} */
export const httpResponses = {
  received: (request, outcome) => fetching.settle(request, outcome),
};

/**
 * @param {string | null} root
 * @returns {apex.Storage}
 */
export function storageOf(root) {
  return {
    get(key) {
      const bytes = storage.load(root, key);
      return bytes ? JSON.parse(decode(bytes)) : undefined;
    },
    set: (key, value) => storage.store(root, key, encode(JSON.stringify(value ?? null))),
    delete: (key) => storage.store(root, key, null),
    keys: (prefix = "") => storage.keys(root, prefix),
  };
}

/** @type {apex.Secrets} */
export const secrets = {
  get: (name) => secretStore.load(name) ?? undefined,
  set(name, value) {
    // A cancelled prompt yields undefined, which must not erase the old value.
    if (typeof value !== "string") throw new TypeError("a secret must be a string");
    secretStore.store(name, value);
  },
  delete: (name) => secretStore.store(name, null),
  names: () => secretStore.names(),
};

/** @type {apex.Apex["onHighlight"]} */
export function onHighlight(handler) {
  highlightHandler = handler;
  whenStarted(() => highlighting.provideHighlighting());
}

/** @type {import("apex:tool/highlighter@1.6.0").Exports} */
export const highlighter = {
  highlight(language, text) {
    /** @type {import("apex:tool/highlighter@1.6.0").StyledSpan[]} */
    let spans = [];
    guarded(() => {
      const ranges = highlightHandler?.(language, new Snapshot(text, 0, 0)) ?? [];
      spans = ranges.map((range) => ({ at: spanOf(range), style: range.style }));
    });
    return spans.sort((a, b) => Number(a.at.q0 - b.at.q0));
  },
};
