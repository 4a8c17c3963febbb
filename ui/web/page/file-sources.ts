// The user's own files, from a drop or from the browser's file picker.

import { targetAt } from "./controls/presses";
import { element } from "./dom";
import type { Reporter } from "./messages";
import { cellAt } from "./mouse";
import type { Screen } from "./screen";

/** Files with their relative paths. */
export type Sources = AsyncIterable<[name: string, file: File]>;
type Item = File | FileSystemEntry | null;

export class FileSources {
  /** The drops for which the model has yet to name a directory. */
  private readonly drops = new Map<number, Item[]>();
  private serial = 0;

  constructor(
    screen: Screen,
    private readonly report: Reporter,
  ) {
    // The cover also takes the drops on a preview, whose frame would open the file instead.
    const cover = element("drop");
    const onDrag = (event: DragEvent) => {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      cover.hidden = false;
    };
    addEventListener("dragenter", onDrag);
    addEventListener("dragover", onDrag);
    for (const type of ["dragleave", "pointermove"]) {
      cover.addEventListener(type, () => (cover.hidden = true));
    }
    addEventListener("drop", (event) => {
      event.preventDefault();
      cover.hidden = true;
      const files = Array.from(event.dataTransfer?.items ?? []).filter((it) => it.kind === "file");
      if (files.length === 0) return;
      this.drops.set(++this.serial, files.map(itemOf));
      const { x, y } = cellAt(screen.locate(event));
      const target = targetAt(document.elementFromPoint(event.clientX, event.clientY));
      report({ browser: { dropped: [x, y, target?.control ?? null, this.serial] } });
    });
  }

  /** Passes on the files of a drop, or else those that the user picks. */
  take(drop: number | null, use: (sources: Sources) => void): void {
    if (drop !== null) {
      use(walk(this.drops.get(drop) ?? [], ""));
      this.drops.delete(drop);
      return;
    }
    const picker = element("picker") as HTMLInputElement;
    picker.value = "";
    picker.onchange = () => use(walk(Array.from(picker.files ?? []), ""));
    try {
      picker.showPicker();
    } catch {
      this.report({ failed: "the browser did not open its file picker; try again, or drop files" });
    }
  }
}

function itemOf(dropped: DataTransferItem): Item {
  const entry = dropped.webkitGetAsEntry();
  return entry?.isDirectory ? entry : dropped.getAsFile();
}

async function* walk(items: Item[], prefix: string): Sources {
  for (const item of items) {
    if (item instanceof File) {
      yield [prefix + item.name, item];
    } else if (item?.isFile) {
      const entry = item as FileSystemFileEntry;
      yield [prefix + item.name, await new Promise<File>(entry.file.bind(entry))];
    } else if (item) {
      // A reader returns about a hundred entries at a time.
      const reader = (item as FileSystemDirectoryEntry).createReader();
      for (;;) {
        const entries = await new Promise<FileSystemEntry[]>(reader.readEntries.bind(reader));
        if (entries.length === 0) break;
        yield* walk(entries, `${prefix}${item.name}/`);
      }
    }
  }
}
