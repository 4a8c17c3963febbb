// Logs in to the gateway, and opens the WebSocket that carries the daemon's protocol.
//
// A link's token is exchanged for a cookie, which scripts cannot read, and a key, which stays in
// this origin's storage. The gateway requires both. A browser can hold one login for editing and
// one for viewing, so trying a viewer's link does not log the user out.

/** The gateway passes on only whole messages, so a long one would be silence on a slow link. */
const MESSAGE_LEN_MAX = 8 << 10;
/** The time to wait for the gateway's answer. */
const CONNECT_MS = 15_000;
const CLOSE_UNAUTHORIZED = 4401;
const HTTP_UNAUTHORIZED = 401;

/** The name under which each role's key is in localStorage. */
const EDITOR_KEY = "apex.key";
const VIEWER_KEY = "apex.key.read-only";
/** The name under which sessionStorage says which of the two this tab uses. */
const TAB_ROLE = "apex.role";

/** The gateway's first message. Viewers do not get the optional fields. */
export interface Greeting {
  session: string;
  directory: string;
  /** Whether the session is reached through ssh. */
  remote: boolean;
  name: string;
  readOnly: boolean;
  version: string;
  keys?: string;
  keysPath?: string | null;
  snippets?: [name: string, text: string][];
  /** The reason why one of the configuration files could not be read. */
  warning?: string | null;
}

export interface Handlers {
  onBytes(bytes: Uint8Array<ArrayBuffer>): void;
  /** Called once, unless `Link.close` closed the link. */
  onClose(reason: string): void;
}

/** An open connection to the daemon. */
export interface Link {
  greeting: Greeting;
  /** Whether the gateway serves another version of the page than the one that is running. */
  isStale: boolean;
  send(bytes: Uint8Array<ArrayBuffer>): void;
  close(): void;
}

/** A failure to connect. The message is for the user. */
export class LoginError extends Error {
  /** Whether trying again is useless until `nextLogin` resolves. */
  readonly isFinal: boolean;

  constructor(message: string, isFinal: boolean) {
    super(message);
    this.isFinal = isFinal;
  }
}

/** Stands in for browser storage where that is blocked or full. */
const unstored = new Map<string, string>();
let token = takeToken();
/** Why the gateway refused the last token, until a connection succeeds. */
let refusal: string | null = null;

/** Connects. With `mayStart`, the gateway starts the daemon if it is not running. */
export async function connect(handlers: Handlers, mayStart = true): Promise<Link> {
  const opened = await open(await requireKey(), handlers, mayStart ? "" : "?no-start");
  refusal = null;
  return opened;
}

/** Connects to `apex web transfer` instead of the daemon. */
export async function connectForTransfer(handlers: Handlers): Promise<Link> {
  return open(await requireKey(), handlers, "?transfer");
}

/** Logs in if there is a link, and returns this tab's key. */
export async function requireKey(): Promise<string> {
  await logIn();
  const role = load("sessionStorage", TAB_ROLE);
  const key =
    role === null
      ? (load("localStorage", EDITOR_KEY) ?? load("localStorage", VIEWER_KEY))
      : load("localStorage", role);
  if (key === null) {
    throw new LoginError(
      refusal ?? "You are not logged in. Run `apex web start` for a link.",
      true,
    );
  }
  // A used link still leads to the session in a browser that is logged in.
  return key;
}

/** A link for a viewer, which can be used once. */
export interface SharedLink {
  id: string;
  link: string;
  seconds: number;
}

export async function createViewersLink(): Promise<SharedLink> {
  const response = await post("/share", { key: await requireKey() });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as SharedLink;
}

/** Ends this tab's login at the gateway, and so in the browser's other tabs too. */
export async function logOut(): Promise<void> {
  const response = await post("/logout", { key: await requireKey() });
  const hasEnded = response.ok || response.status === HTTP_UNAUTHORIZED;
  if (!hasEnded) throw new Error(await response.text());
}

