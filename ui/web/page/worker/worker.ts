// The worker's entry point. The model runs here, so that a long command cannot freeze the page.

import { describe } from "../errors";
import { JOB, type ToWorker } from "../messages";
import { download } from "./download";
import { Module } from "./module";
import { post, Runner } from "./runner";
import { readOrphans, Spool } from "./spool";

let job: Int32Array = new Int32Array(JOB.count);
let runner: Runner | undefined;
/** One for all the sessions that the page shows, or the reason why there is none. */
let spool: Spool | string | undefined;
/** The messages that arrived before the runner was ready. */
const early: ToWorker[] = [];

const loading = load();
loading.catch(fail);

onmessage = ({ data }: MessageEvent<ToWorker>) => {
  dispatch(data);
};

function dispatch(message: ToWorker): void {
  if (message.type === "start") {
    start(message).catch(fail);
  } else if (!runner) {
    early.push(message);
  } else if (message.type === "inputs") {
    runner.run(message.inputs);
  } else {
    runner.receive(message.bytes);
  }
}

async function load(): Promise<Module> {
  const code = await download("apex.wasm", (fraction) => {
    post({ type: "loading", fraction });
  });
  const module = await Module.load(code, (percent) => {
    runner?.beginJob();
    Atomics.store(job, JOB.percent, percent);
    return Atomics.load(job, JOB.isCancelled) !== 0;
  });
  post({ type: "loaded" });
  return module;
}

function fail(error: unknown): void {
  post({ type: "loadFailed", reason: describe(error) });
}

async function start(message: ToWorker & { type: "start" }): Promise<void> {
  const { start, spool: names } = message;
  runner = undefined;
  const module = await loading;
  // The earlier page is long gone when this one switches sessions.
  if (spool !== undefined) names.previous = null;
  spool ??= await Spool.open(names.own).catch(describe);
  if (typeof spool !== "string" && names.recovers) {
    try {
      for (const [orphan, bytes] of await readOrphans(names)) module.handle({ orphan }, bytes);
    } catch (error) {
      start.complaint = `cannot look for the edits of earlier pages: ${describe(error)}`;
    }
  }
  job = message.job;
  runner = new Runner(module, spool, job);
  runner.run([{ start }]);
  early.splice(0).forEach(dispatch);
}
