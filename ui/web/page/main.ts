// The page's entry point. It connects the devices to the session, and the session to the screen.

import { logOut, share } from "./access";
import { Clipboard } from "./clipboard";
import { Controls } from "./controls";
import { watchFocus } from "./controls/focus";
import { Presses } from "./controls/presses";
import { setFont } from "./font";
import { FileSources } from "./file-sources";
import { fillKeyBar } from "./key-bar";
import { Keyboard } from "./keyboard";
import { MediaLayer } from "./media";
import { Menu } from "./menu";
import type { BrowserEffect } from "./messages";
import { watchMetrics } from "./metrics";
import { Mouse } from "./mouse";
import { Reader } from "./reader";
import { Screen } from "./screen";
import { Scroller } from "./scroll";
import { type Presented, Session } from "./session";
import { watchColourScheme } from "./styles";
import { Fingers } from "./touch";
import { download, hasTransfers, upload } from "./transfers";

const BELL_MS = 120;

const session = new Session(present, () => {
  media.clear();
  mouse.tracksMotion = false;
});
const { report } = session;
const screen = new Screen();
const media = new MediaLayer(screen, followLink);
const keyboard = new Keyboard(report);
const clipboard = new Clipboard(report);
const mouse = new Mouse(screen, keyboard, report);
const menu = new Menu(screen, keyboard, report);
const files = new FileSources(screen, report);
new Fingers(screen, keyboard, new Scroller(screen, report), report);
new Controls(screen, keyboard, report);
new Presses(keyboard, report);
new Reader(screen);
watchFocus(keyboard, report);
fillKeyBar(keyboard);
watchColourScheme(report);
const measure = watchMetrics((cell, columns, rows) => {
  screen.setCell(cell);
  report({ resize: [columns, rows] });
});

addEventListener("beforeunload", (event) => {
  if (hasTransfers()) event.preventDefault();
  // Ctrl-W deletes a word in the editor and in shells, but a tab does not get it.
  if (session.isAtRisk || (session.isOpen && keyboard.isShortcutHeld)) event.preventDefault();
});

function present(message: Presented): void {
  switch (message.type) {
    case "frame":
      if (setFont(message.font, report)) measure();
      screen.show(message);
      break;
    case "embeds":
      media.setEmbeds(message.embeds);
      break;
    case "media":
      media.change(message);
      break;
    case "browser":
      carryOut(message.effect);
      break;
    case "ring":
      screen.element.animate({ opacity: [0.7, 1] }, BELL_MS);
      break;
    case "title":
      document.title = message.title ?? "apex";
      break;
    case "trackMotion":
      mouse.tracksMotion = message.isWanted;
      break;
    case "copy":
      clipboard.write(message.text);
      break;
    case "askClipboard":
      void clipboard.read();
      break;
    case "pasteEventOver":
      clipboard.forgetPasteEvent(message.serial);
      break;
    case "openUrl":
      openUrl(message.url);
  }
}

function carryOut(effect: BrowserEffect): void {
  if (effect === "share") {
    void share();
  } else if (effect === "logOut") {
    void logOut(session);
  } else if ("menu" in effect) {
    menu.show(...effect.menu);
  } else if ("download" in effect) {
    download(effect.download);
  } else {
    const [place, drop] = effect.upload;
    files.take(drop, (sources) => upload(place, sources));
  }
}

/** A link without a scheme is for a file of the project. */
function followLink(window: string, url: string): void {
  if (/^[^/?#]*:/.test(url)) openUrl(url);
  else report({ browser: { followed: [window, url] } });
}

/** Any other scheme, such as `javascript:`, could act in this page's name. */
function openUrl(url: string): void {
  if (/^(https?|mailto):/i.test(url)) open(url, "_blank", "noopener,noreferrer");
  else report({ failed: `the browser opens only http, https and mailto links, not ${url}` });
}
