// Animates scrolling. The model moves by whole rows; the screen's rows then slide to their new
// place, behind a cover that shows whatever surrounds the body.

import { type Point, slice, textOf } from "./cells";
import { element, px } from "./dom";
import type { Area, Region, Run } from "./messages";
import { RowList } from "./rows";
import type { Screen } from "./screen";

const SLIDE = { duration: 100, easing: "ease-out" };
/** How long after a turn of the wheel a frame may be its result. */
const EXPECTED_MS = 250;

export class Glide {
  private readonly surround = new RowList(element("surround"));
  private readonly departing = new RowList(element("departed"));
  private readonly isUnwanted = matchMedia("(prefers-reduced-motion: reduce)");
  private target: { region: Region; direction: number; until: number } | undefined;
  /** The body's rows in the last frame. */
  private rows: Run[][] = [];
  /** The rows that have left the body, but are still sliding out. */
  private departed: Run[][] = [];
  private slide: { animation: Animation; distance: number } | undefined;

  constructor(private readonly screen: Screen) {
    screen.onPaint(this.onPaint);
    for (const type of ["keydown", "mousedown", "resize"]) addEventListener(type, this.stop, true);
  }

  /** Announces that the body at a cell is about to scroll down, or up if `rows` is negative. */
  expect(at: Point, rows: number): void {
    const region = this.screen.contents.regionAt(at);
    const direction = Math.sign(rows);
    if (!region || this.isUnwanted.matches) return;
    if (region.window !== this.target?.region.window || direction !== this.target.direction) {
      this.stop();
      this.rows = this.screen.contents.within(areaOf(region));
    }
    this.target = { region, direction, until: performance.now() + EXPECTED_MS };
  }

  private readonly stop = () => {
    this.target = undefined;
    this.finish();
  };

  private readonly finish = () => {
    this.slide?.animation.cancel();
    this.slide = undefined;
    this.departed = [];
    this.screen.element.classList.toggle("gliding", false);
  };

  private readonly onPaint = () => {
    if (!this.target) return;
    const { region, direction, until } = this.target;
    const area = areaOf(region);
    const [before, after] = [this.rows, this.screen.contents.within(area)];
    const text = (runs: Run[]) => textOf(slice(runs, region.text.x - area.x, region.text.width));
    const count = direction > 0 ? shift(before, after, text) : shift(after, before, text);
    if (count === undefined || performance.now() > until) {
      this.stop();
      return;
    }
    this.rows = after;
    if (count > 0) {
      const { height } = this.screen.cell;
      const distance = Math.min(this.remaining() + count * height, area.height * height);
      const visibleCount = Math.ceil(distance / height);
      this.departed =
        direction > 0
          ? [...this.departed, ...before.slice(0, count)].slice(-visibleCount)
          : [...before.slice(-count), ...this.departed].slice(0, visibleCount);
      this.showDeparted(area, direction);
      this.animate(distance, direction);
    }
    if (this.slide) this.showSurround(area);
  };

  /** Returns how far the rows still have to slide, in pixels. */
  private remaining(): number {
    const progress = this.slide?.animation.effect?.getComputedTiming().progress ?? 1;
    return (this.slide?.distance ?? 0) * (1 - progress);
  }

  /** The compositor runs it, in steps of a device pixel so that the text stays sharp. */
  private animate(distance: number, direction: number): void {
    const steps = Math.round(distance * devicePixelRatio);
    const start = {
      translate: `0 ${px((direction * steps) / devicePixelRatio)}`,
      easing: `steps(${String(steps)})`,
    };
    this.slide?.animation.cancel();
    const animation = element("sheet").animate([start, { translate: "0 0" }], SLIDE);
    animation.onfinish = () => {
      if (this.slide?.animation === animation) this.finish();
    };
    this.slide = { animation, distance };
    this.screen.element.classList.toggle("gliding", true);
  }

  private showDeparted(area: Area, direction: number): void {
    const { cell, painter } = this.screen;
    const y = direction > 0 ? area.y - this.departed.length : area.y + area.height;
    const place = `${px(y * cell.height)} 0 auto ${px(area.x * cell.width)}`;
    element("departed").style.inset = place;
    this.departing.show(this.departed, painter);
  }

  private showSurround({ x, y, width, height }: Area): void {
    const { cell, contents, painter } = this.screen;
    const blank: Run = [" ".repeat(width), width, 0, true];
    const rows = contents.rows.map((runs, index) => {
      if (index < y || index >= y + height) return runs;
      const [left, right] = [slice(runs, 0, x), slice(runs, x + width, Infinity)];
      return left.every(isBlank) && right.every(isBlank) ? [] : [...left, blank, ...right];
    });
    this.surround.show(rows, painter);
    // A clipping path with a hole would make the compositor mask the whole screen in each frame.
    const beyond = (length: number) => `calc(100% - ${px(length)})`;
    element("surround").style.backgroundSize = [
      `100% ${px(y * cell.height)}`,
      `${beyond((x + width) * cell.width)} 100%`,
      `100% ${beyond((y + height) * cell.height)}`,
      `${px(x * cell.width)} 100%`,
    ].join();
  }
}

/** Returns the cells that scroll: the body without its scroll bar. */
function areaOf({ body }: Region): Area {
  return { ...body, x: body.x + 1, width: body.width - 1 };
}

/** Returns whether a run shows only the page's background. */
function isBlank([text, , style]: Run): boolean {
  return style === 0 && text.trim() === "";
}

/** Returns by how many rows `lower` shows the same text further down, if it does. */
function shift(upper: Run[][], lower: Run[][], text: (runs: Run[]) => string): number | undefined {
  const [above, below] = [upper.map(text), lower.map(text)];
  const fits = (count: number) => above.slice(count).every((row, y) => row === below[y]);
  return [...above.keys()].find(fits);
}
