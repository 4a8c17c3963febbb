/**
 * The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.
 *
 * This file talks with apex. The counting is in words.js, which knows nothing of it.
 */
import { log } from 'apex:tool/desk@1.0.0';
import { propose } from 'apex:tool/proposals@1.0.0';
import { buffer, read, selectionOf, windows } from 'apex:tool/session@1.0.0';

import './console.js';
import { mostFrequent } from './words.js';

/** As many code points as are never more than 1 MiB of UTF-8, the most that one read gives. */
const PIECE = 1n << 18n;
/** A level of the log. */
const WARNING = 3;

export const lifecycle = {
  /** Follows nothing: the command reads what it needs when it is executed. */
  start() {
    return { follow: [], history: false };
  },
  stop() {},
};

export const commands = {
  listCommands() {
    return [{ name: '{{Word}}', summary: 'lists the most frequent words in a buffer' }];
  },

  run(_name, { window }) {
    const text = mostFrequent(selectedText(window));
    propose([{ tag: 'board', val: { name: '+{{name}}', text, column: 0n } }]);
    return true;
  },
};

export const outcomes = {
  /** Hears what became of a proposal. */
  decided(_proposal, outcome) {
    if (outcome.tag === 'err') log(WARNING, outcome.val.message);
  },
};

/** Returns what is selected in a window, or its whole text if nothing is. */
function selectedText(window) {
  const { id, length } = buffer(windows().find((info) => info.id === window)?.body ?? 0n);
  let { q0, q1 } = selectionOf(window, 0).at;
  if (q0 === q1) [q0, q1] = [0n, length];
  let text = '';
  for (; q0 < q1; q0 += PIECE) {
    const end = q0 + PIECE;
    text += read(id, { q0, q1: end < q1 ? end : q1 });
  }
  return text;
}
