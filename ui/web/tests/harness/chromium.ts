// The one browser that all tests share.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";

/** These keep Chromium from contacting its maker's servers. */
const FLAGS = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-proxy-server",
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
];

let browser: Promise<Browser> | undefined;

/** The options that start `$APEX_CHROMIUM`, or the Chromium on PATH. */
export function launchOptions(): { executablePath: string; args: string[] } {
  const directories = (process.env["PATH"] ?? "").split(":");
  const programs = ["chromium", "chromium-browser", "google-chrome"].flatMap((name) =>
    directories.map((directory) => join(directory, name)),
  );
  const executablePath = process.env["APEX_CHROMIUM"] ?? programs.find(existsSync);
  if (executablePath === undefined) {
    throw new Error("Chromium is not on PATH; install it, or set APEX_CHROMIUM");
  }
  return { executablePath, args: FLAGS };
}

export function sharedChromium(): Promise<Browser> {
  return (browser ??= chromium.launch(launchOptions()));
}

export async function closeChromium(): Promise<void> {
  await (await browser)?.close();
  browser = undefined;
}
