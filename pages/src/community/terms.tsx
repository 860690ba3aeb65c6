/** The forms of a community that sells: departures, prices, charges and VAT. */
import { Form } from "../forms/Form";
import { titleOf } from "../forms/labels";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { LIST_EVENTS } from "./changes";
import { type Community, type Member, metersOf, ownersOf } from "./contract";
import { filesOf, runJob } from "./job";
import { Fold, useList, withName } from "./parts";

const EVENTS = ["leave", "set_prices", "correct_price", "charge", "set_vat", "refund"];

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
    const meters = members.filter(({ side }) => event !== "correct_price" || side === "made");
    const options = { who: ownersOf(members).map(option), meter: metersOf(meters).map(option) };
    return (
      <Fold key={event} title={titleOf({ contract: of.name, event })}>
        <Form contract={of.name} event={event} options={options} onDone={onDone} />
      </Fold>
    );
  }
  return <>{EVENTS.map(fold)}</>;
}
