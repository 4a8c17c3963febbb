// `cargo xtask bench web`. docs/internals/performance.md describes the method.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright-core";
import { WebSocketServer } from "ws";
import { command } from "./gestures.ts";
import { launchOptions } from "./harness/chromium.ts";
import { Network } from "./harness/network.ts";
import { Tab } from "./harness/tab.ts";
import { APEX, ROOT, User } from "./harness/user.ts";
import { until } from "./harness/wait.ts";

const ROUND_TRIP_MS = 100;
const ROUND_COUNT = 5;
const KEYS = "thequickbrownfoxjumpsoverthelazydogandrunsbackhomeagainquick";
const SCROLL_COUNT = 200;
const LIST_ROW_COUNTS = [100, 100_000];
/** The height of a list's row, in pixels. */
const ROW_HEIGHT = 22;
const CPU_STEP_COUNT = 60;
const CPU_PAUSE_MS = 100;
const LARGE_LEN = 100_000_000;
const SETTLED = "body[data-settled]";
const VIEWPORT = { width: 1280, height: 800 };
const SOURCE = "\n".repeat(ROUND_COUNT) + 'fn main() {\n    println!("hello");\n}\n'.repeat(100);
/** With these, Chromium draws a frame as soon as there is a change. */
const WITHOUT_VSYNC = ["--disable-frame-rate-limit", "--disable-gpu-vsync"];

/** A page, and the element that holds its rows. */
interface Subject {
  page: Page;
  rows: string;
}

declare global {
  interface Window {
    measured?: Promise<number>;
  }
}

/**
 * Returns the time from an input event to the end of the first frame in which the rows contain
 * `text`, or have changed if it is null.
 */
async function measure(
  { page, rows }: Subject,
  text: string | null,
  act: () => Promise<void>,
): Promise<number> {
  await page.evaluate(arm, { rows, text });
  // A varying pause spreads the events over the display's cycle, as a person's are.
  await setTimeout(20 + 17 * Math.random());
  await act();
  const time = await page.evaluate(() => window.measured);
  assert.ok(time !== undefined && time > 0, "the input was not seen");
  return time;
}

/** Runs in the page. */
function arm({ rows, text }: { rows: string; text: string | null }): void {
  const element = document.querySelector(rows);
  if (!element) throw new Error(`there is no ${rows}`);
  const before = element.textContent;
  const listening = new AbortController();
  let start = NaN;
  for (const type of ["keydown", "wheel"]) {
    const options = { capture: true, passive: true, signal: listening.signal };
    addEventListener(type, (event) => (start = event.timeStamp), options);
  }
  // A resize is reported in the next frame, or in this one if the change was made while drawing it.
  const marker = document.body.appendChild(document.createElement("div"));
  marker.style.position = "fixed";
  window.measured = new Promise((resolve) => {
    const drawing = new ResizeObserver(() => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => {
        resolve(performance.now() - start);
        listening.abort();
        drawing.disconnect();
        marker.remove();
      };
      if (marker.style.width) port2.postMessage(null);
    });
    drawing.observe(marker);
    const changes = new MutationObserver(() => {
      const now = element.textContent;
      if (Number.isNaN(start) || (text === null ? now === before : !now.includes(text))) return;
      changes.disconnect();
      marker.style.width = "1px";
    });
    changes.observe(element, { subtree: true, childList: true, characterData: true });
  });
}

