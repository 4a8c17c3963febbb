// Checks a page with axe-core.

import assert from "node:assert/strict";
import axe from "axe-core";
import type { Tab } from "./harness.ts";

/** Fails if the page has a serious or critical violation, in its light or its dark theme. */
export async function checkAccessibility({ page }: Tab): Promise<void> {
  await page.evaluate(axe.source);
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await page.waitForFunction((isLight) => {
      const [red = 0] = getComputedStyle(document.body).backgroundColor.match(/\d+/) ?? [];
      return Number(red) > 128 === isLight;
    }, colorScheme === "light");
    const { violations } = await page.evaluate(() =>
      (globalThis as unknown as { axe: typeof axe }).axe.run({ resultTypes: ["violations"] }),
    );
    const serious = violations.filter((it) => it.impact === "serious" || it.impact === "critical");
    const found = serious.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary = "" }) => `${id}: ${html} ${failureSummary}`),
    );
    assert.deepEqual(found, [], colorScheme);
  }
}
