// Uploads and downloads. Each has a card with its progress, its questions and its result.

import { Card } from "./card";
import { create, onPress } from "./dom";
import { describe } from "./errors";
import type { Sources } from "./file-sources";
import type { FilePlace } from "./messages";
import { TransferLink } from "./transfer-link";

/** How long a card shows a success. */
const RESULT_MS = 5000;
/** How long the browser has to start saving a download. */
const SAVE_MS = 60_000;

let runningCount = 0;

export function hasTransfers(): boolean {
  return runningCount > 0;
}

export function upload(place: FilePlace, sources: Sources): void {
  void new TransferCard("upload").run(async (card, link) => {
    const directory = (await link.find(place)).directory.replace(/\/?$/, "/");
    const names: string[] = [];
    let answer = "";
    for await (const [name, file] of sources) {
      const path = directory + name;
      card.begin(`Uploading ${name}`, name);
      const { type, unkept } = await link.create(path);
      if (type === "exists") {
        const question = `${name} already exists in ${directory}. Replace it?`;
        if (unkept !== undefined && answer !== "Skip all") {
          const warning = `${question} No copy can be kept: ${unkept}.`;
          if ((await card.ask(warning, "Skip", "Replace")) === "Skip") continue;
        } else {
          if (!answer.endsWith(" all")) {
            answer = await card.ask(question, "Skip", "Skip all", "Replace", "Replace all");
          }
          if (answer.startsWith("Skip")) continue;
        }
        card.begin(`Replacing ${name}`, name);
        await link.replace(path);
      }
      await link.write(file, card.advance);
      names.push(name);
    }
    if (names.length === 0) return "Nothing was uploaded";
    return `Uploaded ${names.length === 1 ? names[0] : `${names.length} files`} to ${directory}`;
  });
}

export function download(place: FilePlace): void {
  void new TransferCard("download").run(async (card, link) => {
    const { path } = await link.find(place);
    const name = path.slice(path.lastIndexOf("/") + 1);
    card.begin(`Downloading ${name}`, name);
    const href = URL.createObjectURL(await link.read(path, card.advance));
    Object.assign(create("a"), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
    return `Downloaded ${name}`;
  });
}

class TransferCard extends Card {
  private readonly bar = create("progress");
  private readonly cancel = create("button", "Cancel");
  private subject = "";

  constructor(private readonly verb: string) {
    super();
  }

  /** Shows the work until it ends, and then the text that it returns or its error. */
  async run(work: (card: TransferCard, link: TransferLink) => Promise<string>): Promise<void> {
    const link = new TransferLink();
    onPress(this.cancel, () => {
      link.close("cancelled");
      this.close();
    });
    this.begin("Connecting…", "the file");
    runningCount++;
    try {
      await link.open();
      this.show(await work(this, link));
      setTimeout(this.close, RESULT_MS);
    } catch (error) {
      this.tell(`Cannot ${this.verb} ${this.subject}: ${describe(error)}`);
    }
    runningCount--;
    link.close("finished");
  }

  begin(text: string, subject: string): void {
    this.subject = subject;
    // Replacing the button between a press and its release would lose the click.
    if (this.bar.isConnected) this.text.textContent = text;
    else this.show(text, this.bar, this.cancel);
  }

  readonly advance = (fraction: number) => {
    this.bar.value = fraction;
  };
}
