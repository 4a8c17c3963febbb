// Keeps the model's spool in the origin's private file system.
//
// Writes there are synchronous, so an edit has left the browser before the next key is read. Each
// page has its own file and holds a lock of the same name. A file without a lock is an orphan.

import type { Bytes, SpoolNames } from "../messages";
import { DIRECTORY, listSpools, nameOf, readSpool, removeSpool } from "../spool-files";

/** How long a reloaded page waits for its predecessor to be gone. */
const HANDOVER_MS = 3000;

export class Spool {
  private len = 0;
  private orphans: string[] = [];

  private constructor(private readonly file: FileSystemSyncAccessHandle) {}

  static async open(name: string): Promise<Spool> {
    const create = { create: true };
    const root = await navigator.storage.getDirectory();
    const directory = await root.getDirectoryHandle(DIRECTORY, create);
    await hold(name, {});
    const file = await directory.getFileHandle(name, create);
    return new Spool(await file.createSyncAccessHandle());
  }

  /** Locks orphans. Returns those that no other page has locked or removed since they were read. */
  async claimOrphans(paths: string[]): Promise<string[]> {
    for (const path of paths) {
      const isLocked = await hold(nameOf(path), { ifAvailable: true });
      if (isLocked && (await readSpool(path).catch(() => null))) this.orphans.push(path);
    }
    return this.orphans;
  }

  async removeOrphans(): Promise<void> {
    await Promise.all(this.orphans.splice(0).map(removeSpool));
  }

  /** Appends all of the bytes, or throws and appends none. */
  append(bytes: Bytes): void {
    try {
      if (this.file.write(bytes, { at: this.len }) !== bytes.length) {
        throw new DOMException("the write was cut short", "QuotaExceededError");
      }
      this.len += bytes.length;
    } catch (error) {
      this.file.truncate(this.len);
      throw error;
    }
  }

  clear(): void {
    this.file.truncate(0);
    this.len = 0;
  }
}

/** Returns the orphans by path. Locking them would hide them from pages of their own sessions. */
export async function readOrphans({ previous }: SpoolNames): Promise<Map<string, Bytes>> {
  if (previous !== null) {
    const patience = { signal: AbortSignal.timeout(HANDOVER_MS) };
    await navigator.locks.request(previous, patience, () => undefined).catch(() => undefined);
  }
  // A page takes its lock before it creates its file, so the files must be listed first.
  const paths = await listSpools();
  const { held = [] } = await navigator.locks.query();
  const orphans = new Map<string, Bytes>();
  for (const path of paths) {
    if (held.some(({ name }) => name === nameOf(path))) continue;
    const bytes = await readSpool(path);
    if (bytes?.length) orphans.set(path, bytes);
    // An empty file that cannot be removed yet is left to the next page.
    else await removeSpool(path).catch(() => undefined);
  }
  return orphans;
}

/** Takes a lock until this worker ends. Returns whether it got it. */
function hold(name: string, options: LockOptions): Promise<boolean> {
  return new Promise((resolve) => {
    const keep = (lock: Lock | null) => {
      resolve(lock !== null);
      return lock && new Promise(() => undefined);
    };
    navigator.locks.request(name, options, keep).catch(() => {
      resolve(false);
    });
  });
}
