/**
 * A tool that calls every function of the interface and prints what it gets and hears. The same
 * tool in another language prints the very same text.
 *
 * The command `Conform` begins. Once all is done, the window `+conform` has a line `NAME VALUE`
 * for each call, then a line `SHARD AUTHOR EVENT` for each entry, shard by shard; `show.js` says
 * how values are written.
 */
import desk from 'apex:tool/desk@1.6.0';
import positions from 'apex:tool/positions@1.6.0';
import process from 'apex:tool/process@1.6.0';
import proposals from 'apex:tool/proposals@1.6.0';
import session from 'apex:tool/session@1.6.0';
import terminal from 'apex:tool/terminal@1.6.0';
import timers from 'apex:tool/timers@1.6.0';

import { show, showId, showShard, tuple } from './show.js';

const INTERFACES = { desk, positions, process, proposals, session, terminal, timers };
/** No id, and more than a double holds. */
const NOBODY = 2n ** 64n - 1n;
/** Most of the characters that go wrong. */
const WORD = 'größer 🦀';
/** More than is taken at once of what a program is to read, in bytes. */
const INPUT_LEN = 1_100_000;
/** What comes of a proposal besides the answer, by its place in `changes`. */
const DEEDS = { 11: 'saved', 13: 'saved', 14: 'selected', 15: 'selected' };

/** The command that is at work. */
let executed;
/** The next proposal, by its place in `changes`. */
let step = 0;
/** What must come before it: `decided`, or an event. */
let awaited = [];
/** What the program that runs has printed, by channel. */
let output;
/** What was called and answered. */
let calls = '';
/** What was heard, with its shard and its place there. */
const heard = [];

export const lifecycle = {
  start(settings) {
    print('lifecycle.start', settings.map((setting) => tuple(...setting)));
    return { follow: ['buffer:/*', 'meta'], history: false };
  },
  stop() {},
};

export const follower = {
  apply(batch) {
    for (const { shard, seq, author, event } of batch) {
      const [name, text] = [showShard(shard), show(event)];
      const line = `${name} ${showId('a', author)} ${text}\n`;
      // The end of a buffer has the number 0, and comes last.
      heard.push({ name, place: seq || NOBODY, line });
      come(event.tag);
    }
  },
};

export const commands = {
  listCommands() {
    return [{ name: 'Conform', summary: 'calls every function of the interface' }];
  },

  run(name, command) {
    executed = command;
    print('commands.run', tuple(name, command));
    useSession(command.buffer, command.window);
    usePositions(command.buffer);
    useDesk();
    useOthers();
    propose();
    return false;
  },
};

export const outcomes = {
  decided(proposal, outcome) {
    print('outcomes.decided', tuple(proposal, outcome));
    come('decided');
  },
};

export const alarms = {
  fired(tag) {
    print('alarms.fired', tag);
    start(['sh', '-c', 'printf "\\000\\377$WORD"; printf wrong >&2; exit 3'], '/');
  },
};

export const children = {
  output(_id, channel, bytes) {
    output[channel - 1] = concat(output[channel - 1], bytes);
  },

  writable(id) {
    print('children.writable', id, 'process');
    call('process.write', id, input(INPUT_LEN - (1 << 20)));
    process.closeStdin(id);
  },

  exited(id, code, signal) {
    print('children.output', tuple(...output));
    print('children.exited', { process: id, end: tuple(code, signal) });
    switch (showId('p', id)) {
      case 'p1':
        call('process.write', start(['cat'], '/'), input(INPUT_LEN));
        break;
      case 'p2':
        process.kill(start(['cat'], '/'));
        break;
      default:
        finish();
    }
  },
};

function useSession(b, w) {
  const all = span(0n, session.buffer(b).length);
  print('session.me', session.me(), 'askedBy');
  print('session.label', session.label());
  print('session.buffers', session.buffers());
  print('session.windows', session.windows());
  print('session.focus', session.focus(), 'window');
  call('session.buffer', b);
  call('session.buffer', NOBODY);
  call('session.read', b, all);
  call('session.read', b, span(2n, 1n));
  call('session.lines', b, 1n, 2n);
  call('session.lines', NOBODY, 1n, 2n);
  call('session.find', b, all, '[a-z]+', 3);
  call('session.find', b, all, '(', 3);
  call('session.selection-of', w, 0);
  call('session.selection-of', w, 1);
  call('session.selection-of', NOBODY, 0);
  call('session.address', b, span(0n, 0n), '/two/');
  call('session.address', b, span(0n, 0n), '/no/');
  call('session.file-digest', b);
  call('session.file-digest', NOBODY);
  call('session.follow', ['buffer:/*', 'meta', 'layout']);
  call('session.follow', ['window:*']);
  print('session.features', session.features());
}

function usePositions(b) {
  // Before, in the middle of and behind what the units count differently.
  for (const unit of [0, 1, 2, 3]) {
    call('positions.to-line-column', b, 12n, unit);
    call('positions.from-line-column', b, { line: 1n, column: 5n }, unit);
  }
}

