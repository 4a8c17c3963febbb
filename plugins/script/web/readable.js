// ReadableStream, with default readers and async iteration.

/** The chunks of a stream. Its source gets it as the controller. */
class Queue {
  #source;
  #highWaterMark;
  /** @type {unknown[]} */
  #chunks = [];
  /** @type {Array<{resolve(result: ReadResult<any>): void, reject(reason: unknown): void}>} */
  #reads = [];
  #isClosed = false;
  /** @type {{reason: unknown} | undefined} */
  #failure;
  /** Whether `start` or `pull` is running. */
  #isBusy = false;
  #needsPull = true;

  /**
   * @param {StreamSource<any>} source
   * @param {number} highWaterMark
   */
  constructor(source, highWaterMark) {
    this.#source = source;
    this.#highWaterMark = highWaterMark;
    this.#run(() => source.start?.(this));
  }

  get desiredSize() {
    return this.#highWaterMark - this.#chunks.length;
  }

  /** @param {unknown} chunk */
  enqueue(chunk) {
    if (this.#isClosed) throw new TypeError("the stream is closed");
    this.#chunks.push(chunk);
    this.#advance();
  }

  close() {
    this.#isClosed = true;
    this.#advance();
  }

  /** @param {unknown} reason */
  error(reason) {
    this.#failure ??= { reason };
    this.#chunks = [];
    this.close();
  }

  /** @returns {Promise<ReadResult<any>>} */
  read() {
    return new Promise((resolve, reject) => {
      this.#reads.push({ resolve, reject });
      this.#advance();
    });
  }

  /** @param {unknown} [reason] */
  async cancel(reason) {
    this.#chunks = [];
    if (this.#isClosed) return;
    this.close();
    await this.#source.cancel?.(reason);
  }

  #advance() {
    const readyCount = this.#isClosed ? Infinity : this.#chunks.length;
    for (const { resolve, reject } of this.#reads.splice(0, readyCount)) {
      if (this.#failure) reject(this.#failure.reason);
      else if (this.#chunks.length > 0) resolve({ done: false, value: this.#chunks.shift() });
      else resolve({ done: true, value: undefined });
    }
    if (this.#isClosed || (this.#reads.length === 0 && this.desiredSize <= 0)) return;
    this.#needsPull = this.#isBusy;
    if (!this.#isBusy) this.#run(() => this.#source.pull?.(this));
  }

  /** @param {() => unknown} step */
  async #run(step) {
    this.#isBusy = true;
    try {
      await step();
    } catch (error) {
      this.error(error);
    }
    this.#isBusy = false;
    if (this.#needsPull) this.#advance();
  }
}

export class ReadableStream {
  #queue;
  locked = false;

  /** @param {StreamSource<any>} source */
  constructor(source = {}, { highWaterMark = 1 } = {}) {
    this.#queue = new Queue(source, highWaterMark);
  }

  getReader() {
    if (this.locked) throw new TypeError("the stream already has a reader");
    this.locked = true;
    return {
      read: () => this.#queue.read(),
      cancel: (/** @type {unknown} */ reason) => this.cancel(reason),
      releaseLock: () => void (this.locked = false),
    };
  }

  /** @param {unknown} [reason] */
  cancel(reason) {
    return this.#queue.cancel(reason);
  }

  /**
   * Returns two streams with the same chunks. The one that is read more slowly keeps the rest.
   * @returns {[ReadableStream, ReadableStream]}
   */
  tee() {
    const reader = this.getReader();
    /** @type {Set<StreamController<unknown>>} Those that are not cancelled. */
    const queues = new Set();
    const pull = () =>
      reader.read().then(
        ({ done, value }) => queues.forEach((it) => (done ? it.close() : it.enqueue(value))),
        (error) => queues.forEach((it) => it.error(error)),
      );
    const branch = () => {
      /** @type {StreamController<unknown>} */
      let own;
      const cancel = async (/** @type {unknown} */ reason) => {
        queues.delete(own);
        if (queues.size === 0) await reader.cancel(reason);
      };
      return new ReadableStream({ start: (queue) => queues.add((own = queue)), pull, cancel });
    };
    return [branch(), branch()];
  }

  async *[Symbol.asyncIterator]() {
    const { read, releaseLock } = this.getReader();
    try {
      for (let next = await read(); !next.done; next = await read()) yield next.value;
    } finally {
      releaseLock();
      await this.cancel();
    }
  }
}
