// The page's side of the protocol in ui/cli/src/web/transfer.rs.

import { connectForTransfer, type Link } from "./login";
import type { Bytes, FilePlace } from "./messages";

const GREETING = "apex-transfer 1";
const NEWLINE = 10;
const PIECE_LEN = 128 << 10;
/** The most pieces on their way. More would delay the editor's own socket on a slow link. */
const PIECE_COUNT_MAX = 4;
/** A download is gathered in blobs of this many messages, which a browser can keep on its disk. */
const BLOB_MESSAGE_COUNT = 256;

type Progress = (fraction: number) => void;

export class TransferLink {
  private link: Link | undefined;
  private readonly received: Bytes[] = [];
  private ending: string | undefined;
  private wake: (() => void) | undefined;

  async open(): Promise<void> {
    this.link = await connectForTransfer({
      onBytes: (bytes) => {
        this.received.push(bytes);
        this.wake?.();
      },
      onClose: (reason) => this.close(reason),
    });
    while ((await this.line()) !== GREETING);
  }

  /** Ends the transfer. The server discards an incomplete upload. */
  close(reason: string): void {
    this.ending ??= reason;
    this.link?.close();
    this.wake?.();
  }

  find(place: FilePlace): Promise<{ path: string; directory: string }> {
    return this.ask({ find: place });
  }

  /** Starts an upload, unless the file exists. `unkept` says why the history could not keep it. */
  create(path: string): Promise<{ type: "done" | "exists"; unkept?: string }> {
    return this.ask({ create: path });
  }

  replace(path: string): Promise<unknown> {
    return this.ask({ replace: path });
  }

  /** Sends the contents of the upload that has started, and completes it. */
  async write(file: File, progress: Progress): Promise<void> {
    const count = Math.ceil(file.size / PIECE_LEN);
    let sent = 0;
    for (let written = 0; written < count; written++) {
      progress(written / count);
      for (; sent < Math.min(written + PIECE_COUNT_MAX, count); sent++) {
        const piece = await file.slice(sent * PIECE_LEN, (sent + 1) * PIECE_LEN).arrayBuffer();
        this.send({ write: piece.byteLength });
        this.link?.send(new Uint8Array(piece));
      }
      await this.reply();
    }
    // A file that has vanished can report a size of 0, but reading it fails.
    if (count === 0) await file.arrayBuffer();
    await this.ask("commit");
  }

  async read(path: string, progress: Progress): Promise<Blob> {
    const { len } = await this.ask<{ len: number }>({ read: path });
    const blobs: Blob[] = [];
    const pieces: Bytes[] = [];
    for (let done = 0; done < len; ) {
      progress(done / len);
      const piece = await this.next();
      done += piece.length;
      pieces.push(piece);
      if (pieces.length === BLOB_MESSAGE_COUNT) blobs.push(new Blob(pieces.splice(0)));
    }
    return new Blob([...blobs, ...pieces], { type: "application/octet-stream" });
  }

  private ask<Reply>(request: unknown): Promise<Reply> {
    this.send(request);
    return this.reply();
  }

  private send(request: unknown): void {
    this.link?.send(new TextEncoder().encode(`${JSON.stringify(request)}\n`));
  }

  private async reply<Reply>(): Promise<Reply> {
    const reply = JSON.parse(await this.line()) as Reply & { reason?: string };
    if (reply.reason !== undefined) throw new Error(reply.reason.replace(/ \(os error \d+\)/, ""));
    return reply;
  }

  private async line(): Promise<string> {
    const decoder = new TextDecoder();
    let line = "";
    for (;;) {
      const bytes = await this.next();
      const end = bytes.indexOf(NEWLINE);
      if (end >= 0) {
        this.received.unshift(bytes.subarray(end + 1));
        return line + decoder.decode(bytes.subarray(0, end));
      }
      line += decoder.decode(bytes, { stream: true });
    }
  }

  private async next(): Promise<Bytes> {
    for (;;) {
      const bytes = this.received.shift();
      if (bytes) return bytes;
      if (this.ending !== undefined) throw new Error(this.ending);
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
  }
}
