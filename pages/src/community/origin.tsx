/** Certificates of local origin: those of the community's contract, and of a register beside it. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { Card, Figure, Table } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { serviceName } from "../shell/presentation";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import {
  balancesOf,
  type Community,
  declares,
  membersOf,
  metersOf,
  signerOf,
  total,
} from "./contract";

/** What has expired is seen by its owner alone: no event of the issuer touches it. */
const REGISTER = ["held", "claimed", "withdrawn"] as const;
type Family = "origin" | (typeof REGISTER)[number];

interface Source {
  contract: string;
  issuer: string;
  title: string;
  help: string;
  families: readonly Family[];
  /** Tables that name holders besides the members, and their field. */
  holders: [table: string, field: string][];
}

async function holdingsOf(of: Community, source: Source) {
  const { ledger } = visit();
  const named = source.holders.map(async ([table, field]) =>
    (await gather(ledger.rows(source.contract, table))).map((row) => `${row[field]}`),
  );
  const others = (await Promise.all(named)).flat();
  const names = [...new Set([...metersOf(await membersOf(of)), ...others])].sort();
  const columns = await Promise.all(
    source.families.map((family) => balancesOf(ledger, source.contract, family, names)),
  );
  return names
    .map((name, index) => ({ name, amounts: columns.map((all) => all[index] as Amount) }))
    .filter(({ amounts }) => amounts.some(({ count }) => count !== 0n));
}

export function Holdings({ of, source }: { of: Community; source: Source }) {
  const load = useLoad(() => holdingsOf(of, source), [source.contract]);
  const nameOf = useNames(of.name);
  return (
    <Loaded load={load}>
      {(rows) => {
        const unit = rows[0]?.amounts[0]?.unit;
        if (unit === undefined) return <p>{t("community.origin.none")}</p>;
        const column = (at: number) => rows.map(({ amounts }) => amounts[at] as Amount);
        return (
          <>
            <div class="grid">
              {source.families.map((family, at) => (
                <Figure
                  key={family}
                  label={t(`community.family.${family}`)}
                  value={format.energy(total(column(at), unit))}
                />
              ))}
            </div>
            <p class="hint">{t("community.origin.listed")}</p>
            <Table
              caption={source.title}
              rows={rows}
              columns={[
                { head: t("community.member"), cell: (row) => nameOf(row.name) },
                ...source.families.map((family, at) => ({
                  head: t(`community.family.${family}`),
                  cell: (row: (typeof rows)[number]) => format.energy(row.amounts[at] as Amount, 3),
                  figures: true,
                })),
              ]}
            />
          </>
        );
      }}
    </Loaded>
  );
}

async function registers(): Promise<Source[]> {
  return (await visit().schemas())
    .filter((one) => declares(one.families, [...REGISTER]) && declares(one.events, ["issue_made"]))
    .map((schema) => ({
      contract: schema.contract?.name ?? "",
      issuer: signerOf(schema, "issue_made"),
      title: t("community.register", { name: serviceName(schema.contract?.name ?? "") }),
      help: t("community.register.help"),
      families: REGISTER,
      holders: [
        ["device", "owner"],
        ["sold", "owner"],
        ["trader", "who"],
      ],
    }));
}

export function Origin({ of }: { of: Community }) {
  const load = useLoad(registers, [language()]);
  const nameOf = useNames(of.name);
  const own: Source = {
    contract: of.name,
    issuer: of.grid,
    title: t("community.origin.title"),
    help: t("community.origin.help"),
    families: ["origin"],
    holders: [],
  };
  const card = (source: Source) => (
    <Card key={source.contract} title={source.title}>
      <p>{source.help}</p>
      {source.issuer === visit().party ? (
        <Holdings of={of} source={source} />
      ) : (
        <p class="hint">{t("community.key.origin", { party: nameOf(source.issuer) })}</p>
      )}
    </Card>
  );
  return <Loaded load={load}>{(others) => [own, ...others].map(card)}</Loaded>;
}
