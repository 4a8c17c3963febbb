// Runs programs: to their end as a promise, as a conversation, or in a terminal.
import * as process from "apex:tool/process@1.6.0";
import * as programs from "apex:tool/programs@1.6.0";
import * as prompts from "apex:tool/prompts@1.6.0";
import * as terminals from "apex:tool/terminal@1.6.0";

import { Channel } from "./channels.js";
import { decided } from "./requests.js";
import { encode } from "./text.js";

/** @import * as apex from "apex" */

/** @type {apex.Apex["spawn"]} */
export function spawn(argv, options = {}) {
  const { directory = "/", env = {}, authenticate, contain, onStderr = () => {} } = options;
  const id = process.start(argv, directory, Object.entries(env));
  try {
    if (authenticate) prompts.authenticate(id, authenticate.id);
    if (contain) programs.contain(id);
  } catch (error) {
    process.kill(id);
    throw error;
  }
  return new Channel(id, { onBytes: options.onBytes, onStdout: options.onStdout, onStderr });
}

/** @type {apex.Apex["terminal"]} */
export async function terminal(argv, { directory = "/", env = {}, focus } = {}) {
  const id = terminals.open(argv, directory, Object.entries(env), focus?.id ?? null);
  const channel = new Channel(id, {});
  await channel.opened();
  const { term, pid } = /** @type {terminals.OpenedTerminal} */ (terminals.started(id));
  return {
    id: term,
    pid: pid || undefined,
    exited: channel.exited,
    kill: () => channel.kill(),
    connect: (port, options) => channel.connect(port, options),
    read: (lines = 1000) => terminals.read(term, lines),
    close: async () => void (await decided(terminals.close(term))),
  };
}

/** @type {apex.Apex["run"]} */
export async function run(argv, { input = "", ...options } = {}) {
  const output = { stdout: "", stderr: "" };
  // Encoded first, so that invalid input leaves no program waiting.
  const bytes = encode(input);
  const child = spawn(argv, {
    ...options,
    onStdout: (text) => (output.stdout += text),
    onStderr: (text) => (output.stderr += text),
  });
  child.write(bytes);
  child.end();
  return { ...(await child.exited), ...output };
}

/** @type {apex.Apex["client"]} */
export function client() {
  const { program, environment } = programs.apexCommand();
  return { program, env: Object.fromEntries(environment) };
}

/** @type {apex.Apex["isInstalled"]} */
export function isInstalled(argv, directory = "/") {
  return programs.isInstalled(argv, directory);
}
