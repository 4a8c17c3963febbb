// The parts of the screen that are elements. ui/model/src/browser/parts.rs explains them.

import type { Area } from "../messages";

/** The model's name for a control, which the page only returns. */
export type Token = string;

export type Gesture =
  | "click"
  | "menu"
  | "close"
  | "toggle"
  | "check"
  | "mark"
  | "extend"
  | "drag"
  | "drop"
  | "enter"
  | { to: number }
  | { select: [anchor: number, head: number] }
  | { page: boolean };

/** The length of a scroll bar. */
export const WHOLE = 10_000;

export type Span = [text: string, style: number];

export interface Button {
  label: string;
  text: string;
  icon: string;
  key: string;
  control: Token | null;
  isCurrent: boolean;
  isModified: boolean;
  canClose: boolean;
}

export interface Group {
  heading: string;
  buttons: Button[];
}

export interface Table {
  check: "true" | "false" | "mixed" | null;
  isMarked: boolean;
  columns: Span[][];
  widths: number[];
}

export interface Row {
  index: number;
  control: Token;
  style: number;
  icon: string;
  text: Span[];
  detail: Span[];
  table: Table;
  place: [level: number, position: number, size: number] | null;
  isExpanded: boolean | null;
  buttons: Button[];
}

export interface List {
  name: string;
  label: string;
  isTree: boolean;
  hasMenu: boolean;
  abilities: { selectsSeveral: boolean; canDrag: boolean };
  count: number;
  current: number | null;
  reveal: string;
  rows: Row[];
}

export interface Field {
  control: Token;
  label: string;
  text: string;
  selection: [anchor: number, head: number];
  isActive: boolean;
  hint: string;
}

export interface Excerpt {
  path: string;
  lines: [number: number, spans: Span[]][];
  target: number;
}

/** The contents of each kind of part. */
export interface Parts {
  frame: { colours: [name: string, style: number][]; hasBars: boolean; hasLauncher: boolean };
  bar: { area: Area | null; label: string; areTabs: boolean; buttons: Button[] };
  message: { text: string; isAlarm: boolean; isWhole: boolean };
  title: {
    area: Area;
    control: Token;
    isFocused: boolean;
    tabs: Button[];
    note: Span[];
    buttons: Button[];
  };
  panel: {
    area: Area;
    control: Token;
    isFocused: boolean;
    isStale: boolean;
    list: List;
    hints: Button[];
  };
  scrollBar: { area: Area; control: Token; thumb: [start: number, end: number] };
  dropZone: { area: Area; control: Token };
  divider: { area: Area; isVertical: boolean; control: Token | null };
  start: { area: Area; groups: Group[] };
  menu: { title: string; groups: Group[]; buttons: Button[] };
  dialog: {
    seat: "top" | "corner" | "line" | "question" | "below" | "above";
    cell: [x: number, y: number] | null;
    title: string;
    origin: string;
    text: Span[];
    scroll: [position: number, end: number];
    choices: Button[];
    fields: Field[];
    list: List | null;
    preview: Excerpt | null;
    note: string;
    buttons: Button[];
    dismiss: Token | null;
  };
}

export type Part = { [Kind in keyof Parts]: { kind: Kind } & Parts[Kind] }[keyof Parts];
