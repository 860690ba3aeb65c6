/** Notices about requests whose form was left before it showed the outcome. */

import { Time } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { useLoad, Waiting } from "../shell/load";
import { useNames } from "../shell/names";
import { firstFailure, Problem, Rejections } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { forget, recall } from "../shell/store";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { follow, type Item, isNews, listItems, noteSeen, type Result, transmit } from "./journal";
import { Reference, toldAfter } from "./outcome";
import { describe, isPayment } from "./subject";

function pendingText({ signed }: Item, error: unknown): string {
  if (!signed?.notAfter) return t(error ? "problem.away" : "outbox.no_expiry");
  const nextMinute = new Date(+new Time(signed.notAfter) + 59_999);
  return t("outbox.pending", { time: format.time(nextMinute) });
}

export function Verdict({ item, result }: { item: Item; result: Result }) {
  const paid = isPayment(item.subject);
  const not = t(paid ? "outbox.not_paid" : "outbox.not_done");
  const say = (tone: "warn" | "bad", headline: string, text: string) => (
    <Notice tone={tone} live="status">
      <p>
        <strong>{headline}</strong> {text}
      </p>
    </Notice>
  );
  if (result.is === "recorded") {
    const no = firstFailure(result.done.outcomes);
    if (no) {
      return (
        <Notice tone="bad" live="status">
          <strong>{not}</strong>
          <Rejections outcomes={[no]} />
        </Notice>
      );
    }
    const done = paid ? t("outbox.paid") : toldAfter("done", item.subject);
    return (
      <Notice tone="good" live="status">
        <strong>{done ?? t("outbox.saved")}</strong>
        <p>
          {t("outbox.recorded")} {toldAfter("next", item.subject)}
        </p>
        <Reference done={result.done} />
      </Notice>
    );
  }
  if (result.is === "pending") {
    return say("warn", t("outbox.unknown"), pendingText(item, result.error));
  }
  return (
    <>
      {say("bad", not, t(`outbox.${result.is}`))}
      {result.error !== undefined && <Problem error={result.error} />}
    </>
  );
}

function Unfinished({ item }: { item: Item }) {
  const [result, setResult] = useState<Result>();
  const [closed, setClosed] = useState(false);
  const schemas = useLoad(async () => visit().schemas(), []).value;
  const nameOf = useNames(item.subject.contract);
  const isFinal = result !== undefined && result.is !== "pending";
  const report = (next: Result) => setResult((old) => (old && old.is !== "pending" ? old : next));
  const close = () => forget(item.name).then(() => setClosed(true));
  useEffect(() => {
    if (closed) return;
    if (!isFinal) return follow(item, report);
    // It must not be taken for the result of a new attempt. Otherwise bad news stays until closed.
    const isSame = (event: Event) =>
      JSON.stringify((event as CustomEvent).detail) === JSON.stringify(item.subject);
    const listening = new AbortController();
    const { signal } = listening;
    addEventListener("attempt", (event) => isSame(event) && close(), { signal });
    if (result.is === "recorded" && result.done.accepted) {
      void noteSeen(item);
      addEventListener("hashchange", close, { signal });
    }
    return () => listening.abort();
  }, [isFinal, closed]);
  if (closed) return null;
  const { title, facts } = describe(item.subject, nameOf, schemas);
  const isOpen = result?.is === "pending" && result.error === undefined;
  return (
    <Card title={title}>
      {item.confirmedAt && <p class="hint">{format.time(item.confirmedAt)}</p>}
      {facts.length > 0 && <Facts items={facts} />}
      {result ? <Verdict item={item} result={result} /> : <Waiting text={t("outbox.checking")} />}
      {result?.is === "recorded" && result.done.accepted && (
        <Receipt position={result.done.position} />
      )}
      <div class="buttons">
        {isOpen && <Action label={t("outbox.send")} run={() => transmit(item).then(report)} />}
        {isOpen && !item.signed?.notAfter && <Action label={t("outbox.discard")} run={close} />}
        {isFinal && <Action label={t("outbox.close")} run={close} />}
      </div>
    </Card>
  );
}

/** Waits until no form in any tab is in charge of the item. */
function Released({ name }: { name: string }) {
  const read = async () => navigator.locks.request(name, () => recall<Item>(name));
  const { value } = useLoad(read, []);
  return value && isNews(value) ? <Unfinished item={value} /> : null;
}

export function Outbox() {
  const { value = [], again } = useLoad(listItems, []);
  useEffect(() => {
    const events = ["outbox", "focus"];
    for (const event of events) addEventListener(event, again);
    return () => {
      for (const event of events) removeEventListener(event, again);
    };
  }, []);
  return (
    <>
      {value.map(({ name }) => (
        <Released key={name} name={name} />
      ))}
    </>
  );
}
