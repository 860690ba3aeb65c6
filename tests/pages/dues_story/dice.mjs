// Random choices that depend only on a seed.
import { createHash } from "node:crypto";

export class Dice {
  #seed;
  #throws = 0;

  constructor(seed) {
    this.#seed = seed;
  }

  #fraction() {
    return (
      createHash("sha256")
        .update(`${this.#seed} ${this.#throws++}`)
        .digest()
        .readUInt32BE() /
      2 ** 32
    );
  }

  between(least, most) {
    return least + Math.floor(this.#fraction() * (most - least + 1));
  }

  chance(share) {
    return this.#fraction() < share;
  }

  /** Undefined if there are none. */
  pick(items) {
    return items[this.between(0, items.length - 1)];
  }
}
