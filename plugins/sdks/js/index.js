// The module "apex". `apex.d.ts` documents its default export. The other exports are those of the
// component, which a compiled tool passes on with `export * from "apex"`.
import * as config from "apex:tool/config@1.6.0";
import * as desk from "apex:tool/desk@1.6.0";
import * as diagnostics from "apex:tool/diagnostics@1.6.0";
import * as machine from "apex:tool/machine@1.6.0";
import * as permissions from "apex:tool/permissions@1.6.0";
import * as proposals from "apex:tool/proposals@1.6.0";
import * as session from "apex:tool/session@1.6.0";
import * as status from "apex:tool/status@1.6.0";

import { noteReplaced } from "./basis.js";
import { Window, bufferOf } from "./buffers.js";
import { checkCommand, command, onLook } from "./commands.js";
import { changedLines, comparison } from "./comparisons.js";
import { consoleOf, question } from "./consoles.js";
import { Level, decline, fail } from "./errors.js";
import { beforeSave, on } from "./events.js";
import { files } from "./files.js";
import { history } from "./history.js";
import { explainMissing } from "./names.js";
import { onHover } from "./hovers.js";
import { onComplete } from "./overlays.js";
import { bind, onGutterClick, panel } from "./panels.js";
import { client, isInstalled, run, spawn, terminal } from "./programs.js";
import { decided, finished, propose, whenStarted } from "./requests.js";
import { ask, fetch, onHighlight, provide, secrets, storageOf } from "./services.js";
import { follow } from "./sources.js";
import { decode, encode } from "./text.js";
import { visibleText } from "./visible.js";

export { children } from "./channels.js";
export { commands, plumber } from "./commands.js";
export { follower, lifecycle, saveHook, transfer } from "./events.js";
export { alarms } from "./globals.js";
export * from "./listeners.js";
export { overlayEvents } from "./overlays.js";
export { outcomes, responses } from "./requests.js";
export { highlighter, httpResponses, serviceProvider } from "./services.js";

/** @type {import("apex").Apex} */
const apex = {
  ...{ command, fail, decline, bind, panel, onGutterClick, onLook },
  ...{ onComplete, onHover, onHighlight },
  ...{ on, follow, beforeSave, files, run, spawn, isInstalled, client, fetch, provide, ask },
  ...{ encode, decode, propose, finished, comparison, changedLines, history },
  ...{ console: consoleOf, question },
  visibleText,
  ...{ terminal, secrets },
  storage: storageOf(null),
  projectStorage: storageOf,
  buffers: () => session.buffers().map(({ id }) => bufferOf(id)),
  windows: () => session.windows().map(({ id }) => new Window(id)),
  focused: () => (session.focus() ? new Window(session.focus()) : undefined),
  async open(address, options) {
    const flags = { existing: options?.existing === true, keepFocus: options?.focus === false };
    await decided(proposals.jump(address, flags));
  },
  async output(name, text, column = 0) {
    const board = { name, text, column: BigInt(column) };
    const [{ window, buffer, version }] = await propose({ tag: "board", val: board });
    noteReplaced(buffer, Number(version));
    return new Window(window);
  },
  notify(text, level = "info") {
    const notice = desk.notify(Level[level], text);
    return () => desk.clear(notice);
  },
  status(directory, text, onClick = "") {
    checkCommand("apex.status", onClick);
    whenStarted(() => status.setSegment(directory, text, onClick));
  },
  setting: (key) => desk.setting(key) ?? undefined,
  config: () => config.read().text,
  parsedConfig: () => JSON.parse(config.readJson()),
  env: (name) => machine.variable(name) ?? undefined,
  async diagnostics(buffer) {
    const { output } = await finished(diagnostics.read(buffer?.id ?? null));
    const items = JSON.parse(output);
    for (const item of items) item.buffer = bufferOf(BigInt(item.buffer));
    return items;
  },
  isGranted: (capability, subject = "") => permissions.isGranted(capability, subject),
};

export default explainMissing("apex", apex);
