/** The search of staff, on every page. It asks only on Enter, as each lookup enters access logs. */
import { useEffect, useRef } from "preact/hooks";
import { currentPath, currentQuery, href } from "../shell/address";
import { t } from "../shell/words";

export function SearchBox() {
  const field = useRef<HTMLInputElement>(null);
  const shown = currentPath()[0] === "people" ? (currentQuery().get("q") ?? "") : "";
  useEffect(() => {
    if (field.current) field.current.value = shown;
  }, [shown]);
  useEffect(() => {
    function focus(event: KeyboardEvent): void {
      if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      field.current?.select();
    }
    addEventListener("keydown", focus);
    return () => removeEventListener("keydown", focus);
  }, []);
  function submit(event: Event): void {
    event.preventDefault();
    const q = field.current?.value.trim() ?? "";
    location.hash = q === "" ? href("people") : `${href("people")}?${new URLSearchParams({ q })}`;
  }
  return (
    <search class="find">
      <form onSubmit={submit}>
        <input
          ref={field}
          type="search"
          maxLength={100}
          autocomplete="off"
          aria-keyshortcuts="Control+K"
          aria-label={t("search.label")}
          placeholder={t("search.label")}
        />
      </form>
    </search>
  );
}
