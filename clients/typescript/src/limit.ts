/** When to stop waiting. */

/** An AbortSignal with a time and with children. Its timer keeps a process alive. */
export class Limit {
  readonly #controller = new AbortController();
  readonly #children = new Set<Limit>();
  readonly #parent: Limit | undefined;
  readonly #timer: ReturnType<typeof setTimeout> | undefined;
  readonly signal = this.#controller.signal;

  constructor(ms = Infinity, parent?: Limit) {
    // A deadline may have passed already, and Node prints a warning about a negative delay.
    const delay = Math.max(ms, 0);
    if (delay < 2 ** 31) this.#timer = setTimeout(() => this.abort("no answer in time"), delay);
    this.#parent = parent;
    if (parent?.signal.aborted) this.abort(parent.signal.reason);
    else if (parent) parent.#children.add(this);
  }

  /** For work that nobody may be waiting for: it keeps no process alive. */
  static background(ms: number, parent: Limit): Limit {
    const limit = new Limit(ms, parent);
    limit.#timer?.unref?.(); // a browser's timer is a number
    return limit;
  }

  /** `why` becomes the signal's reason. */
  abort(why: string): void {
    this.#controller.abort(why);
    for (const child of this.#children) child.abort(why);
  }

  /** Resolves when the limit is reached. */
  reached(): Promise<undefined> {
    return new Promise((resolve) => {
      if (this.signal.aborted) resolve(undefined);
      this.signal.addEventListener("abort", () => resolve(undefined));
    });
  }

  /** Runs the work, and ends the limit behind it. */
  async during<T>(work: (limit: Limit) => Promise<T>, signal?: AbortSignal): Promise<T> {
    const abort = () => this.abort("the call was aborted");
    signal?.addEventListener("abort", abort);
    try {
      return await work(this);
    } finally {
      signal?.removeEventListener("abort", abort);
      this.end();
    }
  }

  end(): void {
    clearTimeout(this.#timer);
    if (this.#parent) this.#parent.#children.delete(this);
  }
}
