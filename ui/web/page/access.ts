// Sharing the session and logging out. Each happens only after a click on its card.

import { button, Card } from "./card";
import { create } from "./dom";
import { describe } from "./errors";
import { createViewersLink, type SharedLink } from "./login";
import type { Session } from "./session";

const SHARE_QUESTION =
  "Let someone watch this session? They will see its open files and terminals, except private " +
  "ones, until you revoke their access. They cannot change or run anything.";
const LOG_OUT_QUESTION =
  "Log this browser out? The session keeps running, but links that you have shared here end. " +
  "To return, you need a new link from `apex web start`.";
const LOOPBACK_HOST = /^(localhost|127\.[\d.]+|\[::1\])$/;

export async function share(): Promise<void> {
  const card = new Card();
  if ((await card.ask(SHARE_QUESTION, "Cancel", "Create link")) === "Cancel") return card.close();

  card.show("Creating the link…");
  try {
    showLink(card, await createViewersLink());
  } catch (error) {
    card.tell(`Cannot create a link: ${describe(error)}`);
  }
}

export async function logOut(session: Session): Promise<void> {
  const card = new Card();
  if ((await card.ask(LOG_OUT_QUESTION, "Cancel", "Log out")) === "Cancel") return card.close();

  if (session.logOut()) card.close();
  else card.tell("Cannot log out: the daemon has not confirmed all of your edits. Try again.");
}

function showLink(card: Card, { id, link, seconds }: SharedLink): void {
  const isLocal = LOOPBACK_HOST.test(new URL(link).hostname);
  const text =
    `This link works once, within ${String(seconds / 60)} minutes` +
    (isLocal ? ", and only on this machine. " : ". ") +
    `To end the access, run \`apex web revoke ${id}\`.`;

  const address = create("code", link);
  // It can be selected, in case the browser refuses the clipboard.
  address.onmousedown = (event) => event.stopPropagation();
  const copy = button("Copy link", () => {
    navigator.clipboard.writeText(link).then(
      () => (copy.textContent = "Copied"),
      () => (copy.textContent = "Not copied; select the link"),
    );
  });
  card.tell(text, address, copy);
}
