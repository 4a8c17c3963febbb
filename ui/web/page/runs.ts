// Divides a run into as few elements as keep each character in its cells.

import { boxLayers } from "./boxes";
import type { CellSize } from "./cells";
import { create, px } from "./dom";
import type { Run } from "./messages";
import { styleClass } from "./styles";

const ASCII = /^[ -~]*$/;
/** Letters whose order, shape and advance do not depend on their neighbours. */
const SEPARATE = /(?=\p{L})[\p{sc=Latn}\p{sc=Grek}\p{sc=Cyrl}\p{sc=Han}ぁ-ヾ가-힣]|[ -~]/u;
/** Several of these look like one that is wider. */
const STRETCHED = "─━▀▁▂▃▄▅▆▇█░▒▓";
const FACES = ["", "bold", "italic", "italic bold"];

/** What one element shows. */
export interface Piece {
  text: string;
  className: string;
  /** These are CSS values, which only a box has. */
  width?: string;
  spacing?: string;
  layers?: string;
}

/** Serves one font and one size of cell. */
export class RunPainter {
  private readonly advances = new Map<string, number>();
  private readonly faces = FACES.map((face) => {
    const { fontSize, fontFamily } = getComputedStyle(document.body);
    const context = create("canvas").getContext("2d");
    if (context) context.font = `${face} ${fontSize} ${fontFamily}`;
    return context;
  });

  constructor(private readonly cell: CellSize) {}

  paint([text, cells, style, isSeries]: Run): Piece[] {
    if (ASCII.test(text)) return [{ text, className: styleClass(style) }];
    if (!isSeries) return [this.box(text, cells, style)];
    const step = cells / text.length;
    return this.split(text).map((piece) => {
      const advance = this.advance(piece.charAt(0));
      if (step === 1 && advance === this.advance("M")) {
        return { text: piece, className: styleClass(style) };
      }
      const box = this.box(piece, piece.length * step, style);
      if (piece.length > 1 && advance > 0) box.spacing = px(step * this.cell.width - advance);
      return box;
    });
  }

  /** Splits a series where the advance changes, as it may where another font takes over. */
  private split(text: string): string[] {
    const pieces = [];
    let start = 0;
    for (let end = 1; end < text.length; end++) {
      const [last, next] = [text.charAt(end - 1), text.charAt(end)];
      if (this.advance(last) === this.advance(next)) continue;
      if (last === next && STRETCHED.includes(next)) continue;
      pieces.push(text.slice(start, end));
      start = end;
    }
    return [...pieces, text.slice(start)];
  }

  /** Returns a character's advance, or NaN if it depends on the face or on the neighbours. */
  private advance(character: string): number {
    let advance = this.advances.get(character);
    if (advance === undefined) {
      const faces = SEPARATE.test(character) ? this.faces : [];
      const [first = NaN, ...others] = faces.map((face) => face?.measureText(character).width);
      advance = others.every((other) => other === first) ? first : NaN;
      this.advances.set(character, advance);
    }
    return advance;
  }

  /** A box has a fixed width, so its glyphs cannot move the rest of the row. */
  private box(text: string, cells: number, style: number): Piece {
    const size = { ...this.cell, width: cells * this.cell.width };
    const layers = boxLayers(text.charAt(0), size);
    const className = `${styleClass(style)} glyph${layers && " drawn"}`;
    return { text, className, width: px(size.width), layers };
  }
}
