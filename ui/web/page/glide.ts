// Animates scrolling. The model moves by whole rows; a copy of the body covers it and slides there.

import { type Point, slice, textOf } from "./cells";
import { create, element, px } from "./dom";
import type { Area, Region, Run } from "./messages";
import { RowList } from "./rows";
import type { Screen } from "./screen";

/** The time in which the remaining distance shrinks to a third. */
const DECAY_MS = 45;
/** How long after a turn of the wheel a frame may be its result. */
const EXPECTED_MS = 250;

export class Glide {
  private readonly cover = element("glide");
  private readonly strip = this.cover.appendChild(create("div"));
  private readonly copy = new RowList(this.strip);
  private readonly isUnwanted = matchMedia("(prefers-reduced-motion: reduce)");
  private target: { region: Region; direction: number; until: number } | undefined;
  /** The body's rows in the last frame. */
  private rows: Run[][] = [];
  /** The rows that have left the body, but are still sliding out. */
  private departed: Run[][] = [];
  /** How far the copy is below its final place, in pixels. */
  private offset = 0;
  private animation: number | undefined;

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
    if (this.animation !== undefined) cancelAnimationFrame(this.animation);
    this.target = this.animation = undefined;
    this.hide();
  };

  private hide(): void {
    this.cover.hidden = true;
    this.departed = [];
    this.offset = 0;
  }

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
    this.departed =
      direction > 0
        ? [...this.departed, ...before.slice(0, count)].slice(-area.height)
        : [...before.slice(before.length - count), ...this.departed].slice(0, area.height);
    const distance = Math.abs(this.offset) + count * this.screen.cell.height;
    this.offset = direction * Math.min(distance, this.departed.length * this.screen.cell.height);
    if (this.offset !== 0) this.show(area, direction);
  };

  private show(area: Area, direction: number): void {
    const { width, height } = this.screen.cell;
    const { style } = this.cover;
    [style.left, style.top] = [px(area.x * width), px(area.y * height)];
    [style.width, style.height] = [px(area.width * width), px(area.height * height)];
    const visibleCount = Math.ceil(Math.abs(this.offset) / height);
    const above = direction > 0 ? this.departed.slice(-visibleCount) : [];
    const below = direction > 0 ? [] : this.departed.slice(0, visibleCount);
    this.copy.show([...above, ...this.rows, ...below], this.screen.cell);
    this.strip.style.marginTop = px(-above.length * height);
    this.cover.hidden = false;
    this.place();
    if (this.animation === undefined) this.animate(performance.now());
  }

  private animate(since: number): void {
    this.animation = requestAnimationFrame((now) => {
      this.offset *= Math.exp(-Math.max(now - since, 0) / DECAY_MS);
      this.place();
      this.animation = undefined;
      if (Math.abs(this.offset) < 0.5) this.hide();
      else this.animate(now);
    });
  }

  private place(): void {
    const offset = Math.round(this.offset * devicePixelRatio) / devicePixelRatio;
    this.strip.style.translate = `0 ${px(offset)}`;
  }
}

/** Returns the cells that scroll: the body without its scroll bar. */
function areaOf({ body }: Region): Area {
  return { ...body, x: body.x + 1, width: body.width - 1 };
}

/** Returns by how many rows `lower` shows the same text further down, if it does. */
function shift(upper: Run[][], lower: Run[][], text: (runs: Run[]) => string): number | undefined {
  const [above, below] = [upper.map(text), lower.map(text)];
  const fits = (count: number) => above.slice(count).every((row, y) => row === below[y]);
  return [...above.keys()].find(fits);
}
