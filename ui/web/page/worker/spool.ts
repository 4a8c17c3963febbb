// Keeps the model's spool in the origin's private file system.
//
// Writes there are synchronous, so an edit has left the browser before the next key is read. Each
// page has its own file and holds a lock of the same name. A file without a lock is an orphan.

import type { Bytes, SpoolNames } from "../messages";

/** How long a reloaded page waits for its predecessor to be gone. */
const HANDOVER_MS = 3000;

export class Spool {
  private len = 0;
  private orphans: string[] = [];

  private constructor(
    private readonly directory: FileSystemDirectoryHandle,
    private readonly file: FileSystemSyncAccessHandle,
  ) {}

  static async open(session: string, name: string): Promise<Spool> {
    const create = { create: true };
    const root = await navigator.storage.getDirectory();
    const directory = await root.getDirectoryHandle(`spool-${encodeURIComponent(session)}`, create);
    await hold(name, {});
    const file = await directory.getFileHandle(name, create);
    return new Spool(directory, await file.createSyncAccessHandle());
  }

  /** Returns the contents of the orphans, which no other page can then take. */
  async adoptOrphans({ previous }: SpoolNames): Promise<Bytes[]> {
    const contents = [];
    for await (const [name, entry] of this.directory.entries()) {
      const patience =
        name === previous ? { signal: AbortSignal.timeout(HANDOVER_MS) } : { ifAvailable: true };
      if (entry instanceof FileSystemFileHandle && (await hold(name, patience))) {
        contents.push(new Uint8Array(await (await entry.getFile()).arrayBuffer()));
        this.orphans.push(name);
      }
    }
    return contents;
  }

  async removeOrphans(): Promise<void> {
    await Promise.all(this.orphans.splice(0).map((name) => this.directory.removeEntry(name)));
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
