// Shows pictures and previews over the cells that the model leaves blank for them.

import { create, element, px } from "./dom";
import type { Embed, MediaChange } from "./messages";
import { Picture } from "./picture";
import { Preview } from "./preview";
import type { Screen } from "./screen";

/** The media of one window. */
interface Pane {
  box: HTMLElement;
  content?: Picture | Preview;
}

export class MediaLayer {
  private readonly element = element("media");
  private readonly panes = new Map<string, Pane>();
  private embeds: Embed[] = [];

  constructor(
    private readonly screen: Screen,
    private readonly follow: (window: string, url: string) => void,
  ) {
    screen.onPaint(() => {
      this.place();
    });
  }

  /** Takes the places of the media, which the next paint applies. */
  setEmbeds(embeds: Embed[]): void {
    this.embeds = embeds;
  }

  change({ window, change, bytes }: MediaChange): void {
    const pane = this.pane(window);
    if ("linkedPicture" in change) {
      const [url, type] = change.linkedPicture;
      if (pane.content instanceof Preview) pane.content.addPicture(url, type, bytes);
    } else if ("markdown" in change) {
      const follow = (url: string) => this.follow(window, url);
      const preview = pane.content instanceof Preview ? pane.content : new Preview(follow);
      replace(pane, preview);
      preview.splice(change.markdown);
    } else if ("picture" in change) {
      const picture = pane.content instanceof Picture ? pane.content : new Picture();
      replace(pane, picture);
      picture.show(change.picture, bytes);
    } else if (change.message === null) {
      this.remove(window, pane);
    } else {
      replace(pane, undefined);
      pane.box.replaceChildren(create("p", change.message));
    }
    this.place();
  }

  clear(): void {
    for (const [window, pane] of this.panes) this.remove(window, pane);
    this.embeds = [];
  }

  private remove(window: string, pane: Pane): void {
    replace(pane, undefined);
    pane.box.remove();
    this.panes.delete(window);
  }

  private pane(window: string): Pane {
    const pane = this.panes.get(window) ?? { box: create("div", "", "media") };
    this.panes.set(window, pane);
    if (!pane.box.isConnected) this.element.append(pane.box);
    return pane;
  }

  private place(): void {
    const { width, height } = this.screen.cell;
    for (const [window, { box, content }] of this.panes) {
      const embed = this.embeds.find((it) => it.window === window);
      box.hidden = !embed;
      if (!embed) continue;
      const { area, sourceLine } = embed;
      Object.assign(box.style, {
        left: px(area.x * width),
        top: px(area.y * height),
        width: px(area.width * width),
        height: px(area.height * height),
      });
      if (content instanceof Preview) content.follow(sourceLine);
    }
  }
}

function replace(pane: Pane, content: Pane["content"]): void {
  if (pane.content === content) return;
  pane.content?.dispose();
  if (content) pane.content = content;
  else delete pane.content;
  pane.box.replaceChildren(...(content ? [content.element] : []));
}
