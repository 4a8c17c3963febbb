// The page's own messages, for the times when the model cannot show any.

import { create, element, onPress, setText } from "./dom";
import { describe } from "./errors";
import type { Bytes } from "./messages";
import { removeSpool } from "./spool-files";

/** Shows a message over the editor, or removes it if the text is empty. */
export function showBanner(text: string): void {
  if (!element("notice").hasAttribute("open")) setText(element("banner"), text);
}

/** Offers text that exists nowhere else as a download in the final message. */
export function offerDownload(path: string, bytes: Bytes): void {
  const name = path.slice(path.lastIndexOf("/") + 1) || "unnamed";
  element("downloads").append(downloadLink(path, name, bytes));
}

/** Offers the text of a spool whose session was deleted, or is on another server. */
export function offerForeignSpool(path: string, bytes: Bytes): void {
  const row = create("p", "This browser has edits of a session that is not on this server.");
  const discard = create("button", "Discard");
  const keep = create("button", "Keep for later");
  const close = () => {
    row.remove();
  };
  onPress(keep, close);
  onPress(discard, () => {
    if (!confirm("Discard these edits? They may exist nowhere else.")) return;
    removeSpool(path).then(close, (error: unknown) => {
      alert(`Cannot discard the edits: ${describe(error)}`);
    });
  });
  // The editor keeps the keyboard.
  row.onmousedown = (event) => {
    event.preventDefault();
  };
  row.append(downloadLink("Download", "recovered.txt", bytes), discard, keep);
  element("foreign").append(row);
}

function downloadLink(label: string, name: string, bytes: Bytes): HTMLAnchorElement {
  const link = create("a", label);
  link.href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  link.download = name;
  return link;
}

export function hasDownloads(): boolean {
  return element("downloads").hasChildNodes();
}

/** Replaces the editor with a final message. */
export function showEnding(heading: string, message: string): void {
  showBanner("");
  element("heading").textContent = heading;
  element("message").textContent = message;
  element("reload").addEventListener("click", () => {
    location.reload();
  });
  const notice = element("notice") as HTMLDialogElement;
  notice.addEventListener("close", () => {
    notice.showModal();
  });
  notice.showModal();
}
