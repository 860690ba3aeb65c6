/** The forms of a community that sells: departures, prices, charges and VAT. */
import { Form } from "../forms/Form";
import { titleOf } from "../forms/labels";
import { type Community, type Member, metersOf, ownersOf } from "./contract";
import { Fold } from "./parts";

const EVENTS = ["leave", "set_prices", "correct_price", "charge", "set_vat", "refund"];

export function Terms({
  of,
  members,
  onDone,
}: {
  of: Community;
  members: Member[];
  onDone(): void;
}) {
  function fold(event: string) {
    const meters = members.filter(({ side }) => event !== "correct_price" || side === "made");
    const options = { who: ownersOf(members), meter: metersOf(meters) };
    return (
      <Fold key={event} title={titleOf({ contract: of.name, event })}>
        <Form contract={of.name} event={event} options={options} onDone={onDone} />
      </Fold>
    );
  }
  return <>{EVENTS.map(fold)}</>;
}