/** Resolves when another tab logs in, or a link is pasted into this one. */
export function nextLogin(): Promise<void> {
  return new Promise((resolve) => {
    const listening = new AbortController();
    const check = (event?: Event): void => {
      token ??= takeToken();
      const name = event instanceof StorageEvent ? event.key : null;
      if (token !== null || name === EDITOR_KEY || name === VIEWER_KEY) {
        listening.abort();
        resolve();
      }
    };
    addEventListener("storage", check, { signal: listening.signal });
    addEventListener("hashchange", check, { signal: listening.signal });
    check();
  });
}

/** Removes the token from the address bar and the tab's history, and returns it. */
function takeToken(): string | null {
  const found = new URLSearchParams(location.hash.slice(1)).get("token");
  if (found !== null) history.replaceState(null, "", location.pathname + location.search);
  return found;
}

/** Exchanges the link's token, if there is one. */
async function logIn(): Promise<void> {
  token = takeToken() ?? token;
  if (token === null) return;
  const response = await post("/login", { token });
  token = null;
  refusal = response.ok ? null : await response.text();
  if (!response.ok) return;
  const { key, readOnly } = (await response.json()) as { key: string; readOnly: boolean };
  const role = readOnly ? VIEWER_KEY : EDITOR_KEY;
  store("localStorage", role, key);
  store("sessionStorage", TAB_ROLE, role);
}

function post(path: string, proof: { token: string } | { key: string }): Promise<Response> {
  const request = {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(proof),
    signal: AbortSignal.timeout(CONNECT_MS),
  };
  return fetch(path, request).catch(() => {
    throw new LoginError("cannot reach the gateway", false);
  });
}

function open(key: string, handlers: Handlers, query: string): Promise<Link> {
  const socket = new WebSocket(`${location.origin.replace(/^http/, "ws")}/ws${query}`);
  socket.binaryType = "arraybuffer";
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new LoginError("the gateway does not answer", false));
      socket.close();
    }, CONNECT_MS);
    socket.onopen = () => socket.send(key);
    socket.onclose = ({ code, reason }) => {
      clearTimeout(timer);
      const ended = "Your login has ended. Run `apex web start` for a new link.";
      reject(
        code === CLOSE_UNAUTHORIZED
          ? new LoginError(refusal ?? ended, isCurrent(key))
          : new LoginError(reason || "cannot reach the gateway", false),
      );
    };
    socket.onmessage = ({ data }: MessageEvent<string>) => {
      clearTimeout(timer);
      resolve(link(socket, JSON.parse(data) as Greeting, handlers));
    };
  });
}

function link(socket: WebSocket, greeting: Greeting, handlers: Handlers): Link {
  socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) =>
    handlers.onBytes(new Uint8Array(data));
  socket.onclose = ({ reason }) => handlers.onClose(reason || "the connection was lost");
  const own = document.querySelector<HTMLMetaElement>('meta[name="apex-version"]')?.content;
  return {
    greeting,
    isStale: own !== greeting.version,
    send(bytes) {
      for (let start = 0; start < bytes.length; start += MESSAGE_LEN_MAX) {
        socket.send(bytes.subarray(start, start + MESSAGE_LEN_MAX));
      }
    },
    close() {
      socket.onmessage = socket.onclose = null;
      socket.close();
    },
  };
}

/** Returns false if another tab has replaced the key since it was read. */
function isCurrent(key: string): boolean {
  return [EDITOR_KEY, VIEWER_KEY].some((name) => load("localStorage", name) === key);
}

type Area = "localStorage" | "sessionStorage";

function load(area: Area, name: string): string | null {
  try {
    return unstored.get(name) ?? window[area].getItem(name);
  } catch {
    return null;
  }
}

function store(area: Area, name: string, value: string): void {
  try {
    window[area].setItem(name, value);
    unstored.delete(name);
  } catch {
    unstored.set(name, value);
  }
}
