// Shows a file's bytes as a picture. In an `img`, an SVG neither runs scripts nor loads anything.

import { create } from "./dom";
import type { Bytes } from "./messages";

const SVG = "image/svg+xml";

/** A picture that fits its window, with its size below it. */
export class Picture {
  readonly element = create("figure");
  private readonly image = create("img");
  private readonly caption = create("figcaption");
  private url = "";

  constructor() {
    this.image.alt = "The picture";
    this.element.append(this.image, this.caption);
  }

  show(type: string, bytes: Bytes): void {
    const { image, caption } = this;
    const size = `${bytes.length.toLocaleString("en")} bytes`;
    image.onload = () => {
      image.hidden = false;
      caption.textContent = `${[image.naturalWidth, image.naturalHeight].join(" × ")}, ${size}`;
    };
    image.onerror = () => {
      image.hidden = true;
      caption.textContent = "This file is not a picture that the browser can show.";
    };
    this.dispose();
    image.src = this.url = pictureUrl(type, bytes);
  }

  dispose(): void {
    URL.revokeObjectURL(this.url);
  }
}

/**
 * Returns an address for a picture, which the caller must revoke. An SVG gets a data URL, because a
 * blob that the user opened in a new tab would be a document of this page's origin.
 */
export function pictureUrl(type: string, bytes: Bytes): string {
  if (type !== SVG) return URL.createObjectURL(new Blob([bytes], { type }));
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return `data:${SVG};base64,${btoa(binary)}`;
}
