// What a tab remembers from one page to the next, and how a page starts.

import { KEY_NOTE } from "./keyboard";
import type { Link } from "./login";
import type { SpoolNames, Start } from "./messages";

const SESSION = "apex-session";
const SPOOL = "apex-spool";
/** A module can address 4 GiB, and loading a session takes several times its size. */
const SNAPSHOT_LEN_MAX = 512 * 2 ** 20;
const SNAPSHOT_LEN_PER_GIB = 128 * 2 ** 20;

export function startOf({ greeting }: Link): Start {
  const chosen = sessionStorage.getItem(SESSION) ?? greeting.session;
  const { deviceMemory = Infinity } = navigator as { deviceMemory?: number };
  const [high = 0, low = 0] = crypto.getRandomValues(new Uint32Array(2));
  return {
    session: chosen,
    name: greeting.name,
    directory: chosen === greeting.session ? greeting.directory : null,
    keys: greeting.keys ?? "",
    keysPath: greeting.keysPath ?? null,
    keyNote: KEY_NOTE,
    snippets: greeting.snippets ?? [],
    complaint: greeting.warning ?? null,
    seed: (high >>> 12) * 2 ** 32 + low,
    snapshotLenMax: Math.floor(Math.min(SNAPSHOT_LEN_MAX, deviceMemory * SNAPSHOT_LEN_PER_GIB)),
  };
}

/** Chooses this page's spool. Its name is stored only at the end, so a duplicated tab lacks it. */
export function spoolNames({ greeting }: Link): SpoolNames {
  const [own, previous] = [crypto.randomUUID(), sessionStorage.getItem(SPOOL)];
  sessionStorage.removeItem(SPOOL);
  addEventListener("pagehide", () => {
    sessionStorage.setItem(SPOOL, own);
  });
  return { own, previous, recovers: !greeting.readOnly };
}

/** Makes this tab attach to another session, also after a reload. */
export function chooseSession(label: string): void {
  sessionStorage.setItem(SESSION, label);
}