function useDesk() {
  desk.log(2, WORD);
  desk.clear(call('desk.notify', 2, WORD));
  desk.clear(NOBODY);
  for (const key of ['tool.conform.word', 'tool.conform.none']) {
    const value = desk.setting(key);
    print('desk.setting', value === null ? value : { tag: 'some', val: value });
  }
  call('desk.set', 'tool.conform.own', WORD);
  call('desk.set', 'tool.other.own', WORD);
  desk.removeRule(call('desk.add-rule', 0n, '[0-9]+', 'port') ?? NOBODY);
  desk.removeRule(NOBODY);
  call('desk.add-rule', 0n, '(', 'port');
  call('desk.take-commands', NOBODY, 'port');
  desk.done(NOBODY, { tag: 'ok' });
}

function useOthers() {
  call('timers.set', 1n, 1n);
  timers.cancel(1n);
  timers.cancel(NOBODY);
  call('terminal.read', NOBODY, 1);
  call('terminal.send', NOBODY, new Uint8Array([10]));
  start(['true'], '/');
  start(['no-such-program'], '/');
  start(['cat'], '/no/such/directory');
  start([], '/');
  call('process.write', NOBODY, new Uint8Array(1));
  process.closeStdin(NOBODY);
  process.kill(NOBODY);
}

function start(argv, directory) {
  output = [new Uint8Array(), new Uint8Array()];
  return call('process.start', argv, directory, [['WORD', WORD]]);
}

/** Makes the next proposal that apex takes, or goes on with a timer behind the last. */
function propose() {
  for (; step < changes().length; step += 1) {
    if (call('proposals.propose', changes()[step]) === undefined) continue;
    awaited = ['decided', DEEDS[step]].filter(Boolean);
    step += 1;
    return;
  }
  call('timers.set', 1n, NOBODY);
}

/** Takes note that something has come, and goes on if it was the last that was awaited. */
function come(what) {
  if (!awaited.includes(what)) return;
  awaited = awaited.filter((other) => other !== what);
  if (awaited.length === 0) propose();
}

/** The changes of each proposal, as they are for the text as it is now. */
function changes() {
  const { buffer, window } = executed;
  const { version: base, length, directory } = session.buffer(buffer);
  const replaced = session.read(buffer, span(0n, length)).replaceAll('two', '2');
  const edit = (version, q0, q1, text) =>
    change('edit', { buffer, base: version, splices: [{ at: span(q0, q1), text }] });
  const annotation = { at: span(0n, 6n), style: 'error', severity: 4, message: WORD };
  return [
    [edit(base, 0n, 0n, `${WORD}\n`)],
    [edit(base, NOBODY, NOBODY, '')],
    // The first is carried over the edit before; then somebody has changed that very text.
    [edit(base - 1n, 0n, 1n, 'O')],
    [edit(base - 1n, 9n, 10n, '0')],
    [change('replace', { buffer, base, text: replaced })],
    [change('annotate', { buffer, base, name: WORD, annotations: [annotation] })],
    [change('board', { name: '+board', text: WORD, column: 1n })],
    [change('select', [window, span(1n, 3n)])],
    [change('show', [buffer, '2'])],
    [change('tag-segment', [window, WORD, WORD])],
    [change('errors', [directory, `${WORD}\n`])],
    [edit(base, 0n, 1n, 'G'), change('put', [buffer, base])],
    [change('put', [buffer, base - 1n])],
    [change('get-if-clean', [buffer, base])],
    [change('look', [window, 'O'])],
    [change('open', `${directory}/b.txt:2`)],
    [change('close', session.focus())],
    [edit(base, 0n, 1n, 'g'), change('close', window)],
    [change('other', [WORD, '{}'])],
  ];
}

function change(tag, val) {
  return { tag, val };
}

/** Shows all that was noted, and ends the command. */
function finish() {
  heard.sort((a, b) => compare(a.name, b.name) || compare(a.place, b.place));
  const lines = heard.map(({ line }) => line);
  const board = { name: '+conform', text: calls + lines.join(''), column: 0n };
  proposals.propose([change('board', board)]);
  desk.done(executed.call, { tag: 'err', val: { code: 11, message: WORD, retry: false } });
}

function compare(a, b) {
  return Number(a > b) - Number(a < b);
}

function concat(a, b) {
  const bytes = new Uint8Array(a.length + b.length);
  bytes.set(a);
  bytes.set(b, a.length);
  return bytes;
}

function input(length) {
  return new Uint8Array(length).fill('x'.charCodeAt());
}

function span(q0, q1) {
  return { q0, q1 };
}

/** Calls a function that may fail by its name in WIT, prints the result, and returns its value. */
function call(name, ...args) {
  const [owner, words] = name.split('.');
  const method = words.replace(/-./g, ([, letter]) => letter.toUpperCase());
  let result;
  try {
    result = { tag: 'ok', val: INTERFACES[owner][method](...args) };
  } catch (error) {
    // What apex refuses has a payload. Anything else is a fault of this tool, and ends it.
    if (!error.payload) throw error;
    result = { tag: 'err', val: error.payload };
  }
  print(name, result, name === 'process.start' ? 'process' : undefined);
  return result.tag === 'ok' ? result.val : undefined;
}

function print(name, value, field) {
  calls += `${name} ${show(value, field)}\n`;
}
