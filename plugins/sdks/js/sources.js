// The shards that the tool follows: those that its features need, unless it names others.
import * as permissions from "apex:tool/permissions@1.6.0";
import * as session from "apex:tool/session@1.6.0";

import { hasStarted, whenStarted } from "./requests.js";

/** @import * as apex from "apex" */

export const BUFFERS = "buffer:*";

/** @type {Set<string>} */
const needed = new Set();
/** @type {string[] | undefined} */
let chosen;

/** @type {apex.Apex["follow"]} */
export function follow(...patterns) {
  chosen = patterns;
  if (hasStarted()) session.follow(patterns);
}

export function followed() {
  return chosen ?? [...needed];
}

/**
 * @param {string} source
 * @param {string} feature
 */
export function needSource(source, feature) {
  if (needed.has(source)) return;
  whenStarted(() => {
    if (chosen || permissions.isGranted("shard.follow", source)) return;
    const want = `{ cap = "shard.follow", scope = "${source}" }`;
    const advice = source === BUFFERS ? ", or name fewer buffers with apex.follow" : "";
    throw new Error(`${feature} needs ${want} in \`want\`; add it${advice}`);
  });
  needed.add(source);
  if (hasStarted()) session.follow(followed());
}
