// A list or a tree that has elements only for the rows near the visible ones. The browser scrolls
// it, and the model sends the rows for each position that it is told.

import { create, px } from "../dom";
import type { Reporter } from "../messages";
import type { List } from "./parts";
import { fill } from "./row";
import { add, isOutdated } from "./view";

/** Browsers limit the height of an element. A longer list scrolls faster than its scroll bar. */
const EXTENT_MAX = 8_000_000;

export class ListView {
  readonly element = create("div", "", "list");
  private readonly extent = add(this.element, "div", "extent");
  private readonly observer = new ResizeObserver(() => this.measure());
  private rows = new Map<number, HTMLElement>();
  private list: List | undefined;
  private rowHeight = 1;
  private height = 0;
  /** How far the list has scrolled, as if its height had no limit. */
  private offset = 0;
  private mustReveal = false;
  private reported = "";

  constructor(private readonly report: Reporter) {
    this.element.tabIndex = 0;
    this.element.addEventListener("scroll", () => this.follow(), { passive: true });
    this.observer.observe(this.element);
  }

  show(list: List): void {
    const old = this.list;
    const wasVisible = old?.current != null && this.distanceTo(old.current) === 0;
    this.mustReveal ||= list.reveal !== old?.reveal || (wasVisible && list.current !== old.current);
    this.list = list;
    Object.assign(this.element, { id: list.name, ariaLabel: list.label });
    // An empty tree or list is an error to a screen reader.
    this.element.role = list.count === 0 ? "group" : list.isTree ? "tree" : "listbox";
    const isMultiple = list.count > 0 && list.abilities.selectsSeveral;
    this.element.ariaMultiSelectable = isMultiple ? "true" : null;
    // The observer first reports at the next display frame, and the rows need their places now.
    if (!old) this.measureRow();
    this.showRows(list);
    if (this.mustReveal || list.count !== old?.count) this.fit();
  }

  remove(): void {
    this.observer.disconnect();
    this.element.remove();
  }

  private showRows(list: List): void {
    const old = this.rows;
    this.rows = new Map(list.rows.map(({ index }) => [index, old.get(index) ?? create("div")]));
    for (const [index, element] of old) if (!this.rows.has(index)) element.remove();
    let next = this.extent.firstElementChild;
    for (const row of list.rows) {
      const element = this.rows.get(row.index);
      if (!element) continue;
      if (element === next) next = element.nextElementSibling;
      else this.extent.insertBefore(element, next);
      const { count, isTree, abilities } = list;
      const contents = [row, row.index === list.current, isTree, !isTree && count, abilities];
      if (isOutdated(element, contents)) fill(element, row, list);
    }
    this.position();
  }

  private position(): void {
    const shift = this.offset * (1 - 1 / this.speed());
    for (const [index, { style }] of this.rows) style.top = px(index * this.rowHeight - shift);
  }

  private measure(): void {
    this.height = this.element.clientHeight;
    this.measureRow();
    this.fit();
  }

  private measureRow(): void {
    this.rowHeight = parseFloat(getComputedStyle(this.element).lineHeight) || 1;
  }

  /** Gives the list its length, and scrolls to the current row if that is due. */
  private fit(): void {
    const { count = 0, current = null } = this.list ?? {};
    this.extent.style.height = `min(${String(count)} * 1lh, ${px(EXTENT_MAX)})`;
    if (this.height === 0) return;
    if (this.mustReveal) {
      const distance = current === null ? -this.offset : this.distanceTo(current);
      // A distant row goes to the middle, so that it has context.
      const margin = Math.abs(distance) > this.height ? (Math.sign(distance) * this.height) / 2 : 0;
      if (distance !== 0) this.element.scrollTop = (this.offset + distance + margin) / this.speed();
    }
    this.mustReveal = false;
    this.follow();
    this.position();
  }

  /** Returns how far the list must scroll to show a row. */
  private distanceTo(index: number): number {
    const top = index * this.rowHeight - this.offset;
    return Math.trunc(Math.min(top, Math.max(top + this.rowHeight - this.height, 0)));
  }

  /** Returns how many pixels of rows pass for one of scrolling. */
  private speed(): number {
    const length = (this.list?.count ?? 0) * this.rowHeight;
    return length > EXTENT_MAX ? (length - this.height) / (EXTENT_MAX - this.height) : 1;
  }

  private follow(): void {
    this.offset = Math.max(this.element.scrollTop, 0) * this.speed();
    if (this.speed() > 1) this.position();
    const rows = (pixels: number) => Math.floor(pixels / this.rowHeight);
    const range: [string, number, number] = [
      this.list?.name ?? "",
      rows(this.offset),
      Math.max(rows(this.height), 1),
    ];
    if (this.height === 0 || String(range) === this.reported) return;
    this.reported = String(range);
    this.report({ browser: { scrolled: range } });
  }
}
