/** Iterators that say whether read rights may have hidden some of their items. */

export interface View {
  /** The caller may read only a part of what it asked for. Undefined until a node has said. */
  sifted?: boolean;
}

export type Listing<T> = AsyncGenerator<T, void> & Readonly<View>;

/** The generator that `produce` returns, with the `sifted` that it keeps in its view. */
export function listing<T>(produce: (view: View) => AsyncGenerator<T, void>): Listing<T> {
  const view: View = {};
  return Object.defineProperty(produce(view), "sifted", { get: () => view.sifted });
}
