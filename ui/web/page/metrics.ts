// Fits the grid to the window, the font and the zoom.

import type { CellSize } from "./cells";
import { create, element, px } from "./dom";

/** On a touch screen, two rows are as high as a finger needs. */
const LINE_SPACING = matchMedia("(pointer: coarse)").matches ? 1.47 : 1.32;
const SAMPLE = "M".repeat(100);
/** Keeps the frames of a window that is zoomed far out small. */
const COUNT_MAX = 1000;

/**
 * Calls `onChange` now, and whenever the cells or their number may have changed. Returns a function
 * to call after a change of font.
 */
export function watchMetrics(
  onChange: (cell: CellSize, columns: number, rows: number) => void,
): () => void {
  const screen = element("screen");
  const update = () => {
    followKeyboard();
    const cell = measure(screen);
    const { width, height } = screen.getBoundingClientRect();
    const count = (room: number) => Math.min(Math.max(Math.floor(room + 0.01), 1), COUNT_MAX);
    onChange(cell, count(width / cell.width), count(height / cell.height));
  };
  const watchDensity = () => {
    update();
    const current = matchMedia(`(resolution: ${String(devicePixelRatio)}dppx)`);
    current.addEventListener("change", watchDensity, { once: true });
  };
  new ResizeObserver(update).observe(screen);
  visualViewport?.addEventListener("resize", update);
  watchDensity();
  return update;
}

/** Safari lays its on-screen keyboard over the page instead of shrinking it. */
function followKeyboard(): void {
  if (!visualViewport) return;
  const height = visualViewport.height * visualViewport.scale;
  document.body.style.height = height < innerHeight - 1 ? px(height) : "";
}

/** Rounds cells to device pixels, so that lines are crisp and backgrounds have no seams. */
function measure(screen: HTMLElement): CellSize {
  const sample = document.body.appendChild(create("span", SAMPLE, "sample"));
  const advance = sample.getBoundingClientRect().width / SAMPLE.length;
  sample.remove();
  const snap = (length: number) =>
    Math.max(Math.round(length * devicePixelRatio), 1) / devicePixelRatio;
  const fontSize = parseFloat(getComputedStyle(screen).fontSize);
  const cell = { width: snap(advance), height: snap(fontSize * LINE_SPACING) };
  const root = document.documentElement.style;
  root.setProperty("--cell-width", px(cell.width));
  root.setProperty("--cell-height", px(cell.height));
  root.setProperty("--spacing", px(cell.width - advance));
  return cell;
}
