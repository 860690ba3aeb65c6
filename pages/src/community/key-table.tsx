/** One allocation key: its rule in words, and each meter's share and rank (community_keys.rules). */

import type { ComponentChildren } from "preact";
import { MemberLink, NOTHING } from "../jobs/parts";
import { type KeyPart, percentText } from "../my/allocation";
import { Table } from "../shell/layout";
import { t } from "../shell/words";
import { total } from "./contract";

export type Part = KeyPart & { meter: string };

function ruleOf(rounds: bigint, parts: Part[]): string {
  const shares = parts.flatMap(({ share }) => share ?? []);
  const hasRanks = parts.some(({ rank }) => rank !== undefined);
  if (shares.length === 0) return t(hasRanks ? "community.key.ranks" : "community.key.default");
  const sum = percentText(total(shares, "pct", shares[0]?.decimals));
  const rest = t(hasRanks ? "community.key.rest.ranks" : "community.key.rest.surplus");
  return `${t("community.key.shares", { sum, rounds })} ${rest}`;
}

/** `children` stand beside the title. */
export function KeyTable(props: {
  title: string;
  rounds: bigint;
  parts: Part[];
  children?: ComponentChildren;
}) {
  const { title, rounds, parts } = props;
  const sorted = parts.toSorted((a, b) => a.meter.localeCompare(b.meter, "en", { numeric: true }));
  return (
    <>
      <div class="heading">
        <h3>{title}</h3>
        {props.children}
      </div>
      <p>{ruleOf(rounds, parts)}</p>
      {parts.length > 0 && (
        <Table
          caption={title}
          rows={sorted}
          columns={[
            { head: t("community.member"), cell: ({ meter }) => <MemberLink party={meter} /> },
            {
              head: t("community.key.share"),
              cell: ({ share }) => (share ? percentText(share) : NOTHING),
              figures: true,
            },
            {
              head: t("community.key.rank"),
              cell: ({ rank }) => `${rank ?? NOTHING}`,
              figures: true,
            },
          ]}
        />
      )}
    </>
  );
}
