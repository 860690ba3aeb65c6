/** A review has an entry in the browser's history, so that Back returns to its form. */

import { useLayoutEffect } from "preact/hooks";
import { href as addressOf, asLeft, currentQuery } from "./address";
import { t } from "./words";

const reviews = new Set<() => void>();
const reviewAddress = () => (history.state === "review" ? location.href : undefined);
let lastReview = reviewAddress();

/** Returns whether one was open. */
function closeReviews(): boolean {
  const open = [...reviews];
  for (const close of open) close();
  return open.length > 0;
}

addEventListener("popstate", () => {
  const cameBack = history.state === "form" && lastReview === location.href;
  lastReview = reviewAddress();
  // The entry outlives its review, and Back must not seem to do nothing then.
  if (cameBack && !closeReviews()) history.back();
});

/** `close` shows the form again; undefined where there is none to return to. */
export function useBackToForm(close: (() => void) | undefined): void {
  useLayoutEffect(() => {
    if (close === undefined) return;
    if (history.state !== "review") {
      history.replaceState("form", "");
      history.pushState("review", "");
    }
    lastReview = location.href;
    reviews.add(close);
    return () => void reviews.delete(close);
  }, [close === undefined]);
}

/** Leaves a review for good: Back then skips its form, which would offer the same again. */
export async function leaveReview(address: string): Promise<void> {
  if (history.state === "review") {
    lastReview = undefined;
    const left = new Promise((resolve) => addEventListener("popstate", resolve, { once: true }));
    history.back();
    await left;
  }
  location.replace(address);
}

/** From a review it leads to the form, and otherwise to the person's page that led here, or `href`. */
export function BackLink({ href }: { href: string }) {
  const person = currentQuery().get("person");
  return (
    <a
      class="button"
      href={asLeft(person ? addressOf("person", person) : href)}
      onClick={(event) => closeReviews() && event.preventDefault()}
    >
      {t("shell.back")}
    </a>
  );
}
