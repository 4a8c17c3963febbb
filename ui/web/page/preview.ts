// Shows Markdown in a sandboxed frame.
//
// The frame runs no scripts and inherits the page's content security policy. It has this page's
// origin only so that the page can change its elements in place, which keeps the scroll position.

import { create, element, isRepeated } from "./dom";
import type { Bytes, Opening, Splice, Step } from "./messages";
import { pictureUrl } from "./picture";

/** Browsers crash on very deep trees, so deeper elements are left out and their text is kept. */
const DEPTH_MAX = 64;

export class Preview {
  readonly element = create("iframe");
  private readonly article = create("article");
  /** The addresses of the pictures that have arrived, by their addresses in the source. */
  private readonly pictures = new Map<string, string>();
  /** The first source line of each block. */
  private lines: number[] = [];
  private sourceLine: number | null = null;

  constructor(private readonly openUrl: (url: string) => void) {
    this.element.title = "Preview";
    this.element.sandbox.add("allow-same-origin");
    this.element.srcdoc = "<!doctype html>";
    this.element.onload = () => {
      this.fill();
    };
  }

  /** Replaces the blocks that have changed, and keeps an edit in view. */
  splice({ start, removed, added, lines }: Splice): void {
    const { article } = this;
    const isEdit = added.length <= 2 && article.hasChildNodes();
    const wereOpen = Array.from(article.querySelectorAll("details"), (it) => it.open);
    for (let count = 0; count < removed; count++) article.children[start]?.remove();
    const next = article.children[start] ?? null;
    const blocks = added.map((steps) => article.insertBefore(this.build(steps), next));
    this.lines = lines;
    // Typing in a section must not close it.
    const sections = article.querySelectorAll("details");
    if (sections.length === wereOpen.length) {
      sections.forEach((it, index) => (it.open = wereOpen[index] ?? false));
    }
    const last = blocks.at(-1);
    const isShort = last && last.offsetHeight < this.element.clientHeight;
    if (isEdit && isShort) last.scrollIntoView({ block: "nearest" });
  }

  addPicture(source: string, type: string, bytes: Bytes): void {
    URL.revokeObjectURL(this.pictures.get(source) ?? "");
    this.pictures.set(source, pictureUrl(type, bytes));
    for (const stub of this.article.querySelectorAll<HTMLElement>(".picture")) {
      if (stub.title === source) this.showPicture(stub);
    }
  }

  /** Scrolls to a line when the source has been scrolled to it, and takes the theme's colours. */
  follow(sourceLine: number | null): void {
    const root = this.element.contentDocument?.documentElement;
    const { color, backgroundColor } = getComputedStyle(document.body);
    if (root) Object.assign(root.style, { color, backgroundColor });
    if (sourceLine === null || sourceLine === this.sourceLine) return;
    this.sourceLine = sourceLine;
    this.scroll();
  }

  dispose(): void {
    for (const url of this.pictures.values()) URL.revokeObjectURL(url);
  }

  private fill(): void {
    const frame = this.element.contentDocument;
    if (!frame) return;
    const style = Object.assign(create("link"), { rel: "stylesheet", href: "preview.css" });
    style.onload = () => {
      frame.body.append(this.article);
      this.scroll();
    };
    frame.head.append(style);
    const input = element("input");
    frame.addEventListener("click", (event) => {
      const link = (event.target as Element).closest("a");
      if (link && !isRepeated(event)) this.open(link.title);
      if (frame.getSelection()?.isCollapsed) input.focus();
    });
    // Files that are dragged over the frame are the page's, which then covers it.
    frame.addEventListener("dragenter", ({ dataTransfer }) => {
      dispatchEvent(new DragEvent("dragenter", { dataTransfer }));
    });
    // A selection keeps the focus here so that it can be copied. Other keys are the editor's.
    frame.addEventListener("keydown", (event) => {
      const isCopy = (event.ctrlKey || event.metaKey) && event.key === "c";
      if (isCopy || ["Control", "Meta", "Shift", "Alt"].includes(event.key)) return;
      input.focus();
      if (!input.dispatchEvent(new KeyboardEvent("keydown", event))) event.preventDefault();
    });
  }

  private scroll(): void {
    const line = this.sourceLine ?? 0;
    const index = this.lines.findLastIndex((first) => first <= line);
    const [first = 0, next = Infinity] = this.lines.slice(Math.max(index, 0), index + 2);
    const block = this.article.children[index] as HTMLElement | undefined;
    const inside = (block?.offsetHeight ?? 0) * ((line - first) / (next - first));
    this.element.contentWindow?.scrollTo(0, block && line > 0 ? block.offsetTop + inside : 0);
  }

  private open(url: string): void {
    if (!url.startsWith("#")) {
      this.openUrl(url);
      return;
    }
    const name = decoded(url.slice(1));
    const anchor = this.article.querySelector(`[data-anchor="${CSS.escape(name)}"]`);
    const top = ["", "top"].includes(name) ? this.article : undefined;
    (anchor ?? this.heading(name) ?? top)?.scrollIntoView();
  }

  /** Returns the heading that an anchor names. The second `Usage` is `usage-1`. */
  private heading(anchor: string): Element | undefined {
    const counts = new Map<string, number>();
    return [...this.article.querySelectorAll("h1, h2, h3, h4, h5, h6")].find((heading) => {
      const name = slug(heading.textContent);
      const count = counts.get(name) ?? 0;
      counts.set(name, count + 1);
      return (count > 0 ? name + String(count) : name) === slug(anchor);
    });
  }

  private build(steps: Step[]): HTMLElement {
    const block = create("div");
    const open: HTMLElement[] = [];
    for (const step of steps) {
      const parent = open[Math.min(open.length, DEPTH_MAX) - 1] ?? block;
      if (step === "close") {
        const closed = open.pop();
        if (closed?.className === "picture") this.showPicture(closed);
      } else if ("text" in step) {
        parent.append(step.text);
      } else if ("attribute" in step) {
        open.at(-1)?.setAttribute(...step.attribute);
      } else if ("checkbox" in step) {
        const box = { type: "checkbox", checked: step.checkbox, disabled: true };
        parent.append(Object.assign(create("input"), box));
      } else {
        const child = startElement(step);
        if (open.push(child) <= DEPTH_MAX) parent.append(child);
      }
    }
    return block;
  }

  /** Replaces a picture's description by the picture, if that has arrived. */
  private showPicture(stub: HTMLElement): void {
    const src = this.pictures.get(stub.title);
    if (!src) return;
    const picture = Object.assign(create("img"), { src, alt: stub.textContent });
    for (const { name, value } of stub.attributes) {
      if (name !== "class" && name !== "title") picture.setAttribute(name, value);
    }
    stub.replaceWith(picture);
  }
}

/** Forges disagree about punctuation, so only letters and digits count, as in `anchors.rs`. */
function slug(text: string): string {
  return text.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** An address is only ever a title, so the frame can neither load it nor navigate to it. */
function startElement(step: Opening): HTMLElement {
  if ("open" in step) return create(step.open[0] as keyof HTMLElementTagNameMap, "", step.open[1]);
  if ("list" in step) return Object.assign(create("ol"), { start: step.list });
  if ("link" in step) return Object.assign(create("a"), { title: step.link, role: "link" });
  return Object.assign(create("span", "", "picture"), { title: step.picture });
}
