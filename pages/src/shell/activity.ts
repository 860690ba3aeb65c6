/** When somebody last used the pages, in any tab. Work that she waits for counts as use. */
import { siteStorage } from "./web-storage";

const ITEM = "last-input";
const NOTE_EVERY_MS = 1000;

let noted = 0;
let running = 0;

export function noteActivity(): void {
  if (Math.abs(Date.now() - noted) < NOTE_EVERY_MS) return;
  noted = Date.now();
  siteStorage.setItem(ITEM, `${noted}`);
}

export async function asActivity<T>(work: Promise<T> | T): Promise<T> {
  running++;
  try {
    return await work;
  } finally {
    running--;
    noteActivity();
  }
}

export function idleMs(): number {
  if (running > 0 || siteStorage.getItem(ITEM) === null) noteActivity();
  return Date.now() - Number(siteStorage.getItem(ITEM));
}
