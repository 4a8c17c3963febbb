// @ts-check
// The entry point of the component. It runs src/tool as apex runs a one-file tool.
//
// The engine of componentize-qjs never runs the continuations of its own promises. The Makefile
// therefore compiles `await` away, and this file replaces `Promise` with one whose queue is emptied
// at the end of each call into the tool.
import './places.js';
import { report, toRecord } from '../sdk/errors.js';
import * as sdk from '../sdk/index.js';
import { withTasks } from '../sdk/tasks.js';
// This must follow the SDK, which defines the `setTimeout` that it looks for.
import Polyfill from 'promise-polyfill';

export * from '../sdk/index.js';

/** @type {Array<() => void>} */
const jobs = [];
/** @param {() => void} job */
const queueMicrotask = (job) => void jobs.push(job);

Object.assign(globalThis, { Promise: withTasks(Polyfill), queueMicrotask });
Object.assign(Polyfill, {
  _immediateFn: queueMicrotask,
  _unhandledRejectionFn: report,
  withResolvers() {
    const result = {};
    const promise = new Promise((resolve, reject) => Object.assign(result, { resolve, reject }));
    return { ...result, promise };
  },
});

function runJobs() {
  while (jobs.length > 0) {
    for (const job of jobs.splice(0)) {
      try {
        job();
      } catch (error) {
        report(error);
      }
    }
  }
}

// The tool is loaded at its start and not during the build, so that its top level can call apex.
const { start } = sdk.lifecycle;
/** @param {Array<[string, string]>} settings */
sdk.lifecycle.start = (settings) => {
  try {
    require('../src/tool');
  } catch (error) {
    throw toRecord(error);
  }
  return start.call(sdk.lifecycle, settings);
};

for (const [name, exported] of Object.entries(sdk)) {
  if (name === 'default' || typeof exported !== 'object') continue;
  for (const [key, method] of Object.entries(exported)) {
    Reflect.set(exported, key, (/** @type {unknown[]} */ ...values) => {
      try {
        return method.apply(exported, values);
      } finally {
        runJobs();
      }
    });
  }
}
