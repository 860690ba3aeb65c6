/** For what costs a job, and often stands below the part of a page that is read. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Card } from "./layout";
import { t } from "./words";

/** While a page fills, its last card is in view for a moment. */
const IN_VIEW_MS = 500;

/** Mounts its children once their place has been in view. Until then, a card has their title. */
export function WhenSeen({ title, children }: { title: string; children: ComponentChildren }) {
  const [isSeen, setSeen] = useState(false);
  const place = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    if (place.current === null) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const observer = new IntersectionObserver((changes) => {
      clearTimeout(timer);
      if (changes.at(-1)?.isIntersecting) timer = setTimeout(() => setSeen(true), IN_VIEW_MS);
    });
    observer.observe(place.current);
    return () => {
      clearTimeout(timer);
      observer.disconnect();
    };
  }, [isSeen]);
  if (isSeen) return <>{children}</>;
  return (
    <Card title={title}>
      <p class="hint when-seen" ref={place}>
        {t("shell.loading")}
      </p>
    </Card>
  );
}
