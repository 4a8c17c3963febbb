// Tests that drive the page in Chromium, against the built gateway and daemon.
//
// Nothing here waits for time to pass. Each wait is for a state, and PATIENCE_MS only bounds how
// long a failing test takes to say so.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { closeChromium } from "./harness/chromium.ts";
import { User } from "./harness/user.ts";

export { Network } from "./harness/network.ts";
export { Tab } from "./harness/tab.ts";
export { Terminal } from "./harness/terminal.ts";
export { User } from "./harness/user.ts";
export { until } from "./harness/wait.ts";

after(closeChromium);

/** Declares a test with a user of its own. An uncaught error in any of its pages fails it. */
export function scenario(name: string, body: (user: User) => Promise<void>): void {
  void test(name, async () => {
    const user = new User();
    // A busy machine must not make the deadlines of the daemon and the commands expire.
    user.environment["APEX_TEST_TIMEOUTS"] = "20";
    try {
      await body(user);
      assert.deepEqual(user.pageErrors, []);
    } catch (error) {
      console.error(await user.describe());
      throw error;
    } finally {
      await user.remove();
    }
  });
}
