// Draws lines and blocks as backgrounds. A font's own glyphs would not fill the cell.

import type { CellSize } from "./cells";
import { px } from "./dom";

/** The characters that have an arm to each side, thin and thick. */
const ARMS = {
  left: ["─┐┘┤┬┴┼╮╯╴", "━┓┛┫┳┻╋╸"],
  right: ["─┌└├┬┴┼╭╰╶", "━┏┗┣┳┻╋╺"],
  up: ["│└┘├┤┴┼╯╰╵", "┃┗┛┣┫┻╋╹"],
  down: ["│┌┐├┤┬┼╭╮╷", "┃┏┓┣┫┳╋╻"],
};
const FROM_BOTTOM = "▁▂▃▄▅▆▇█";
const FROM_LEFT = "▏▎▍▌▋▊▉";
const SHADES = "░▒▓";

/** Left, top, right and bottom, in device pixels. */
type Edges = [number, number, number, number];

/** Returns the CSS background layers that draw a character, or "" if the font must do it. */
export function boxLayers(character: string, cell: CellSize): string {
  if (character < "─" || character > "▟") return "";
  const width = Math.round(cell.width * devicePixelRatio);
  const height = Math.round(cell.height * devicePixelRatio);
  const shade = 25 * (SHADES.indexOf(character) + 1);
  if (shade > 0) {
    const colour = `color-mix(in srgb, currentColor ${String(shade)}%, transparent)`;
    return layer([0, 0, width, height], colour);
  }
  const shapes = [...arms(character, width, height), ...blocks(character, width, height)];
  return shapes.map((edges) => layer(edges, "currentColor")).join();
}

function arms(character: string, width: number, height: number): Edges[] {
  return [0, 1].flatMap((weight) => {
    const stroke = Math.max(Math.floor(devicePixelRatio), 1) * (weight + 1);
    const [x, y] = [(width - stroke) >> 1, (height - stroke) >> 1];
    const all: [string[], Edges][] = [
      [ARMS.left, [0, y, x + stroke, y + stroke]],
      [ARMS.right, [x, y, width, y + stroke]],
      [ARMS.up, [x, 0, x + stroke, y + stroke]],
      [ARMS.down, [x, y, x + stroke, height]],
    ];
    return all.filter(([owners]) => owners[weight]?.includes(character)).map(([, edges]) => edges);
  });
}

function blocks(character: string, width: number, height: number): Edges[] {
  const share = (series: string, whole: number) =>
    Math.ceil((whole * (series.indexOf(character) + 1)) / 8);
  if (FROM_BOTTOM.includes(character)) {
    return [[0, height - share(FROM_BOTTOM, height), width, height]];
  }
  if (FROM_LEFT.includes(character)) return [[0, 0, share(FROM_LEFT, width), height]];
  if (character === "▀") return [[0, 0, width, height >> 1]];
  return character === "▐" ? [[width >> 1, 0, width, height]] : [];
}

function layer([left, top, right, bottom]: Edges, colour: string): string {
  const pair = (x: number, y: number) => `${px(x / devicePixelRatio)} ${px(y / devicePixelRatio)}`;
  const place = `${pair(left, top)} / ${pair(right - left, bottom - top)}`;
  return `linear-gradient(${colour}, ${colour}) ${place} no-repeat`;
}
