/** What this browser keeps between visits. IndexedDB can hold keys that no script can read. */

function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

async function within<T>(mode: IDBTransactionMode, ask: (kept: IDBObjectStore) => IDBRequest<T>) {
  const opening = indexedDB.open("concordat", 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore("kept");
  const database = await result(opening);
  const transaction = database.transaction("kept", mode, { durability: "strict" });
  const request = ask(transaction.objectStore("kept"));
  await new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
  }).finally(() => database.close());
  return request.result;
}

export function recall<T>(name: string): Promise<T | undefined> {
  return within("readonly", (kept) => kept.get(name));
}

/** All whose names begin so. */
export function recallAll<T>(prefix: string): Promise<T[]> {
  return within("readonly", (kept) => kept.getAll(IDBKeyRange.bound(prefix, `${prefix}\uffff`)));
}

/** False if the browser blocks site data. */
export function canKeep(): Promise<boolean> {
  return recall("visitor").then(
    () => true,
    () => false,
  );
}

export async function keep(name: string, value: unknown): Promise<void> {
  await within("readwrite", (kept) => kept.put(value, name));
}

export async function forget(name: string): Promise<void> {
  await within("readwrite", (kept) => kept.delete(name));
}
