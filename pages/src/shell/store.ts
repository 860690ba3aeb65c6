/**
 * What this browser keeps between visits. IndexedDB can hold keys that no script can read. Each
 * ledger of a site has a database of its own, which `scope` names.
 */
import { storageScope } from "./web-storage";

function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

async function within<T>(
  scope: string,
  mode: IDBTransactionMode,
  ask: (kept: IDBObjectStore) => IDBRequest<T>,
) {
  const opening = indexedDB.open(scope ? `concordat/${scope}` : "concordat", 1);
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

export function recall<T>(name: string, scope = storageScope()): Promise<T | undefined> {
  return within(scope, "readonly", (kept) => kept.get(name));
}

/** All whose names begin so. */
export function recallAll<T>(prefix: string, scope = storageScope()): Promise<T[]> {
  return within(scope, "readonly", (kept) =>
    kept.getAll(IDBKeyRange.bound(prefix, `${prefix}\uffff`)),
  );
}

/** False if the browser blocks site data. */
export function canKeep(): Promise<boolean> {
  return recall("visitor").then(
    () => true,
    () => false,
  );
}

export async function keep(name: string, value: unknown, scope = storageScope()): Promise<void> {
  await within(scope, "readwrite", (kept) => kept.put(value, name));
}

export async function forget(name: string, scope = storageScope()): Promise<void> {
  await within(scope, "readwrite", (kept) => kept.delete(name));
}
