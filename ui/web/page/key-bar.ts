// The row of keys that an on-screen keyboard lacks. style.css shows it only on touch screens.

import { create, element, isRepeated } from "./dom";
import type { Keyboard } from "./keyboard";
import { NO_MODIFIERS } from "./messages";

export function fillKeyBar(keyboard: Keyboard): void {
  const bar = element("key-bar");
  const add = (label: string, name: string, press: (event: MouseEvent) => void) => {
    const button = bar.appendChild(create("button", label));
    button.ariaLabel = name;
    button.addEventListener("click", (event) => {
      keyboard.commit();
      press(event);
    });
    return button;
  };
  const key = (label: string, name = label) =>
    add(label, name, () => {
      keyboard.send({ key: [name, NO_MODIFIERS] });
    });
  const action = (label: string, name: string) =>
    add(label, label, (event) => {
      // Unlike a key, which is tapped quickly to repeat it.
      if (!isRepeated(event)) keyboard.send({ action: name });
    });
  const modifier = (label: string, name: "ctrl" | "alt") => {
    add(label, label, () => {
      keyboard.latch(name);
    }).className = name;
  };
  key("Esc");
  key("Tab");
  modifier("Ctrl", "ctrl");
  modifier("Alt", "alt");
  key("←", "Left");
  key("↓", "Down");
  key("↑", "Up");
  key("→", "Right");
  action("Copy", "copy");
  action("Paste", "paste");
  action("Run", "execute");
  action("Look", "look");
  action("Commands", "palette");
  // The textarea must keep the focus, or the on-screen keyboard would close.
  bar.addEventListener("mousedown", (event) => {
    event.preventDefault();
  });
}
