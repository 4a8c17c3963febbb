// The module "node:fs": its functions that read by path, each also with a callback and a promise.
import { engine } from "../sdk/text.js";
import { output } from "./node.js";

/** The most symbolic links in one path, as on Linux. */
const LINK_COUNT_MAX = 40;
/** @type {Record<string, string>} */
const REASONS = {
  EACCES: "permission denied",
  EINVAL: "invalid argument",
  EIO: "i/o error",
  EISDIR: "illegal operation on a directory",
  ELOOP: "too many symbolic links encountered",
  ENOENT: "no such file or directory",
  ENOMEM: "not enough memory",
  ENOTDIR: "not a directory",
  EROFS: "node:fs can only read in a one-file tool; use apex.files",
};
/** @type {Record<string, number>} WASI has no permission bits, so these are the usual ones. */
const MODES = { file: 0o100644, directory: 0o40755, link: 0o120777, other: 0 };
const CHANGES = "appendFile chmod copyFile mkdir rename rm rmdir symlink unlink writeFile";

/** @typedef {string | URL} Path */
/** @typedef {string | Record<string, any> | null} Options */

export const constants = { F_OK: 0, X_OK: 1, W_OK: 2, R_OK: 4 };

/** @type {(code: string, syscall: string, path: string) => Error} */
function failure(code, syscall, path) {
  const error = new Error(`${code}: ${REASONS[code]}, ${syscall} '${path}'`);
  return Object.assign(error, { code, syscall, path });
}

/** @type {(path: Path) => string} */
const textOf = (path) =>
  typeof path === "object" && "pathname" in path ? decodeURIComponent(path.pathname) : String(path);

/**
 * Calls a function of the engine, whose errors have only a code.
 * @template T
 * @param {string} syscall
 * @param {Path} path
 * @param {(path: string) => T} read
 */
function attempt(syscall, path, read) {
  try {
    return read(textOf(path));
  } catch (error) {
    const code = error instanceof Error ? error.message : "";
    throw code in REASONS ? failure(code, syscall, textOf(path)) : error;
  }
}

class Entry {
  #kind;

  /** @param {string} kind */
  constructor(kind) {
    this.#kind = kind;
  }

  isFile() {
    return this.#kind === "file";
  }

  isDirectory() {
    return this.#kind === "directory";
  }

  isSymbolicLink() {
    return this.#kind === "link";
  }

  static {
    for (const name of ["isBlockDevice", "isCharacterDevice", "isFIFO", "isSocket"]) {
      Reflect.set(this.prototype, name, () => false);
    }
  }
}

export class Dirent extends Entry {
  /**
   * @param {string} name
   * @param {string} kind
   * @param {string} parentPath
   */
  constructor(name, kind, parentPath) {
    super(kind);
    this.name = name;
    this.parentPath = parentPath;
  }
}

export class Stats extends Entry {
  /** @param {[kind: string, size: number, modifiedMs: number]} description */
  constructor([kind, size, modifiedMs]) {
    super(kind);
    this.mode = MODES[kind];
    this.size = size;
    this.mtimeMs = this.ctimeMs = modifiedMs;
    this.mtime = this.ctime = new Date(modifiedMs);
  }
}

/** @type {(path: Path, options?: Options) => string | Uint8Array} */
export function readFileSync(path, options) {
  const encoding = typeof options === "string" ? options : options?.encoding;
  return output(attempt("open", path, engine.readFile), encoding);
}

/** @type {(path: Path, options?: Options) => Array<string | Dirent>} */
export function readdirSync(path, options) {
  const { withFileTypes, recursive } = Object(options);
  /** @type {Array<string | Dirent>} */
  const found = [];
  // This also visits the directories that it adds.
  const directories = [{ parent: textOf(path), prefix: "" }];
  for (const { parent, prefix } of directories) {
    const entries = attempt("scandir", parent, engine.readDirectory);
    for (const [name, kind] of entries.sort(([a], [b]) => (a < b ? -1 : 1))) {
      found.push(withFileTypes ? new Dirent(name, kind, parent) : prefix + name);
      if (recursive && kind === "directory") {
        const child = parent.replace(/\/*$/, "/") + name;
        directories.push({ parent: child, prefix: `${prefix}${name}/` });
      }
    }
  }
  return found;
}

/** @type {(syscall: "stat" | "lstat", path: Path, options?: Options) => Stats | undefined} */
function describe(syscall, path, options) {
  try {
    return new Stats(attempt(syscall, path, engine[syscall]));
  } catch (error) {
    const isMissing = ["ENOENT", "ENOTDIR"].includes(Object(error).code);
    if (isMissing && Object(options).throwIfNoEntry === false) return undefined;
    throw error;
  }
}

/** @type {(path: Path, options?: Options) => Stats | undefined} */
export const statSync = (path, options) => describe("stat", path, options);

/** @type {(path: Path, options?: Options) => Stats | undefined} */
export const lstatSync = (path, options) => describe("lstat", path, options);

/** @type {(path: Path) => string} */
export const readlinkSync = (path) => attempt("readlink", path, engine.readLink);

/** @type {(path: Path, mode?: number) => void} */
export function accessSync(path, mode = constants.F_OK) {
  attempt("access", path, engine.stat);
  if (mode & constants.W_OK) throw failure("EROFS", "access", textOf(path));
}

/** @param {Path} path */
export function existsSync(path) {
  try {
    accessSync(path);
    return true;
  } catch {
    return false;
  }
}

/** Returns nothing for another kind of file, or for the unreadable directories above a project. */
function linkAt(/** @type {string} */ path) {
  try {
    return engine.readLink(path);
  } catch {
    return undefined;
  }
}

/** @param {Path} path */
export function realpathSync(path) {
  attempt("realpath", path, engine.stat);
  const rest = textOf(path).split("/");
  let real = "";
  let linkCount = 0;
  while (rest.length > 0) {
    const name = rest.shift();
    if (name === "..") real = real.replace(/\/[^/]*$/, "");
    if (!name || name === "." || name === "..") continue;

    const target = linkAt(`${real}/${name}`);
    if (target === undefined) {
      real += `/${name}`;
      continue;
    }
    if (++linkCount > LINK_COUNT_MAX) throw failure("ELOOP", "realpath", textOf(path));
    if (target.startsWith("/")) real = "";
    rest.unshift(...target.split("/"));
  }
  return real || "/";
}

/** @type {Record<string, (...values: any[]) => unknown>} */
const OPERATIONS = {
  access: accessSync,
  lstat: lstatSync,
  readFile: readFileSync,
  readdir: readdirSync,
  readlink: readlinkSync,
  realpath: realpathSync,
  stat: statSync,
};
// Packages wrap these as they load, even if they will only read.
for (const name of CHANGES.split(" ")) {
  OPERATIONS[name] = (path) => {
    throw failure("EROFS", name, textOf(path));
  };
}

/** @type {Record<string, any>} */
export const promises = { constants };
/** @type {Record<string, any>} */
const fs = { Dirent, Stats, constants, existsSync, promises };
for (const [name, operation] of Object.entries(OPERATIONS)) {
  fs[`${name}Sync`] = operation;
  promises[name] = async (/** @type {unknown[]} */ ...values) => operation(...values);
  fs[name] = (/** @type {any[]} */ ...values) => {
    const callback = values.pop();
    const result = Promise.try(operation, ...values);
    result.then((value) => callback(null, value), callback);
  };
}
fs.realpath.native = fs.realpath;
fs.realpathSync.native = fs.realpathSync;

export default fs;
