/** The scripts that are fetched only when they are needed. */
import { Unavailable } from "concordat";

const loading = new Map<string, Promise<unknown>>();
const failures = new Map<string, number>();

/**
 * A browser remembers that an address failed to load, so each later attempt has a new one.
 * `first`: an `import()` by which the bundler finds a file that shares code with the page.
 */
export function loadModule<T>(file: string, first?: () => Promise<T>): Promise<T> {
  if (!loading.has(file)) {
    const failed = failures.get(file) ?? 0;
    const address = new URL(failed > 0 ? `${file}?attempt=${failed}` : file, document.baseURI);
    const attempt: Promise<T> = first && failed === 0 ? first() : import(address.href);
    const forget = (error: unknown) => {
      loading.delete(file);
      failures.set(file, failed + 1);
      throw error instanceof TypeError ? new Unavailable(`${file}: ${error}`, "try again") : error;
    };
    loading.set(file, attempt.catch(forget));
  }
  return loading.get(file) as Promise<T>;
}
