// The stored spools of all pages. Each has a path of the form DIRECTORY/NAME.

import type { Bytes } from "./messages";

/** Pages of 0.3.0 add a hyphen and their session's label to this name. */
export const DIRECTORY = "spool";

export async function listSpools(): Promise<string[]> {
  const paths = [];
  for await (const entry of (await navigator.storage.getDirectory()).values()) {
    if (entry instanceof FileSystemDirectoryHandle && entry.name.startsWith(DIRECTORY)) {
      for await (const name of entry.keys()) paths.push(`${entry.name}/${name}`);
    }
  }
  return paths;
}

/** Returns the name of a spool's file, which is also that of its lock. */
export function nameOf(path: string): string {
  return path.slice(path.indexOf("/") + 1);
}

/** Returns null if another page has removed the spool. */
export async function readSpool(path: string): Promise<Bytes | null> {
  try {
    const handle = await (await directoryOf(path)).getFileHandle(nameOf(path));
    return new Uint8Array(await (await handle.getFile()).arrayBuffer());
  } catch (error) {
    return ignoreMissing(error);
  }
}

export async function removeSpool(path: string): Promise<void> {
  await (await directoryOf(path)).removeEntry(nameOf(path)).catch(ignoreMissing);
}

async function directoryOf(path: string): Promise<FileSystemDirectoryHandle> {
  const root = await navigator.storage.getDirectory();
  return root.getDirectoryHandle(path.slice(0, path.indexOf("/")));
}

function ignoreMissing(error: unknown): null {
  if (error instanceof DOMException && error.name === "NotFoundError") return null;
  throw error;
}
