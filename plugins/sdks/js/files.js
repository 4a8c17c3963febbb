// The files and directories of a project.
import * as directories from "apex:tool/directories@1.6.0";
import * as host from "apex:tool/files@1.6.0";

import { bufferOf } from "./buffers.js";
import { report } from "./errors.js";
import { cancel, finished } from "./requests.js";

/** @import * as apex from "apex" */

/** The kinds of file and of change, in the order of their numbers. */
const KINDS = /** @type {const} */ ([undefined, "file", "directory", "other"]);
const CHANGES = /** @type {const} */ (["created", "changed", "deleted"]);

/**
 * Returns all the items of a list or search.
 * @param {bigint} request
 */
async function collect(request) {
  /** @type {any[][]} */
  const batches = [];
  await finished(request, (batch) => batches.push(batch));
  return batches.flat();
}

/** @param {bigint} request */
async function done(request) {
  await finished(request);
}

/** @type {apex.Files} */
export const files = {
  root: (path) => host.root(path),
  kind: (path) => KINDS[host.kind(path)],
  read: (path) => host.read(path),
  readDirectory(path) {
    const { entries } = directories.readDirectory(path);
    return entries.map(({ name, kind, isLink }) => ({ name, kind: KINDS[kind], isLink }));
  },
  list: async (directory) => collect(host.listFiles(directory)),
  async search(directory, pattern, { regex = false, limit = 10_000 } = {}) {
    const lines = await collect(host.search(directory, { pattern, regex, caseMode: 0, limit }));
    return lines.map(({ path, line, at, text }) => {
      return { path, line: Number(line) + 1, column: Number(at.q0) + 1, text };
    });
  },
  watch(directory, handler) {
    const request = host.watch(directory);
    finished(request, (changes) => {
      const named = changes.map(({ path, kind }) => ({ path, change: CHANGES[kind - 1] }));
      return named.length > 0 && handler(named);
    }).catch(report);
    return () => cancel(request);
  },
  async withBuffer(path, action) {
    const { buffer } = await finished(host.load(path));
    try {
      return await action(bufferOf(buffer));
    } finally {
      host.unload(buffer);
    }
  },
  checkWritable: (directory) => directories.checkWritable(directory),
  create: async (path, text = "") => done(host.create(path, text)),
  createDirectory: async (path) => done(directories.createDirectory(path)),
  rename: async (from, to) => done(host.rename(from, to)),
  trash: async (path) => done(directories.trash(path)),
};
