// A box in the page's corner, with a text and buttons. It never takes the keyboard, so a key that
// is meant for a file cannot answer its question.

import { create, element, onPress } from "./dom";

export class Card {
  private readonly element = element("transfers").appendChild(create("div"));
  protected readonly text = create("p");

  constructor() {
    this.element.onmousedown = (event) => event.preventDefault();
  }

  show(text: string, ...controls: HTMLElement[]): void {
    this.text.textContent = text;
    this.element.replaceChildren(this.text, ...controls);
  }

  /** Resolves to the answer that the user clicks. */
  ask(question: string, ...answers: string[]): Promise<string> {
    return new Promise((resolve) => {
      this.show(question, ...answers.map((answer) => button(answer, () => resolve(answer))));
    });
  }

  /** Shows a text until the user closes it. */
  tell(text: string, ...controls: HTMLElement[]): void {
    this.show(text, ...controls, button("Close", this.close));
  }

  readonly close = () => {
    this.element.remove();
  };
}

export function button(label: string, act: () => void): HTMLButtonElement {
  const created = create("button", label);
  onPress(created, act);
  return created;
}
