// @ts-check
/* global apexPlaces */
// Makes the stack of an error name the author's files and lines instead of the bundle's.

/**
 * @typedef {object} Frame
 * @property {() => string | null} getFileName
 * @property {() => string | null} getFunctionName
 * @property {() => number} getLineNumber
 * @property {() => number} getColumnNumber
 */

// The Makefile of an older project does not append them.
const places = typeof apexPlaces === 'function' ? apexPlaces() : [];

/** @param {Frame} frame */
function placeOf(frame) {
  const file = frame.getFileName();
  if (!file) return 'native';

  const line = frame.getLineNumber();
  const column = frame.getColumnNumber();
  const origins = file.endsWith('build/tool.js') ? places[line] : undefined;
  // The SDK leaves places with this prefix out of its messages.
  if (!origins) return `apex:${file}:${line}:${column}`;

  const origin = origins.findLast(({ from }) => from <= column) ?? origins[0];
  return `${origin.file}:${origin.line}:${origin.column}`;
}

/** @param {Frame} frame */
function describe(frame) {
  return `    at ${frame.getFunctionName() || '<anonymous>'} (${placeOf(frame)})\n`;
}

Object.assign(Error, {
  /** @type {(error: unknown, frames: Frame[]) => string} */
  prepareStackTrace: (_error, frames) => frames.map(describe).join(''),
  // The default of 10 often ends inside a library.
  stackTraceLimit: 32,
});
