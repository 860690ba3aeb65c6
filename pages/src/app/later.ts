/** What the first load leaves for later: most screens, and their texts. */

import { loadModule } from "../shell/modules";
import { loadPresentations } from "../shell/presentation";
import { type Language, language, loadWords } from "../shell/words";

const PREFETCH_MS = 10_000;

export const loadTexts = (tag: Language) => Promise.all([loadWords(tag), loadPresentations(tag)]);

export async function loadScreens(): Promise<typeof import("./screens")> {
  const [screens] = await Promise.all([
    loadModule("screens.js", () => import("./screens")),
    loadTexts(language()),
  ]);
  return screens;
}

/** An open page must outlast its gateway, so the other screens come before she needs them. */
export function prefetchScreens(): void {
  const prefetch = () => void loadScreens().catch(() => undefined);
  setTimeout(prefetch, PREFETCH_MS);
  for (const input of ["pointerdown", "keydown"]) addEventListener(input, prefetch, { once: true });
}
