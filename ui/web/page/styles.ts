// Turns the model's styles into CSS classes, and follows the system's light or dark mode.

import type { Reporter, Rgb, Style } from "./messages";

/** The page's background in each mode, as in style.css. */
const DARK: Rgb = [0x1c, 0x1e, 0x24];
const LIGHT: Rgb = [0xff, 0xff, 0xff];

export function watchColourScheme(report: Reporter): void {
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const update = () => {
    report({ background: dark.matches ? DARK : LIGHT });
  };
  dark.addEventListener("change", update);
  update();
}

export function styleClass(number: number): string {
  return `s${String(number)}`;
}

export class Stylesheet {
  private readonly sheet = new CSSStyleSheet();
  private styles: Style[] = [];

  constructor() {
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, this.sheet];
  }

  /** Adds the rules that are missing. A list other than the last one replaces them all. */
  update(styles: Style[]): void {
    const [plain] = styles;
    if (!plain) return;
    if (styles !== this.styles) {
      this.styles = styles;
      this.sheet.replaceSync("");
      colourPage(plain);
    }
    for (let number = this.sheet.cssRules.length; number < styles.length; number++) {
      const rule = declarations(styles[number] ?? plain, plain);
      this.sheet.insertRule(`.${styleClass(number)} { ${rule} }`, number);
    }
  }
}

function colourPage({ foreground, background }: Style): void {
  const root = document.documentElement.style;
  root.setProperty("--foreground", foreground && css(foreground));
  root.setProperty("--background", background && css(background));
  const titleBar = document.querySelector('meta[name="theme-color"]');
  if (background) titleBar?.setAttribute("content", css(background));
}

/** Returns a style's foreground and background. */
export function colourOf(style: Style | undefined): [string, string] {
  const has = (attribute: string) => style?.attributes.includes(attribute);
  let foreground = style?.foreground ? css(style.foreground) : "var(--foreground)";
  let background = style?.background ? css(style.background) : "var(--background)";
  if (has("inverse")) [foreground, background] = [background, foreground];
  if (has("dim")) foreground = `color-mix(in srgb, ${foreground} 65%, ${background})`;
  return [foreground, background];
}

function declarations(style: Style, plain: Style): string {
  const has = (attribute: string) => style.attributes.includes(attribute);
  const [foreground, background] = colourOf(style);
  // A needless background would cut off the overhang of the italics before it.
  const isPlain = !has("inverse") && String(style.background) === String(plain.background);
  const shape = ["wavy", "double"].find(has) ?? (has("underline") ? "solid" : "");
  const lines = `${shape && "underline"} ${has("struck") ? "line-through" : ""}`.trim();
  return [
    `color: ${has("hidden") ? "transparent" : foreground}`,
    !isPlain && `background-color: ${background}`,
    has("bold") && "font-weight: bold",
    has("italic") && "font-style: italic",
    lines && `text-decoration: ${lines} ${shape} ${style.underline ? css(style.underline) : ""}`,
  ]
    .filter(Boolean)
    .join("; ");
}

function css(colour: Rgb): string {
  return `rgb(${colour.join(" ")})`;
}
