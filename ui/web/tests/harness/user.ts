import { execFile } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import type { BrowserContext, BrowserContextOptions } from "playwright-core";
import { sharedChromium } from "./chromium.ts";
import { Network } from "./network.ts";
import { Tab } from "./tab.ts";
import { Terminal } from "./terminal.ts";
import { PATIENCE_MS, until } from "./wait.ts";

export const ROOT = process.env["APEX_ROOT"] ?? "";
export const TARGET = resolve(ROOT, process.env["CARGO_TARGET_DIR"] ?? "target");
export const APEX = join(process.env["APEX_BIN"] ?? join(TARGET, "release"), "apex");

/** A user with private directories, a daemon and a browser profile. */
export class User {
  readonly home = fs.mkdtempSync(join(tmpdir(), "apex-web-test-"));
  /** The directory that commands run in. */
  readonly files = join(this.home, "files");
  readonly network = new Network();
  /** The uncaught errors of the user's pages. */
  readonly pageErrors: string[] = [];
  readonly environment: NodeJS.ProcessEnv = {
    PATH: process.env["PATH"],
    LANG: "C.UTF-8",
    SHELL: "/bin/sh",
    HOME: this.home,
    XDG_RUNTIME_DIR: join(this.home, "run"),
    // This replaces the bundled tools, so that only those of the test run.
    APEX_PLUGINS: join(this.home, "plugins"),
    APEX_WEB_ASSETS: process.env["APEX_WEB_ASSETS"] ?? join(TARGET, "web"),
  };
  readonly #cleanUps: (() => Promise<unknown>)[] = [];
  readonly #tabs: Tab[] = [];
  #profile: Promise<BrowserContext> | undefined;

  constructor() {
    for (const name of ["files", "run", "plugins", ".cache/apex"]) {
      fs.mkdirSync(join(this.home, name), { recursive: true, mode: 0o700 });
    }
    // The other end-to-end tests share their compiled tools in the same way.
    const compiled = join(TARGET, "test-components");
    fs.mkdirSync(compiled, { recursive: true, mode: 0o700 });
    fs.symlinkSync(compiled, join(this.home, ".cache/apex/components"));
  }

  /** Writes a file, by a path relative to `files`, and returns its full path. */
  write(name: string, contents: string | Uint8Array): string {
    const path = resolve(this.files, name);
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, contents);
    return path;
  }

  read(name: string): string {
    return fs.readFileSync(resolve(this.files, name), "utf8");
  }

  async waitForFile(name: string, contents: string): Promise<void> {
    await until(`${name} to be ${JSON.stringify(contents)}`, () => this.read(name) === contents);
  }

  /** Runs a command that must succeed, and returns its output. */
  apex(...words: string[]): Promise<string> {
    return this.run(APEX, ...words);
  }

  async run(program: string, ...words: string[]): Promise<string> {
    const options = { cwd: this.files, env: this.environment, timeout: PATIENCE_MS };
    return (await promisify(execFile)(program, words, options)).stdout;
  }

  /** Installs a bundled tool, and grants its permissions. */
  async addTool(name: string): Promise<void> {
    for (const file of [`${name}.toml`, `${name}.wasm`]) {
      fs.copyFileSync(join(ROOT, "plugins", file), join(this.home, "plugins", file));
    }
    await this.apex("tool", "grant", name);
  }

  /** Returns a new link, which leads through `network`. */
  async link(...options: string[]): Promise<string> {
    const json = await this.apex("web", "start", "--json", "--no-open", ...options);
    return this.network.route((JSON.parse(json) as { link: string }).link);
  }

  /** Opens files in the session, logs in, and waits until the page is connected. */
  async open(...names: string[]): Promise<Tab> {
    for (const name of names) await this.apex("open", name);
    const tab = await this.visit(await this.link());
    await tab.waitForState("online");
    return tab;
  }

  /** Opens an address in a new tab of the user's profile, or of another one. */
  async visit(url: string, profile?: BrowserContext): Promise<Tab> {
    const page = await (profile ?? (await (this.#profile ??= this.newProfile()))).newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    page.on("pageerror", (error) => this.pageErrors.push(error.stack ?? error.message));
    const tab = new Tab(page);
    this.#tabs.push(tab);
    await page.goto(url);
    return tab;
  }

  /** Returns a browser profile without cookies or storage. */
  async newProfile(options: BrowserContextOptions = {}): Promise<BrowserContext> {
    const browser = await sharedChromium();
    const permissions = ["clipboard-read", "clipboard-write"];
    const profile = await browser.newContext({ permissions, ...options });
    this.#cleanUps.push(() => profile.close());
    return profile;
  }

  /** Starts the terminal UI with these arguments. */
  async terminal(...words: string[]): Promise<Terminal> {
    const socket = join(this.home, `tmux-${this.#cleanUps.length}`);
    const tmux = (...rest: string[]) => this.run("tmux", "-f", "/dev/null", "-S", socket, ...rest);
    await tmux("new-session", "-d", "-x", "120", "-y", "40", "env", "-u", "TMUX", APEX, ...words);
    this.#cleanUps.push(() => tmux("kill-server"));
    return new Terminal(tmux);
  }

  /** Returns the screens and errors of the open tabs, for a failure's report. */
  async describe(): Promise<string> {
    const open = this.#tabs.filter((tab) => !tab.page.isClosed());
    const texts = open.map((tab) => tab.page.innerText("body", { timeout: 5000 }).catch(String));
    return [...(await Promise.all(texts)), ...this.pageErrors].join("\n--------\n");
  }

  /** Stops everything that the user started, and deletes the directories. */
  async remove(): Promise<void> {
    this.network.close();
    await Promise.allSettled(this.#cleanUps.map((cleanUp) => cleanUp()));
    await this.apex("web", "stop", "--all");
    // This fails if the daemon is not running.
    await this.apex("daemon", "stop", "--force").catch(() => undefined);
    fs.rmSync(this.home, { recursive: true, force: true, maxRetries: 5 });
  }
}
