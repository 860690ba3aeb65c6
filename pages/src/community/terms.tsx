/** The forms of the template `community`: departures, keys, sellers, prices, charges and VAT. */
import type { Done } from "concordat";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Values } from "../forms/draft";
import { Form, type FormProps } from "../forms/form";
import type { Told } from "../forms/told";
import { filesOf, runJob } from "../jobs/job";
import { Fold, NeedsUpgrade, useList, withName } from "../jobs/parts";
import { Notice } from "../shell/layout";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { isWord, t } from "../shell/words";
import { addDays } from "../values/days";
import { titleOf } from "../values/labels";
import { LIST_EVENTS } from "./changes";
import { CloseAgain } from "./close-again";
import { type Community, type Member, metersOf, ownersOf } from "./contract";
import { Unsettled } from "./unsettled";
import { CloseWhileValid, Validity } from "./validity";

const EVENTS = [
  "leave",
  "set_seller",
  "set_prices",
  "set_meter_price",
  "correct_price",
  "charge",
  "set_vat",
  "refund",
];

/** Events whose values the member list states too, so that its next import would undo them. */
const LISTED = [
  "leave",
  "set_key",
  "withdraw_key",
  "set_meter_tax",
  "set_vat",
  "correct_price",
  "set_meter_price",
  "set_time_price",
];

/** Events that take meters of only one direction. */
const SIDES: Record<string, Member["side"]> = {
  correct_price: "made",
  set_meter_price: "used",
  set_key: "used",
  set_meter_tax: "made",
  set_pair_price: "made",
};

export interface TermsProps {
  of: Community;
  members: Member[];
  onDone(): void;
}

/** The meter number behind each pseudonym, which only the member list knows. */
async function numbersIn(of: Community, list: File): Promise<Map<string, string>> {
  const { report } = await runJob<{ meters: { party: string; meter: string }[] }, object>(
    { name: "import-members", actions: LIST_EVENTS, of, as: visit() },
    { files: filesOf("list", [list]) },
  );
  return new Map(report?.meters.map(({ party, meter }) => [party, meter]));
}

/** Gives a member or meter its label in a form. */
export function useOptionOf(of: Community) {
  const [list] = useList(`${of.name} people`);
  const numbers = useLoad(async () => list && numbersIn(of, list), [list]).value;
  return (value: string) => ({
    value,
    label: `${withName(value)} ${numbers?.get(value) ?? ""}`.trim(),
  });
}

type TermProps = TermsProps & Pick<FormProps, "event" | "given" | "fixed" | "name" | "options">;

/** After a dated change, it offers to settle its days and names the periods to close again. */
export function TermForm(props: TermProps & { optionOf: ReturnType<typeof useOptionOf> }) {
  const { of, members, optionOf, onDone, ...form } = props;
  const [recorded, setRecorded] = useState<Values>();
  const { event } = form;
  const meters = members.filter(({ side }) => side === (SIDES[event] ?? side));
  const meter = metersOf(meters).map(optionOf);
  const options = {
    who: ownersOf(members).map(optionOf),
    producer: ownersOf(members.filter(({ side }) => side === "made")).map(optionOf),
    meter,
    "parts.meter": meter,
    ...form.options,
  };
  function finish({ accepted }: Done, args: Values): void {
    if (accepted) setRecorded(args);
    onDone();
  }
  const tell = ({ end, args }: Told) =>
    end === "accepted" && !!args.since && <Validity of={of} event={event} args={args} />;
  const { since, period } = recorded ?? {};
  return (
    <>
      <Form {...form} contract={of.name} options={options} tell={tell} onDone={finish} />
      {recorded && LISTED.includes(event) && (
        <Notice tone="info">{t("community.list.follow")}</Notice>
      )}
      {!!(since ?? period) && <Unsettled of={of} />}
      {recorded && !!since && <CloseWhileValid of={of} event={event} args={recorded} />}
      {!!period && <CloseAgain of={of} since={`${period}`} until={addDays(`${period}`, 1)} />}
    </>
  );
}

function WholeForm(props: TermProps) {
  return <TermForm {...props} optionOf={useOptionOf(props.of)} />;
}

/** An event's form, folded away under its title. `children` replace the plain form. */
export function Term({ children, ...props }: TermProps & { children?: ComponentChildren }) {
  const { of, event } = props;
  const help = `community.help.${event}`;
  return (
    <Fold title={titleOf({ contract: of.name, event })}>
      {isWord(help) && <p>{t(help)}</p>}
      {event === "set_prices" && !of.hasAdjustments && (
        <NeedsUpgrade what={t("community.upgrade.prices")} />
      )}
      {children ?? <WholeForm {...props} />}
    </Fold>
  );
}

export function Terms(props: TermsProps) {
  const { hasAdjustments, hasKeys } = props.of;
  const lacks: Record<string, boolean> = { set_meter_price: !hasAdjustments, set_seller: !hasKeys };
  const events = EVENTS.filter((event) => !lacks[event]);
  return (
    <>
      {events.map((event) => (
        <Term key={event} {...props} event={event} />
      ))}
    </>
  );
}
