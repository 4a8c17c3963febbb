// The earlier versions of files.
import * as host from "apex:tool/history@1.3.0";

import { explainMissing } from "./names.js";
import { finished } from "./requests.js";
import { encode } from "./text.js";

/** @type {import("apex").History} */
const functions = {
  async store(path, reason, contents) {
    if (contents === undefined) await finished(host.store(path, reason));
    else await finished(host.storeContents(path, reason, encode(contents)));
  },
  async mark(directory, name) {
    await finished(host.mark(directory, name));
  },
  versions: async (path) => JSON.parse((await finished(host.versions(path))).output),
  read: async (path, id) => (await finished(host.read(path, BigInt(id)))).output,
};

export const history = explainMissing("apex.history", functions);
