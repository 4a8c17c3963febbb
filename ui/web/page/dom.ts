// Finds and creates elements. Text is only ever set as text.

/** Returns an element of index.html. */
export function element(id: string): HTMLElement {
  const found = document.getElementById(id);
  if (!found) throw new Error(`the page has no #${id}`);
  return found;
}

export function create<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  text = "",
  className = "",
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag);
  created.textContent = text;
  if (className) created.className = className;
  return created;
}

/** Sets an element's text unless it has that text, which a screen reader would read again. */
export function setText(target: Element, text: string): void {
  if (target.textContent === text) return;

  // Unlike a new node, a changed one keeps its style and its box.
  const node = target.firstChild;
  if (text && node instanceof Text && !node.nextSibling) node.data = text;
  else target.textContent = text;
}

/** Sets or removes an attribute, unless it has that value. */
export function setAttribute(target: Element, name: string, value: string | undefined): void {
  if (value === undefined) target.removeAttribute(name);
  else if (target.getAttribute(name) !== value) target.setAttribute(name, value);
}

/** Returns whether a click is the second or a later one of a double or a triple click. */
export function isRepeated(event: MouseEvent): boolean {
  return event.detail > 1;
}

/** Makes a button act once on a double click, and not at all if only its second half hits. */
export function onPress(button: HTMLElement, act: () => void): void {
  button.onclick = (event) => {
    if (!isRepeated(event)) act();
  };
}

export function px(length: number): string {
  return `${String(length)}px`;
}
