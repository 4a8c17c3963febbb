// The page's own messages, for the times when the model cannot show any.

import { create, element } from "./dom";
import type { Bytes } from "./messages";

/** Shows a message over the editor, or removes it if the text is empty. */
export function showBanner(text: string): void {
  element("banner").textContent = text;
}

/** Offers text that exists nowhere else as a download in the final message. */
export function offerDownload(path: string, bytes: Bytes): void {
  const link = create("a", path);
  link.href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  link.download = path.slice(path.lastIndexOf("/") + 1) || "unnamed";
  element("downloads").append(link);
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
