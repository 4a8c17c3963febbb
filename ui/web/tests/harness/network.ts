import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";

/** A TCP relay in front of a gateway, which a test can delay and cut. */
export class Network {
  /** The delay in each direction. */
  delayMs = 0;
  /** The number of bytes that have reached the browser. */
  downloadedLen = 0;
  /** A connection stalls for good when it has carried this many bytes to the browser. */
  stallsAtLen = Infinity;
  #isCut = false;
  #port = 0;
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer({ noDelay: true }, (browser) => this.#relay(browser));

  /** Returns a link that leads through this relay. */
  async route(link: string): Promise<string> {
    if (!this.#server.listening) await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const url = new URL(link);
    this.#port = Number(url.port);
    url.port = String((this.#server.address() as AddressInfo).port);
    return url.href;
  }

  /** Drops every connection, and refuses new ones until `restore`. */
  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  restore(): void {
    this.#isCut = false;
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  #relay(browser: Socket): void {
    if (this.#isCut) return void browser.destroy();
    const gateway = connect({ host: "127.0.0.1", port: this.#port, noDelay: true });
    gateway.on("data", (bytes) => (this.downloadedLen += bytes.length));
    gateway.on("data", () => {
      if (gateway.bytesRead >= this.stallsAtLen) gateway.pause();
    });
    this.#copy(browser, gateway);
    this.#copy(gateway, browser);
  }

  #copy(from: Socket, to: Socket): void {
    // Timers of equal length fire in order.
    const later = (action: () => void): void => {
      if (this.delayMs === 0) action();
      else setTimeout(action, this.delayMs);
    };
    this.#sockets.add(from);
    from.on("data", (bytes) => later(() => to.write(bytes)));
    from.on("error", () => from.destroy());
    from.on("close", () => {
      this.#sockets.delete(from);
      later(() => to.end());
    });
  }
}
