/** The result of a public check, readable from across a counter. */
import "./check.css";
import type { ComponentChildren } from "preact";
import type { Confirmed } from "../proofs/quorum";
import { save } from "../shell/controls";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Notice } from "../shell/layout";
import { t } from "../shell/words";

const MARKS = { good: "✓", warn: "?", bad: "✕" };

export function Verdict(props: {
  tone: keyof typeof MARKS;
  title: string;
  children: ComponentChildren;
}) {
  return (
    <Notice tone={props.tone} live="status" focus>
      <h2 class="verdict">
        <span aria-hidden="true">{MARKS[props.tone]}</span> <strong>{props.title}</strong>
      </h2>
      <p>{props.children}</p>
    </Notice>
  );
}

export function Undecided({ again }: { again(): void }) {
  return (
    <>
      <Verdict tone="warn" title={t("check.undecided")}>
        {t("check.undecided.help")}
      </Verdict>
      <button type="button" onClick={again}>
        {t("shell.again")}
      </button>
    </>
  );
}

/** Who has confirmed, and their tokens for the organisation's own file. */
export function Confirmations(props: { of: Confirmed; disclosures?: string[] }) {
  const { tokens, total, time } = props.of;
  const names = format.list([...tokens.keys()].sort().map(institutionName));
  const suffix = (props.disclosures ?? []).map((one) => `${one}~`).join("");
  const lines = [...tokens.values()].map((token) => `${token}${suffix}\n`).join("");
  const name = `${time.toISOString().slice(0, 19).replaceAll(":", "")}.sd-jwt`;
  return (
    <>
      <p class="hint">
        {t("check.confirmed", { count: tokens.size, total, names, time: format.time(time) })}
      </p>
      <div class="buttons">
        <button type="button" onClick={() => save(name, lines)}>
          {t("check.save")}
        </button>
      </div>
    </>
  );
}
