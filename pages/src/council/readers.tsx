/** Who may read what under a proposed read policy. */

import { Notice } from "../shell/layout";
import { t } from "../shell/words";
import type { Difference, Loss } from "./difference";

function Losses({ losses }: { losses: Loss[] }) {
  if (losses.length === 0) return null;
  return (
    <>
      <h3>{t("council.policy.removes")}</h3>
      {losses.map(({ role, party, data }) => (
        <p key={role}>
          {t("council.policy.loses", { party })}
          <br />
          <code>{data.join(", ")}</code>
        </p>
      ))}
    </>
  );
}

function Secrets({ policy }: Difference) {
  const data = policy?.statements?.filter(({ kind }) => kind === "secret").flatMap((s) => s.data);
  return data?.length ? <p>{t("council.policy.secret", { data: data.join(", ") })}</p> : null;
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
      {rules.map(({ description, data, readers }, at) => (
        <p key={at}>
          {description}
          <br />
          <code>{`${data.join(", ")} → ${readers.join("; ")}`}</code>
        </p>
      ))}
    </>
  );
}
