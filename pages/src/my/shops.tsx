/** How a customer finds whom to pay: by a till's QR code, or in the list of shops. */

import { useState } from "preact/hooks";
import { Scanner } from "../qr/scanner";
import { Field } from "../shell/controls";
import { Card, Notice } from "../shell/layout";
import { hasWords } from "../shell/list";
import { gather, Loaded, useLive } from "../shell/load";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { locale, t } from "../shell/words";
import { payLink, type Way } from "./payment";
import { nameOf } from "./shapes";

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

export function Shops({ way }: { way: Way }) {
  const contract = nameOf(way.schema);
  const shown = useNames(contract);
  const [query, setQuery] = useState("");
  const where = { kind: "business", status: "active" };
  const read = () => gather(visit().ledger.rows<Member>(contract, "member", [], { where }));
  const load = useLive(read, [contract]);
  const shops = (load.value ?? [])
    .filter(({ who }) => who !== visit().party)
    .map(({ who, category = "" }) => ({ who, category, name: shown(who) }))
    .filter(({ name, category }) => hasWords(`${name} ${category}`, query))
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
