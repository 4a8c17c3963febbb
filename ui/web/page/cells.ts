// The contents of the screen, and arithmetic on its cells.

import type { Part } from "./controls/parts";
import type { Area, Frame, Region, Run, Style } from "./messages";

/** The size of a cell in CSS pixels. It is a whole number of device pixels. */
export interface CellSize {
  width: number;
  height: number;
}

export interface Point {
  x: number;
  y: number;
}

/** The sum of the frames so far. */
export class Contents {
  width = 0;
  rows: Run[][] = [];
  /** An unchanged part is the same object after the next frame. */
  parts = new Map<string, Part>();
  styles: Style[] = [];
  regions: Region[] = [];
  cursor: Point | null = null;
  cursorShape = 0;
  status = "";

  apply(frame: Frame): void {
    if (frame.isFresh) {
      this.rows = Array.from({ length: frame.height }, () => []);
      this.styles = [];
    }
    for (const style of frame.styles) this.styles.push(style);
    for (const [y, runs] of frame.rows) this.rows[y] = runs;
    const known = new Map([...this.parts, ...frame.parts]);
    this.parts = new Map();
    for (const name of frame.order) {
      const part = known.get(name);
      if (part) this.parts.set(name, part);
    }
    this.width = frame.width;
    this.cursor = frame.cursor && { x: frame.cursor[0], y: frame.cursor[1] };
    this.cursorShape = frame.cursorShape;
    this.regions = frame.regions;
    this.status = frame.status;
  }

  /** Returns the runs of each row of an area. */
  within(area: Area): Run[][] {
    const rows = this.rows.slice(area.y, area.y + area.height);
    return rows.map((runs) => slice(runs, area.x, area.width));
  }

  regionAt(point: Point): Region | undefined {
    return this.regions.find((region) => contains(region.body, point));
  }
}

export function contains(area: Area, { x, y }: Point): boolean {
  return x >= area.x && x < area.x + area.width && y >= area.y && y < area.y + area.height;
}

export function textOf(runs: Run[]): string {
  return runs.map(([text]) => text).join("");
}

/** Returns the part of a row that starts in `width` cells from `x`. */
export function slice(runs: Run[], x: number, width: number): Run[] {
  const part: Run[] = [];
  let start = 0;
  for (const run of runs) {
    const [text, cells, style, isSeries] = run;
    const step = isSeries ? cells / text.length : cells;
    const from = Math.ceil(Math.max(x - start, 0) / step);
    const to = Math.ceil(Math.min(x + width - start, cells) / step);
    if (from < to) {
      part.push(isSeries ? [text.slice(from, to), (to - from) * step, style, true] : run);
    }
    start += cells;
  }
  return part;
}
