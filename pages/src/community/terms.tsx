/** The forms of a community that sells: departures, prices, charges and VAT. */
import { Form } from "../forms/form";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { LIST_EVENTS } from "./changes";
import { type Community, type Member, metersOf, ownersOf } from "./contract";
import { filesOf, runJob } from "./job";
import { Fold, NeedsUpgrade, useList, withName } from "./parts";

const EVENTS = [
  "leave",
  "set_prices",
  "set_meter_price",
  "correct_price",
  "charge",
  "set_vat",
  "refund",
];

/** Events that take meters of only one direction. */
const SIDES: Record<string, Member["side"]> = { correct_price: "made", set_meter_price: "used" };

/** The meter number behind each pseudonym, which only the member list knows. */
async function numbersIn(of: Community, list: File): Promise<Map<string, string>> {
  const { report } = await runJob<{ meters: { party: string; meter: string }[] }, object>(
    { name: "import-members", actions: LIST_EVENTS, of, as: visit() },
    { files: filesOf("list", [list]) },
  );
  return new Map(report?.meters.map(({ party, meter }) => [party, meter]));
}

export function Terms({
  of,
  members,
  onDone,
}: {
  of: Community;
  members: Member[];
  onDone(): void;
}) {
  const [list] = useList(`${of.name} people`);
  const numbers = useLoad(async () => list && numbersIn(of, list), [list]).value;
  const option = (value: string) => ({
    value,
    label: `${withName(value)} ${numbers?.get(value) ?? ""}`.trim(),
  });
  function fold(event: string) {
    const meters = members.filter(({ side }) => side === (SIDES[event] ?? side));
    const options = { who: ownersOf(members).map(option), meter: metersOf(meters).map(option) };
    return (
      <Fold key={event} title={titleOf({ contract: of.name, event })}>
        {event === "set_prices" && <p>{t("community.prices.help")}</p>}
        {event === "set_prices" && !of.hasAdjustments && (
          <NeedsUpgrade what={t("community.upgrade.prices")} />
        )}
        {event === "set_meter_price" && <p>{t("community.meter_price.help")}</p>}
        <Form contract={of.name} event={event} options={options} onDone={onDone} />
      </Fold>
    );
  }
  const events = EVENTS.filter((event) => event !== "set_meter_price" || of.hasAdjustments);
  return <>{events.map(fold)}</>;
}
