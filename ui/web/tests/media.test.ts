import assert from "node:assert/strict";
import { command } from "./gestures.ts";
import { scenario, until } from "./harness.ts";

/** A GIF of 3 by 2 pixels. Its colours include bytes that are not UTF-8, and a CRLF. */
const GIF = Buffer.from(
  "47494638396103000200800000ff0d0af480802c0000000003000200000202845f003b",
  "hex",
);

scenario("a picture is shown, also to viewers, and typing cannot damage it", async (user) => {
  user.write("dot.gif", GIF);
  user.write("broken.png", "not a picture");
  const tab = await user.open("dot.gif");
  const caption = `3 × 2, ${String(GIF.length)} bytes`;
  await tab.page.getByText(caption).waitFor();
  await tab.type("x");
  await tab.waitFor("this is a picture");

  const viewer = await user.visit(await user.link("--read-only"));
  await viewer.page.getByText(caption).waitFor();
  await viewer.page.close();

  await user.apex("open", "broken.png");
  await tab.page.getByText("not a picture that the browser can show").waitFor();
  assert.equal(await tab.page.getByText(caption).count(), 0);
});

scenario("a preview opens from a button, and its links lead within the project", async (user) => {
  await user.run("git", "init", "-q");
  user.write("docs/b c.md", `${"\n".repeat(200)}# End\nthe linked file\n`);
  user.write("a.md", "[inside](docs/b%20c.md#end) [outside](../secret)\n");
  const tab = await user.open("a.md");
  await tab.page.getByRole("button", { name: "Preview" }).click();
  const preview = tab.page.frameLocator("#media iframe");

  await preview.getByText("outside").click();
  await tab.waitFor("opens only the project's files");
  await preview.getByText("inside").click();
  await tab.waitFor("the linked file");
});

scenario("Preview follows the source as it is typed and scrolled", async (user) => {
  user.write("img/a dot.gif", GIF);
  const filler = Array.from({ length: 100 }, (_, it) => `Paragraph ${String(it)}\n\n`).join("");
  user.write("a.md", `\n\n| a | b |\n|---|--:|\n| 1 | 2 |\n\n![dot](img/a%20dot.gif)\n\n${filler}`);
  const tab = await user.open("a.md");
  await tab.waitFor("Paragraph 1");
  await command(tab, "Preview");
  const preview = tab.page.frameLocator("#media iframe");
  await preview.locator("td.right", { hasText: "2" }).waitFor();
  const dot = preview.getByAltText("dot");
  await until("the picture", () => dot.evaluate((it: HTMLImageElement) => it.naturalWidth === 3));

  await tab.type("# Hello *you*");
  await preview.locator("h1", { hasText: "Hello you" }).waitFor();
  // A click in the frame must not take the keyboard away.
  await preview.locator("h1").click();
  await tab.press("Control+End");
  const last = preview.getByText("Paragraph 99");
  await until("the end", () => last.evaluate((it) => it.getBoundingClientRect().top < innerHeight));

  await command(tab, "Preview");
  await tab.page.locator("#media iframe").waitFor({ state: "detached" });
});

scenario("Preview shows the HTML of a README", async (user) => {
  user.write("dot.gif", GIF);
  const blocks = [
    '<p align="center">\n<IMG alt="logo"\n  src="dot.gif" width=60><br>A &amp; B<!-- hidden -->',
    "<details><summary>More</summary>",
    "Press <kbd>F1</kbd> for <b>*help*</details>",
    "<table><tr><td>one<td colspan=2>two</table></div>",
    "# After",
    "<div>unclosed",
  ];
  user.write("a.md", blocks.join("\n\n"));
  const tab = await user.open("a.md");
  await tab.waitFor("unclosed");
  await command(tab, "Preview");
  const preview = tab.page.frameLocator("#media iframe");
  assert.equal((await preview.locator("p[align=center] > img").boundingBox())?.width, 60);
  const text = await preview.locator("article").innerText();
  assert.equal(text.trim().replace(/\s+/g, " "), "A & B More one two After unclosed");
  await preview.locator("article > div > h1").waitFor();
  await preview.locator("tr > td[colspan]").waitFor();
  await preview.getByText("More").click();
  await preview.locator("details kbd").waitFor();
  await command(tab, "Edit ,s/F1/F2/");
  await preview.locator("details kbd", { hasText: "F2" }).waitFor();
});
