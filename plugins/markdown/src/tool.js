/**
 * The tool itself: the command `Outline`, and the windows that it opens.
 *
 * Which outlines there are is seen, not remembered: the text `NAME` has one as long as there is a
 * window `NAME+Outline`. So they go on after a restart of the tool, and end when they are closed.
 */
import { done, log } from 'apex:tool/desk@1.6.0';
import { propose } from 'apex:tool/proposals@1.6.0';
import { buffers, read, windows } from 'apex:tool/session@1.6.0';
import { set as setTimer } from 'apex:tool/timers@1.6.0';

import { Outline, list } from './outline.js';

const MARKDOWN = /\.(?:md|markdown)$/;
const SUFFIX = '+Outline';
/** Events after which a text is another one. */
const CHANGES = ['reset', 'edited'];
/** How long changes are gathered before they are looked at, in milliseconds. */
const DELAY_MS = 200n;
/** How much is parsed in one call: half a second's work. */
const EFFORT = 128 << 10;
/** As many code points as are never more than 1 MiB of UTF-8, the most that one read gives. */
const PART_LENGTH = 1n << 18n;
/** The code of an error that fits no other. */
const FAILED = 11;
/** A level of the log. */
const WARNING = 3;

/** What is known of the texts that have an outline, by their ids. */
const known = new Map();
/** The executed commands whose windows are still to come, by their proposals. */
const calls = new Map();
let isTimerSet = false;

export const lifecycle = {
  start() {
    return { follow: ['buffer:*.md', 'buffer:*.markdown', `buffer:*${SUFFIX}`], history: false };
  },
  stop() {},
};

export const commands = {
  listCommands() {
    return [{ name: 'Outline', summary: 'shows a live outline of a Markdown file' }];
  },

  run(_name, { call, window }) {
    const body = windows().find(({ id }) => id === window)?.body;
    const text = buffers().find(({ id, name }) => id === body && MARKDOWN.test(name));
    if (!text) {
      const message = 'Outline only works in Markdown files (*.md or *.markdown)';
      throw { code: FAILED, message, retry: false };
    }
    const board = { name: text.name + SUFFIX, text: outline(text), column: 0n };
    calls.set(propose([{ tag: 'board', val: board }]), call);
    return false;
  },
};

export const follower = {
  apply(batch) {
    if (batch.some(({ event }) => CHANGES.includes(event.tag))) refreshSoon();
  },
};

export const alarms = {
  fired() {
    isTimerSet = false;
    refresh();
  },
};

export const outcomes = {
  decided(proposal, outcome) {
    const call = calls.get(proposal);
    if (call !== undefined) {
      calls.delete(proposal);
      done(call, outcome.tag === 'ok' ? { tag: 'ok' } : outcome);
    } else if (outcome.tag === 'err' && outcome.val.retry) {
      known.clear();
      refreshSoon();
    }
  },
};

/** Sees to a refresh. A timer that runs is left alone: set anew by each key, it would never end. */
function refreshSoon() {
  if (!isTimerSet) setTimer(DELAY_MS, 0n);
  isTimerSet = true;
}

/** Writes the outlines of the texts that have changed. */
function refresh() {
  const open = new Map(buffers().map((buffer) => [buffer.name, buffer]));
  for (const text of open.values()) {
    const board = open.get(text.name + SUFFIX);
    if (!board) known.delete(text.id);
    else if (known.get(text.id)?.version !== text.version) rewrite(board, text);
  }
}

/** Writes a text's outline into its window, which may be closed meanwhile and then stays so. */
function rewrite(board, text) {
  const before = known.get(text.id);
  const lines = outline(text);
  if (lines === before?.lines) return;
  const replacement = { buffer: board.id, base: board.version, text: lines };
  try {
    propose([{ tag: 'replace', val: replacement }]);
  } catch (error) {
    // What apex refuses has a payload. Anything else is a fault of this tool, and ends it.
    if (!error.payload) throw error;
    log(WARNING, `${board.name}: ${error.payload.message}`);
  }
}

/**
 * Returns the outline of a text as its window is to show it now. Of a long text this may be the
 * beginning, or the outline before the last changes; the rest follows by itself.
 */
function outline(text) {
  const { reader, lines, version } = known.get(text.id) ?? { reader: new Outline() };
  const { headings, isWhole } = reader.read(partsOf(text), EFFORT);
  const isShown = isWhole || version === undefined;
  const file = text.name.slice(text.name.lastIndexOf('/') + 1);
  const entry = {
    reader,
    lines: isShown ? list(file, headings) : lines,
    version: isWhole ? text.version : version,
  };
  known.set(text.id, entry);
  if (!isWhole) refreshSoon();
  return entry.lines;
}

/** Reads a text part by part. */
function* partsOf({ id, length }) {
  for (let q0 = 0n; q0 < length; q0 += PART_LENGTH) {
    const q1 = q0 + PART_LENGTH;
    yield read(id, { q0, q1: q1 < length ? q1 : length });
  }
}
