import { setTimeout } from "node:timers/promises";

export const PATIENCE_MS = 60_000;
const POLL_MS = 20;

/** Repeats a check until it returns something truthy, and returns that. */
export async function until<T>(
  what: string,
  check: () => T | Promise<T>,
): Promise<Exclude<NonNullable<T>, false>> {
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const found = await check();
    if (found) return found as Exclude<NonNullable<T>, false>;
    if (performance.now() > deadline) throw new Error(`gave up waiting for ${what}`);
    await setTimeout(POLL_MS);
  }
}
