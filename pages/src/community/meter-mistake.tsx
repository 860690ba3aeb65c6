/** A meter that was admitted by mistake leaves the ledger and the list, or gets its right number. */
import { useState } from "preact/hooks";
import type { Values as Cells } from "../directory/fields";
import { editPerson, removeMeter, tryEdit } from "../directory/person";
import { confirmSigning } from "../entry/passkey";
import { insist, submitAll } from "../outbox/requests";
import { Field, Form } from "../shell/controls";
import { t, UserError } from "../shell/words";
import type { Member } from "./contract";
import { cancelledDays, priceCells } from "./list-rows";
import type { Membership } from "./member-record";
import { spansOf } from "./meter-text";
import { importRows } from "./new-meters";

interface Props {
  member: Membership;
  meter: Member;
  number: string;
  /** It asks for the right number; otherwise the meter is only removed. */
  corrects: boolean;
  onDone(): void;
}

/** As a spreadsheet may change it, without making it another meter. */
const plain = (number: string) => number.toLowerCase().replace(/[^a-z\d]|^0+/g, "");

/** The old number leaves the list last, so that an interrupted correction can be repeated. */
async function replace({ member, meter, number }: Props, right: string | undefined) {
  const { of, party } = member;
  const { price = "" } = await priceCells(member, meter);
  const rows: Cells[] = (right ? spansOf(meter) : []).map(({ first = "", last = "" }) => ({
    meter: `${right}`,
    price,
    since: first,
    "last day": last,
  }));
  const edit = { contract: of.name, party, set: {}, was: {}, meters: rows.slice(-1) };
  if (rows.length > 0) await tryEdit(edit);
  const cancelled = { meter: number, price, ...cancelledDays(of) };
  // The form's only purpose is to correct the past.
  const correction = { further: ["leave"], reason: t("member.meter.correct") };
  const { events, requests } = await importRows(of, party, [cancelled, ...rows], correction);
  for (const { action, args } of events.filter(({ action }) => action !== "settle_day")) {
    insist((args.owner ?? args.who) === party, `${action} ${args.meter}`);
  }
  await (rows.length > 0 ? editPerson(edit) : confirmSigning());
  await submitAll(requests);
  await removeMeter(of.name, party, { meter: number, price });
}

export function MeterMistake(props: Props) {
  const { corrects, number } = props;
  const [typed, setTyped] = useState(number);
  async function run(): Promise<void> {
    if (corrects && ["", plain(number)].includes(plain(typed))) {
      throw new UserError(t("member.meter.same"));
    }
    await replace(props, corrects ? typed.trim() : undefined);
    props.onDone();
  }
  return (
    <Form
      name="confirm"
      label={t(corrects ? "member.meter.correct.sign" : "member.meter.remove.sign")}
      run={run}
    >
      <p>{t(corrects ? "member.meter.correct.help" : "member.meter.remove.help")}</p>
      {corrects && <Field label={t("member.meter.right")} value={typed} onValue={setTyped} />}
    </Form>
  );
}
