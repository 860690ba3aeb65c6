/** Who may read what under a proposed read policy. */

import { Notice } from "../shell/layout";
import { useNames } from "../shell/names";
import { phraseOf } from "../shell/presentation";
import { t } from "../shell/words";
import type { Difference, Loss } from "./difference";

/** The policy's own names. A description is its author's claim, so they stay within reach. */
function Exactly({ lines }: { lines: string[] }) {
  return (
    <details>
      <summary>{t("council.policy.exact")}</summary>
      {lines.map((line, at) => (
        <p key={at}>
          <code>{line}</code>
        </p>
      ))}
    </details>
  );
}

function Losses({ losses }: { losses: Loss[] }) {
  const nameOf = useNames();
  if (losses.length === 0) return null;
  return (
    <>
      <h3>{t("council.policy.removes")}</h3>
      {losses.map(({ role, party }) => (
        <p key={role}>{t("council.policy.loses", { party: nameOf(party) })}</p>
      ))}
      <Exactly lines={losses.map(({ party, data }) => `${party}: ${data.join(", ")}`)} />
    </>
  );
}

function Secrets({ policy }: Difference) {
  const data = policy?.statements?.filter(({ kind }) => kind === "secret").flatMap((s) => s.data);
  if (!data?.length) return null;
  return (
    <>
      <p>{t("council.policy.secret")}</p>
      <Exactly lines={[data.join(", ")]} />
    </>
  );
}

export function Readers({ policy }: Difference) {
  return (
    <>
      <AddedReaders policy={policy} />
      <Losses losses={policy?.removes ?? []} />
      <Secrets policy={policy} />
    </>
  );
}

function AddedReaders({ policy }: Difference) {
  if (policy === undefined) return null;
  if (policy?.error) {
    return <Notice tone="bad">{t("council.policy.invalid", { error: policy.error })}</Notice>;
  }
  const rules = policy?.statements?.filter(({ kind }) => kind === "allow") ?? [];
  if (rules.length === 0) return <Notice tone="warn">{t("council.policy.none")}</Notice>;
  return (
    <>
      <h3>{t("council.policy.adds")}</h3>
      <ul>
        {rules.map(({ description, readers }, at) => (
          <li key={at}>
            {phraseOf(undefined, description)}
            {readers.includes("everybody") && (
              <div class="hint">{t("council.policy.everybody")}</div>
            )}
          </li>
        ))}
      </ul>
      <Exactly
        lines={rules.map(({ data, readers }) => `${data.join(", ")} → ${readers.join("; ")}`)}
      />
    </>
  );
}
