/** The forms that change a community's terms: departures, keys, sellers, prices, charges and VAT. */
import type { Done } from "concordat";
import { useState } from "preact/hooks";
import type { Values } from "../forms/draft";
import { Form, type FormProps } from "../forms/form";
import type { Told } from "../forms/told";
import { withName } from "../jobs/parts";
import { Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { isWord, t } from "../shell/words";
import { addDays } from "../values/days";
import { titleOf } from "../values/labels";
import type { RecordAction } from "./actions";
import { CloseAgain } from "./close-again";
import type { Community } from "./contract";
import { isListed, updateList } from "./list-rows";
import { Unsettled } from "./unsettled";
import { CloseWhileValid, Validity } from "./validity";

/** The arguments that name a member or a meter. */
const PARTIES = ["who", "owner", "producer", "meter"];

/** Two meters of one member whose numbers are unknown differ only by their pseudonyms. */
export function optionsOf(parties: string[]) {
  const labels = parties.map((party) => withName(party));
  return parties.map((value, at) => {
    const label = labels[at] ?? value;
    const isShared = labels.indexOf(label) !== labels.lastIndexOf(label);
    return { value, label: isShared ? `${label} ${value.replace(/.*\./, "")}` : label };
  });
}

export interface Term extends Pick<FormProps, "event" | "given" | "fixed" | "without" | "hidden"> {
  of: Community;
  /** Choices that take many rows to find, so they are read only when the form opens. */
  options?(): Promise<FormProps["options"]>;
  /** Replaces the event's own. */
  help?: string;
}

/** Without a stored list that has the meter, she must correct her own file. */
function ListUpdate({ of, event, args }: { of: Community; event: string; args: Values }) {
  const load = useLoad(() => updateList(of, event, args), [args]);
  const follow = <Notice tone="info">{t("community.list.follow")}</Notice>;
  return (
    <>
      <Loaded load={load} waiting={t("shell.working")}>
        {(isUpdated) => (isUpdated ? <p role="status">{t("community.list.updated")}</p> : follow)}
      </Loaded>
      {load.state === "failed" && follow}
    </>
  );
}

/** After a dated change, it offers to settle its days and names the periods to close again. */
function TermForm({ of, help, options: readOptions, ...form }: Term & { name: string }) {
  const [recorded, setRecorded] = useState<Values>();
  const choices = useLoad(async () => readOptions?.(), []);
  const { event, fixed = {} } = form;
  const named = PARTIES.filter((name) => fixed[name]).map((name) => [
    name,
    optionsOf([`${fixed[name]}`]),
  ]);
  function finish({ accepted }: Done, args: Values): void {
    if (accepted) setRecorded(args);
  }
  const setsValue = event !== "admit";
  const tell = ({ end, args }: Told) =>
    end === "accepted" &&
    setsValue &&
    !!args.since && <Validity of={of} event={event} args={args} />;
  const { since, period } = recorded ?? {};
  const ownHelp = `community.help.${event}`;
  return (
    <>
      {(help || isWord(ownHelp)) && <p>{help ?? (isWord(ownHelp) && t(ownHelp))}</p>}
      <Loaded load={choices}>
        {(more) => (
          <Form
            {...form}
            contract={of.name}
            options={{ ...Object.fromEntries(named), ...more }}
            tell={tell}
            onDone={finish}
          />
        )}
      </Loaded>
      {recorded && isListed(event) && <ListUpdate of={of} event={event} args={recorded} />}
      {!!(since ?? period) && <Unsettled of={of} />}
      {recorded && setsValue && !!since && (
        <CloseWhileValid of={of} event={event} args={recorded} />
      )}
      {!!period && <CloseAgain of={of} since={`${period}`} until={addDays(`${period}`, 1)} />}
    </>
  );
}

/** `about` names the record in the heading. Without it, the heading is the event's title. */
export function termAction(label: string, about: string, term: Term): RecordAction {
  const { of, event, fixed } = term;
  const title = about ? `${label} · ${about}` : titleOf({ contract: of.name, event });
  const name = JSON.stringify([title, fixed]);
  return { label, title, form: () => <TermForm {...term} name={name} /> };
}

/** For a button in a table's row. */
export function rowAction(label: string, row: string, term: Term): RecordAction {
  return { ...termAction(label, row, term), row };
}