/** Serves vim on a pty to xterm.js, as ttyd does. Returns the address and a way to stop it. */
async function serveVim(user: User): Promise<[string, () => void]> {
  const xterm = (file: string) =>
    readFileSync(join(ROOT, "ui/web/node_modules/@xterm/xterm", file));
  const html = `<!doctype html><style>${xterm("css/xterm.css").toString()}</style><div id="t"></div>
    <script src="xterm.js"></script><script>
    const terminal = new Terminal({ cols: 140, rows: 45 });
    const socket = new WebSocket(location.href.replace("http", "ws"));
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => terminal.write(new Uint8Array(data));
    terminal.onData((data) => socket.send(data));
    terminal.open(document.getElementById("t"));
    terminal.focus();</script>`;
  // The path is a secret, because vim can run commands.
  const path = `/${crypto.randomUUID()}/`;
  const server = createServer(({ url }, response) => {
    response.end(url === path ? html : xterm("lib/xterm.js"));
  });
  new WebSocketServer({ server, path }).on("connection", (socket) => {
    const vim = "stty cols 140 rows 45; exec vim --clean -n +startinsert vim.rs";
    const env = { ...user.environment, TERM: "xterm-256color" };
    const pty = spawn("script", ["-qfc", vim, "/dev/null"], { cwd: user.files, env });
    pty.stdout.on("data", (bytes: Buffer) => {
      socket.send(bytes);
    });
    socket.on("message", (bytes: Buffer) => pty.stdin.write(bytes));
    socket.on("close", () => pty.kill());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const network = new Network();
  network.delayMs = ROUND_TRIP_MS / 2;
  const { port } = server.address() as AddressInfo;
  const stop = () => {
    network.close();
    server.close();
  };
  return [await network.route(`http://127.0.0.1:${String(port)}${path}`), stop];
}

async function visit(browser: Browser, url: string, rows: string, text: string): Promise<Subject> {
  const page = await browser.newPage({ viewport: VIEWPORT });
  await page.goto(url);
  await page.locator(rows, { hasText: text }).waitFor({ timeout: 300_000 });
  return { page, rows };
}

/** Types into apex and vim in alternating rounds. */
async function typing(browser: Browser, user: User, condition: string): Promise<void> {
  user.write("vim.rs", SOURCE);
  user.write("apex.rs", SOURCE);
  await user.addTool("syntax");
  await user.apex("open", "apex.rs");
  user.network.delayMs = ROUND_TRIP_MS / 2;
  const [url, stop] = await serveVim(user);
  const apex = await visit(browser, await user.link(), "#screen", "println");
  await apex.page.waitForSelector(SETTLED, { state: "attached" });
  const vim = await visit(browser, url, ".xterm-rows", "INSERT");
  const times = new Map<Subject, number[]>([
    [apex, []],
    [vim, []],
  ]);
  for (let round = 0; round < ROUND_COUNT; round++) {
    for (const [subject, list] of times) {
      let typed = "";
      for (const key of `${String(round)}${KEYS}`) {
        typed += key;
        list.push(await measure(subject, typed, () => subject.page.keyboard.press(key)));
      }
      await subject.page.keyboard.press("ArrowDown");
    }
  }
  stop();
  const last = `${String(ROUND_COUNT - 1)}${KEYS}\n`;
  await until("the keys to arrive", async () => (await user.apex("cat", "apex.rs")).includes(last));
  const [ours = [], theirs = []] = times.values();
  report(`key to paint, ${condition}: apex`, ours);
  report(`key to paint, ${condition}: vim in xterm.js`, theirs);
  const ratio = percentile(theirs, 99) / percentile(ours, 99);
  console.log(`  at p99, apex is ${ratio.toFixed(1)}x ahead (target: 5x)`);
}

async function firstLoad(browser: Browser, user: User): Promise<void> {
  user.write("a.txt", "a small file\n");
  await user.apex("open", "a.txt");
  user.network.delayMs = ROUND_TRIP_MS / 2;
  const { page } = await visit(browser, await user.link(), "#screen", "a small file");
  const time = await page.evaluate(() => performance.now());
  const megabytes = (user.network.downloadedLen / 1e6).toFixed(2);
  console.log(`first load: ${megabytes} MB (target: 2 MB), text after ${time.toFixed(0)} ms`);
}

async function scrolling(browser: Browser, user: User): Promise<void> {
  const line = (number: number) =>
    `line ${String(number).padStart(7, "0")} `.padEnd(99, "of text ");
  const lines = Array.from({ length: LARGE_LEN / 100 }, (_, number) => line(number));
  user.write("large.txt", `${lines.join("\n")}\n`);
  await user.apex("open", `large.txt:${String(lines.length / 2)}`);
  const subject = await visit(browser, await user.link(), "#screen", line(lines.length / 2));
  const { page } = subject;
  const time = await page.evaluate(() => performance.now());
  console.log(
    `a 100 MB file appears after ${(time / 1000).toFixed(1)} s, without delay on the link`,
  );
  await page.waitForSelector(SETTLED, { state: "attached" });
  user.network.delayMs = ROUND_TRIP_MS / 2;
  await page.mouse.move(VIEWPORT.width / 2, VIEWPORT.height / 2);
  for (const [name, act] of [
    ["PageDown", () => page.keyboard.press("PageDown")],
    ["wheel", () => page.mouse.wheel(0, 120)],
  ] as const) {
    const times = [];
    for (let step = 0; step < SCROLL_COUNT; step++) times.push(await measure(subject, null, act));
    report(`scrolling 100 MB, ${name}`, times);
  }
}

/** Scrolls the list of files in a project of 100, and in one of 100,000. */
async function lists(browser: Browser, user: User): Promise<void> {
  await user.addTool("find");
  const subjects = new Map<Subject, number[]>();
  for (const count of LIST_ROW_COUNTS) {
    const project = `project${String(count)}`;
    for (let index = 0; index < count; index++) {
      user.write(`${project}/${String(index % 100)}/file${String(index)}`, "");
    }
    await user.run("git", "init", "-q", project);
    await user.run("sh", "-c", 'cd "$1" && "$0" new "$1"', APEX, project);
    const { page } = await visit(browser, await user.link("--session", project), "#tabs", project);
    await command(new Tab(page), "Files");
    await page.locator(".hint", { hasText: new RegExp(`/${String(count)}$`) }).waitFor();
    await page.locator("#matches .current").hover();
    await page.mouse.wheel(0, ((count - 100) / 2) * ROW_HEIGHT + 30 * ROW_HEIGHT);
    await setTimeout(1000);
    subjects.set({ page, rows: "#matches" }, []);
  }
  for (let round = 0; round < ROUND_COUNT; round++) {
    for (const [subject, times] of subjects) {
      for (let step = 0; step < SCROLL_COUNT / ROUND_COUNT; step++) {
        const distance = (step % 2 === 0 ? 10 : -10) * ROW_HEIGHT;
        times.push(await measure(subject, null, () => subject.page.mouse.wheel(0, distance)));
      }
    }
  }
  const [short = [], long = []] = subjects.values();
  report("scrolling a list of 100 rows", short);
  report("scrolling a list of 100,000 rows", long);
  const ratio = percentile(long, 50) / percentile(short, 50);
  console.log(`  at the median, the long list takes ${ratio.toFixed(2)}x (target: 1.5x)`);
}

/** Returns the CPU time of an action in milliseconds, in all of the browser's processes. */
async function cpuTime(browser: Browser, act: () => Promise<void>): Promise<number> {
  const device = await browser.newBrowserCDPSession();
  const spent = async () => {
    await setTimeout(1000);
    const { processInfo } = await device.send("SystemInfo.getProcessInfo");
    return processInfo.reduce((sum, it) => sum + 1000 * it.cpuTime, 0);
  };
  await act();
  await setTimeout(2000);
  const start = await spent();
  for (let step = 0; step < CPU_STEP_COUNT; step++) {
    await act();
    await setTimeout(CPU_PAUSE_MS);
  }
  return ((await spent()) - start) / CPU_STEP_COUNT;
}

/** Returns lines that all differ, so that no row can be used again. */
function prose(sentence: string): string {
  return Array.from({ length: 5000 }, (_, line) => `${sentence} ${String(line)}\n`).join("");
}

async function drawing(browser: Browser, user: User): Promise<void> {
  const text = "the sample of ordinary english writing that editors should display without delays";
  const other = "это пример обычного русского текста который должен работать быстро и без задержек";
  await user.apex("open", user.write("en.txt", prose(text)));
  const { page } = await visit(browser, await user.link(), "#screen", text);
  const english = await cpuTime(browser, () => page.keyboard.press("PageDown"));
  await command(new Tab(page), `New ${user.write("ru.txt", prose(other))}`);
  await page.locator("#screen", { hasText: other }).waitFor();
  const russian = await cpuTime(browser, () => page.keyboard.press("PageDown"));
  const compare = (ours: number, peer: number) =>
    `${ours.toFixed(1)} ms, ${(ours / peer).toFixed(2)}x`;
  console.log(`CPU for a page of Russian: ${compare(russian, english)} English (target: 1.3x)`);
}

function percentile(times: number[], rank: number): number {
  return times.toSorted((a, b) => a - b)[Math.ceil((times.length * rank) / 100) - 1] ?? NaN;
}

function report(what: string, times: number[]): void {
  const [median, p99] = [50, 99].map((rank) => percentile(times, rank).toFixed(1).padStart(6));
  console.log(`${what.padEnd(48)} median${median ?? ""} ms   p99${p99 ?? ""} ms`);
}

async function run(flags: string[], bench: (browser: Browser, user: User) => Promise<void>) {
  const { executablePath, args } = launchOptions();
  const browser = await chromium.launch({ executablePath, args: [...args, ...flags] });
  const user = new User();
  try {
    await bench(browser, user);
  } finally {
    await browser.close();
    await user.remove();
  }
}

console.log(`web: over a round trip of ${String(ROUND_TRIP_MS)} ms; one frame at 60 Hz is 16.7 ms`);
await run([], firstLoad);
await run(WITHOUT_VSYNC, (browser, user) => typing(browser, user, "no vsync"));
await run([], (browser, user) => typing(browser, user, "60 Hz"));
await run(WITHOUT_VSYNC, scrolling);
await run(WITHOUT_VSYNC, lists);
await run([], drawing);
