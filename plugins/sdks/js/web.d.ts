// The web's globals, as far as one-file tools have them.

declare class TextEncoder {
  readonly encoding: string;
  encode(text?: string): Uint8Array;
  encodeInto(text: string, target: Uint8Array): { read: number; written: number };
}
declare class TextDecoder {
  constructor(label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean });
  readonly encoding: string;
  decode(bytes?: ArrayBuffer | ArrayBufferView, options?: { stream?: boolean }): string;
}

declare function structuredClone<T>(value: T, options?: { transfer?: ArrayBuffer[] }): T;
declare class DOMException extends Error {
  constructor(message?: string, name?: string);
}

type BufferSource = ArrayBuffer | ArrayBufferView;
type AlgorithmName = string | { name: string };
declare class CryptoKey {
  readonly type: string;
  readonly algorithm: { name: string; hash: { name: string }; length: number };
  readonly extractable: boolean;
  readonly usages: string[];
}
declare var crypto: {
  getRandomValues<T extends ArrayBufferView>(array: T): T;
  randomUUID(): string;
  /** The hashes are SHA-1, SHA-256, SHA-384 and SHA-512. Keys are for HMAC. */
  subtle: {
    digest(hash: AlgorithmName, data: BufferSource): Promise<ArrayBuffer>;
    importKey(
      format: "raw",
      data: BufferSource,
      algorithm: { name: string; hash: AlgorithmName },
      extractable: boolean,
      usages: string[],
    ): Promise<CryptoKey>;
    sign(algorithm: AlgorithmName, key: CryptoKey, data: BufferSource): Promise<ArrayBuffer>;
    verify(
      algorithm: AlgorithmName,
      key: CryptoKey,
      signature: BufferSource,
      data: BufferSource,
    ): Promise<boolean>;
  };
};
declare var self: typeof globalThis;
/** Its values are the same on every machine. */
declare var navigator: Record<"userAgent" | "platform" | "language", string> & {
  hardwareConcurrency: number;
};

type PairsInit = Iterable<readonly string[]> | Record<string, string>;
interface Pairs extends Iterable<[string, string]> {
  get(name: string): string | null;
  has(name: string): boolean;
  set(name: string, value: string): void;
  append(name: string, value: string): void;
  delete(name: string): void;
  entries(): IterableIterator<[string, string]>;
  keys(): IterableIterator<string>;
  values(): IterableIterator<string>;
  forEach(visit: (value: string, name: string) => void): void;
}

interface URL extends Record<"href" | "protocol" | "username" | "password" | "host", string> {}
interface URL extends Record<"hostname" | "port" | "pathname" | "search" | "hash", string> {}
declare class URL {
  constructor(url: string | URL, base?: string | URL);
  static canParse(url: string | URL, base?: string | URL): boolean;
  static parse(url: string | URL, base?: string | URL): URL | null;
  readonly origin: string;
  readonly searchParams: URLSearchParams;
}
interface URLSearchParams extends Pairs {}
declare class URLSearchParams {
  constructor(init?: string | PairsInit);
  readonly size: number;
  getAll(name: string): string[];
  sort(): void;
}

declare class Event {
  constructor(type: string, options?: { cancelable?: boolean });
  readonly type: string;
  readonly target: unknown;
  readonly cancelable: boolean;
  readonly defaultPrevented: boolean;
  preventDefault(): void;
}
type EventListener = ((event: Event) => unknown) | { handleEvent(event: Event): unknown };
declare class EventTarget {
  addEventListener(
    type: string,
    listener: EventListener,
    options?: { once?: boolean; signal?: AbortSignal },
  ): void;
  removeEventListener(type: string, listener: EventListener): void;
  dispatchEvent(event: Event): boolean;
}
declare class AbortSignal extends EventTarget {
  static abort(reason?: unknown): AbortSignal;
  /** Uses one of the tool's 64 timers. */
  static timeout(ms: number): AbortSignal;
  static any(signals: Iterable<AbortSignal>): AbortSignal;
  readonly aborted: boolean;
  readonly reason: any;
  onabort: ((event: Event) => unknown) | null;
  throwIfAborted(): void;
}
declare class AbortController {
  readonly signal: AbortSignal;
  abort(reason?: unknown): void;
}

type ReadResult<T> = { done: false; value: T } | { done: true; value: undefined };
interface StreamController<T> {
  readonly desiredSize: number;
  enqueue(chunk: T): void;
  close(): void;
  error(reason?: unknown): void;
}
interface StreamSource<T> {
  start?(controller: StreamController<T>): unknown;
  pull?(controller: StreamController<T>): unknown;
  cancel?(reason: unknown): unknown;
}
declare class ReadableStream<T = any> {
  constructor(source?: StreamSource<T>, strategy?: { highWaterMark?: number });
  readonly locked: boolean;
  getReader(): {
    read(): Promise<ReadResult<T>>;
    cancel(reason?: unknown): Promise<void>;
    releaseLock(): void;
  };
  cancel(reason?: unknown): Promise<void>;
  tee(): [ReadableStream<T>, ReadableStream<T>];
  [Symbol.asyncIterator](): AsyncIterator<T>;
}

interface Headers extends Pairs {}
declare class Headers {
  constructor(init?: PairsInit);
  getSetCookie(): string[];
}
interface FormData extends Pairs {}
declare class FormData {
  getAll(name: string): string[];
}
type BodyInit =
  | (string | ArrayBuffer | ArrayBufferView | null)
  | (URLSearchParams | FormData | ReadableStream);
interface HttpMessage {
  readonly url: string;
  readonly headers: Headers;
  readonly body: ReadableStream<Uint8Array> | null;
  readonly bodyUsed: boolean;
  bytes(): Promise<Uint8Array>;
  arrayBuffer(): Promise<ArrayBuffer>;
  text(): Promise<string>;
  json(): Promise<any>;
}
interface RequestInit {
  method?: string;
  headers?: PairsInit;
  body?: BodyInit;
  redirect?: "follow" | "manual" | "error";
  signal?: AbortSignal;
}
interface Request extends HttpMessage {}
declare class Request {
  constructor(input: string | URL | Request, init?: RequestInit);
  readonly method: string;
  readonly signal: AbortSignal;
  clone(): Request;
}
interface ResponseInit {
  status?: number;
  statusText?: string;
  headers?: PairsInit;
}
interface Response extends HttpMessage {}
declare class Response {
  constructor(body?: BodyInit, init?: ResponseInit);
  readonly status: number;
  readonly statusText: string;
  readonly ok: boolean;
  readonly redirected: boolean;
  clone(): Response;
}
/** Needs `net.connect` for the host and port, also for those of redirects. */
declare function fetch(input: string | URL | Request, init?: RequestInit): Promise<Response>;
