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

export const browserStorage = open("localStorage");
export const tabStorage = open("sessionStorage");
