/** How a customer finds whom to pay: by a till's QR code, or in the list of shops. */
import { useState } from "preact/hooks";
import { payLink, type Way } from "../my/payment";
import { nameOf } from "../my/shapes";
import { Scanner } from "../qr/Scanner";
import { Field } from "../shell/controls";
import { Card, Notice } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { locale, t } from "../shell/words";

export type Member = { who: string; kind: string; status: string; category?: string };

export function Scan({ ways }: { ways: Way[] }) {
  const [isForeign, setForeign] = useState(false);
  // The shop may use another gateway, so only the fragment counts; the page never leaves this one.
  function open(text: string): void {
    const fragment = text.trim().replace(/^[^#]*/, "");
    const isKnown = ways.some((way) => fragment.startsWith(`${payLink(way)}/`));
    setForeign(!isKnown);
    if (isKnown) location.hash = fragment;
  }
  return (
    <Card title={t("till.scan")}>
      <Scanner onText={open} />
      {isForeign && (
        <Notice tone="bad" live="alert">
          {t("till.scan.foreign")}
        </Notice>
      )}
    </Card>
  );
}

const fold = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase().trim();

export function Shops({ way }: { way: Way }) {
  const contract = nameOf(way.schema);
  const shown = useNames(contract);
  const [query, setQuery] = useState("");
  const load = useLoad(() => gather(visit().ledger.rows<Member>(contract, "member")), [contract]);
  const shops = (load.value ?? [])
    .filter(
      ({ who, kind, status }) =>
        kind === "business" && status === "active" && who !== visit().party,
    )
    .map(({ who, category = "" }) => ({ who, category, name: shown(who) }))
    .filter(({ name, category }) => fold(`${name} ${category}`).includes(fold(query)))
    .sort((a, b) => a.name.localeCompare(b.name, locale()));
  return (
    <Card title={t("my.pay.in", { unit: way.unit })}>
      <Field type="search" label={t("till.shops.search")} value={query} onValue={setQuery} />
      <Loaded load={load}>
        {() =>
          shops.length === 0 ? (
            <p role="status">{t("till.shops.none")}</p>
          ) : (
            <ul class="my-lines">
              {shops.map(({ who, name, category }) => (
                <li key={who}>
                  <a href={payLink(way, who)}>{name}</a>
                  <span class="hint">{category}</span>
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}
