// The earlier versions of files.
import * as host from "apex:tool/history@1.6.0";

import { explainMissing } from "./names.js";
import { finished } from "./requests.js";
import { encode } from "./text.js";

/** @param {bigint} request */
const json = async (request) => JSON.parse((await finished(request)).output);

/** @type {import("apex").History} */
const functions = {
  async store(path, reason, contents) {
    if (contents === undefined) await finished(host.store(path, reason));
    else await finished(host.storeContents(path, reason, encode(contents)));
  },
  async mark(directory, name) {
    await finished(host.mark(directory, name));
  },
  versions: async (path) => json(host.versions(path)),
  read: async (path, id) => (await finished(host.read(path, BigInt(id)))).output,
  snapshot: async (directory, name) => json(host.snapshot(directory, name)),
  snapshots: async (directory) => json(host.snapshots(directory)),
  changes: async (during) => json(host.changes(during)),
  changedTexts: async (during, path) => json(host.changedTexts(during, path)),
  async revert(during, path, { force = false } = {}) {
    await finished(host.revert(during, path, force));
  },
};

export const history = explainMissing("apex.history", functions);
