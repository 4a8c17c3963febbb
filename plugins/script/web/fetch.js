// fetch. apex checks the tool's permissions for each request, and so for each redirect.
import * as streams from "apex:tool/streams@1.6.0";

import { Channel } from "../sdk/channels.js";
import { payloadOf } from "../sdk/errors.js";
import { Request, Response } from "./messages.js";
import { ReadableStream } from "./readable.js";

const REDIRECTS = [301, 302, 303, 307, 308];
const REDIRECT_COUNT_MAX = 20;
const CREDENTIALS = ["authorization", "cookie"];
/** Packages set these, but apex manages the connection and does not decompress. */
const IGNORED = ["accept-encoding", "connection", "content-length", "host", "keep-alive"];
/** How long the server may be silent, and a long body may stay unread. */
const IDLE_MS = 300_000;
/** How many pieces of a body are taken before the tool reads them. */
const PIECE_COUNT_MAX = 16;

/** @type {typeof globalThis.fetch} */
export async function fetch(input, init) {
  const request = new Request(input, init);
  let body = await request.bytes();
  for (const name of IGNORED) request.headers.delete(name);
  for (let count = 0; count <= REDIRECT_COUNT_MAX; count++) {
    const response = await send(request, body).catch((error) => {
      throw reasonFor(request, error);
    });
    const { status, headers } = response;
    const location = REDIRECTS.includes(status) && headers.get("location");
    if (!location || request.redirect === "manual") {
      return Object.assign(response, { url: request.url, redirected: count > 0 });
    }
    await response.body?.cancel();
    if (request.redirect === "error") throw new TypeError("the server sent a redirect");
    const next = new URL(location, request.url);
    if (next.origin !== new URL(request.url).origin) {
      for (const name of CREDENTIALS) request.headers.delete(name);
    }
    if (status === 303 ? request.method !== "HEAD" : status < 303 && request.method === "POST") {
      request.method = "GET";
      request.headers.delete("content-type");
      body = new Uint8Array();
    }
    request.url = next.href;
  }
  throw new TypeError(`the server sent more than ${REDIRECT_COUNT_MAX} redirects`);
}

/**
 * @param {Request} request
 * @param {Uint8Array} body
 */
async function send(request, body) {
  const { method, url, headers, signal } = request;
  signal.throwIfAborted();
  const id = streams.fetch({ method, url, headers: [...headers], body, deadlineMs: IDLE_MS });
  /** @type {StreamController<Uint8Array> | undefined} Unset once the tool wants no more. */
  let queue;
  const channel = new Channel(id, {
    onBytes(bytes) {
      queue?.enqueue(bytes);
      if (queue && queue.desiredSize <= 0) channel.pause();
    },
  });
  const cancel = () => {
    queue = undefined;
    channel.kill();
  };
  const fail = (/** @type {unknown} */ error) => {
    queue?.error(reasonFor(request, error));
    cancel();
  };
  const pieces = new ReadableStream(
    { start: (controller) => (queue = controller), pull: () => channel.resume(), cancel },
    { highWaterMark: PIECE_COUNT_MAX },
  );
  signal.addEventListener("abort", fail);
  channel.closed
    .then(() => queue?.close(), fail)
    .finally(() => signal.removeEventListener("abort", fail));
  await channel.opened();
  signal.throwIfAborted();
  return new Response(pieces, streams.head(id) ?? {});
}

/** @type {(request: Request, error: unknown) => unknown} */
function reasonFor({ signal }, error) {
  if (signal.aborted) return signal.reason;
  const payload = payloadOf(error);
  // Packages recognize a network failure by this type.
  return payload ? Object.assign(new TypeError(payload.message), { payload }) : error;
}
