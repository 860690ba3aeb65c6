/** localStorage and sessionStorage, or memory if the browser blocks site data. */

type Texts = Pick<Storage, "getItem" | "setItem" | "removeItem"> & { keys(): string[] };

function inMemory(): Texts {
  const items = new Map<string, string>();
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => void items.set(key, value),
    removeItem: (key) => void items.delete(key),
    keys: () => [...items.keys()],
  };
}

function open(name: "localStorage" | "sessionStorage"): Texts {
  try {
    const storage = window[name];
    return {
      getItem: (key) => storage.getItem(key),
      setItem: (key, value) => storage.setItem(key, value),
      removeItem: (key) => storage.removeItem(key),
      keys: () => Object.keys(storage),
    };
  } catch {
    return inMemory();
  }
}

/** Storage is per origin, so these are shared by all ledgers of a site. */
export const siteStorage = open("localStorage");
export const siteTabStorage = open("sessionStorage");

let scope = "";

/** Empty for a site's first or only ledger; otherwise this ledger's id. */
export const storageScope = (): string => scope;

export function setStorageScope(ledger: string): void {
  scope = ledger;
}

function scoped(all: Texts): Texts {
  const prefix = () => scope && `${scope}/`;
  return {
    getItem: (key) => all.getItem(prefix() + key),
    setItem: (key, value) => all.setItem(prefix() + key, value),
    removeItem: (key) => all.removeItem(prefix() + key),
    keys: () =>
      all.keys().flatMap((key) => (key.startsWith(prefix()) ? key.slice(prefix().length) : [])),
  };
}

export const browserStorage = scoped(siteStorage);
export const tabStorage = scoped(siteTabStorage);
