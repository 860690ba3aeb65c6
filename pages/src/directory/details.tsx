/** The card with a person's details in the visitor's own list, where she also edits them. */
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ActionMenu, openerOf } from "../shell/action-menu";
import { Action, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { Incomplete, Loaded, useLoad, Waiting } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { ChangedFields, FieldValue, fieldLabel, PersonFields, type Values } from "./fields";
import { SharedAccounts } from "./iban";
import {
  type Edited,
  editPerson,
  erasePerson,
  FieldError,
  findPerson,
  type ListedPerson,
  meterNeedOf,
  OlderAccountError,
  removePerson,
  SuccessorError,
} from "./person";

const ADDRESS = ["address", "street", "postcode", "city", "country"];
/** Without a holder of its own, an account is in her name. */
const ACCOUNT = ["iban", "bic", "account holder", "mandate", "signed", "creditor"];

interface Shown {
  contract: string;
  person: ListedPerson;
}

function factsOf({ fields, account }: ListedPerson): [string, string][] {
  const { name = "", address, street, postcode, city, country } = fields;
  const town = [postcode, city].filter(Boolean).join(" ");
  const others = Object.entries(fields).filter(([one]) => !["name", ...ADDRESS].includes(one));
  const previous = account?.state !== "payable" && account?.old_iban;
  return [
    ["name", name],
    ["address", [address, street, town, country].filter(Boolean).join("\n")],
    ...others,
    ...(previous ? [["previous iban", previous] as [string, string]] : []),
  ];
}

function AccountState({ account }: Pick<ListedPerson, "account">) {
  if (account?.state === "disputed") return <Notice tone="bad">{t("details.disputed")}</Notice>;
  if (account?.state !== "waiting") return null;
  const time = format.time(new Date(account.payable_at ?? 0));
  return <Notice tone="warn">{t("details.waiting", { time })}</Notice>;
}

function LostChange({ lost }: Pick<ListedPerson, "lost">) {
  if (lost === undefined) return null;
  const day = lost.account_changed;
  return (
    <Notice tone="bad">
      <p>
        {t("details.lost")} {t(`details.lost.${lost.concerns}`)}{" "}
        {day && t("details.lost.day", { day: format.day(day) })}
      </p>
      <p>{t("details.lost.help")}</p>
    </Notice>
  );
}

function Editing(props: Shown & { onSaved(edited: Edited): void; onCancel(): void }) {
  const { contract, person } = props;
  const [seen, setSeen] = useState(person.fields);
  const [values, setValues] = useState(person.fields);
  const [error, setError] = useState<FieldError>();
  const [isOlderAccount, setOlderAccount] = useState(false);
  const [successor, setSuccessor] = useState<"asked" | "same person">();
  // A first street replaces an address in one field.
  const moves = Boolean(seen.address && !seen.street && values.street?.trim());
  const entered: Values = moves ? { ...values, address: "" } : values;
  const changes = Object.entries(entered)
    .map(([field, text]) => ({ field, old: seen[field] ?? "", new: text.trim() }))
    .filter((change) => change.old !== change.new);
  const by = (side: "old" | "new"): Values =>
    Object.fromEntries(changes.map((change) => [change.field, change[side]]));
  const ofAccount = values["account holder"] ? ACCOUNT : [...ACCOUNT, "name"];
  const changesAccount = values.iban && changes.some(({ field }) => ofAccount.includes(field));
  const form = useRef<HTMLDivElement>(null);
  // Before the form is painted: later, it could take the focus from a field that is being filled.
  useLayoutEffect(() => form.current?.querySelector("input")?.focus(), []);
  useEffect(
    () => form.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus(),
    [error],
  );
  function onValues(next: Values): void {
    if (error && next[error.column] !== values[error.column]) setError(undefined);
    setOlderAccount(false);
    setSuccessor(undefined);
    setValues(next);
  }
  async function save(revertsAccount = false, isSamePerson = successor === "same person") {
    if (isSamePerson) setSuccessor("same person");
    if (changes.length === 0 && !person.lost) return props.onCancel();
    setError(undefined);
    // Giving her name accepts the last known row, even if nothing else changes.
    const repeated = [...(moves ? ADDRESS : []), ...(person.lost ? ["name"] : [])];
    const set = {
      ...Object.fromEntries(repeated.map((one) => [one, entered[one] ?? ""])),
      ...by("new"),
    };
    const edit = { contract, party: person.party, set, was: by("old"), revertsAccount };
    await editPerson({ ...edit, isSamePerson }).then(props.onSaved, (cause) => {
      if (cause instanceof SuccessorError) return setSuccessor("asked");
      if (cause instanceof OlderAccountError) return setOlderAccount(true);
      if (!(cause instanceof FieldError)) throw cause;
      setError(cause);
      // She has now seen the other value, so saving again replaces it.
      if (cause.current !== undefined) setSeen({ ...seen, [cause.column]: cause.current });
    });
  }
  const cancel = (
    <button type="button" onClick={props.onCancel}>
      {t("shell.cancel")}
    </button>
  );
  return (
    <Form label={t("details.save")} name="save-details" run={() => save()} beside={cancel}>
      <LostChange lost={person.lost} />
      <div ref={form}>
        <PersonFields {...{ values, onValues, error }} />
      </div>
      {changes.length > 0 && (
        <Notice tone={changesAccount ? "warn" : "info"}>
          <ChangedFields fields={changes} />
          {changesAccount && !person.lost && (
            <p>{t(person.registered ? "details.waits" : "details.at_once")}</p>
          )}
        </Notice>
      )}
      {successor === "asked" && (
        <Notice tone="bad" focus>
          <p>{t("details.successor.help")}</p>
          <Action kind="danger" label={t("details.successor.same")} run={() => save(false, true)} />
        </Notice>
      )}
      {isOlderAccount && (
        <Notice tone="bad" focus>
          <p>{t("details.revert.help")}</p>
          <Action kind="danger" label={t("details.revert.yes")} run={() => save(true)} />
        </Notice>
      )}
    </Form>
  );
}

function Versions({ versions }: Pick<ListedPerson, "versions">) {
  const day = (iso: string) => format.day(iso, { dateStyle: "medium" });
  return (
    <details>
      <summary>{t("details.versions")}</summary>
      <ul class="directory-versions">
        {versions.map((version, index) => (
          <li key={index}>
            <b>{day(version.day)}</b>
            {version.kind === "added" ? (
              <div>{t("details.first")}</div>
            ) : (
              <ChangedFields fields={version.fields} />
            )}
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Asks before she is removed or erased, and says what still needs her details. */
function Leaving(props: Shown & { erases: boolean; onDone(): void; onCancel(): void }) {
  const { contract, person, erases } = props;
  const { party } = person;
  const load = useLoad(() => meterNeedOf(contract, party), [contract, party]);
  const leave = () => (erases ? erasePerson : removePerson)(contract, party).then(props.onDone);
  if (load.state === "loading") return <Waiting />;
  const { admitted, correctable_until: until, refusal } = load.value ?? {};
  if (refusal && !erases) {
    return (
      <Notice tone="bad" focus>
        <p>{t("details.refused", { why: refusal })}</p>
        <button type="button" onClick={props.onCancel}>
          {t("shell.cancel")}
        </button>
      </Notice>
    );
  }
  return (
    <>
      {person.listed && <Incomplete load={load} />}
      <Notice tone={admitted ? "bad" : "warn"} focus>
        {erases && <p>{t("details.erase.sure", { name: person.versions[0]?.name ?? party })}</p>}
        <p>{t(erases ? "details.erase.help" : "details.remove.help")}</p>
        {admitted && <p>{t("details.admitted")}</p>}
        {until && <p>{t("details.correctable", { day: format.day(until) })}</p>}
        <div class="buttons">
          <Action
            kind="danger"
            label={t(erases ? "details.erase.yes" : "details.remove.yes")}
            run={leave}
          />
          <button type="button" onClick={props.onCancel}>
            {t("shell.cancel")}
          </button>
        </div>
      </Notice>
    </>
  );
}

function Actions(props: Shown & { onEdit(): void; onChanged(erased: boolean): void }) {
  const { contract, person } = props;
  const [asked, setAsked] = useState<{ erases: boolean; opener: HTMLElement }>();
  const isOther = person.party !== visit().party;
  const leaving = (erases: boolean) => (
    <button
      type="button"
      onClick={({ currentTarget }) => setAsked({ erases, opener: openerOf(currentTarget) })}
    >
      {t(erases ? "details.erase" : "details.remove")}
    </button>
  );
  function cancel(): void {
    asked?.opener.focus();
    setAsked(undefined);
  }
  function finish(): void {
    props.onChanged(asked?.erases ?? false);
    setAsked(undefined);
  }
  return (
    <>
      <ActionMenu>
        {person.listed && (
          <button type="button" data-action="edit-details" onClick={props.onEdit}>
            {t("details.edit")}
          </button>
        )}
        {isOther && person.listed && leaving(false)}
        {isOther && leaving(true)}
      </ActionMenu>
      {asked && (
        <Leaving
          key={asked.erases}
          {...{ contract, person }}
          erases={asked.erases}
          onDone={finish}
          onCancel={cancel}
        />
      )}
    </>
  );
}

function Record(props: Shown & { heading: string | undefined; onChanged(erased: boolean): void }) {
  const { person } = props;
  const [isEditing, setEditing] = useState(false);
  const [saved, setSaved] = useState<Edited>();
  function onSaved(edited: Edited): void {
    setSaved(edited);
    setEditing(false);
    props.onChanged(false);
  }
  function edit(): void {
    setSaved(undefined);
    setEditing(true);
  }
  const facts = factsOf(person).filter(
    ([column, value]) => column !== "name" || value !== props.heading,
  );
  if (isEditing) return <Editing {...props} onSaved={onSaved} onCancel={() => setEditing(false)} />;
  return (
    <>
      {saved && (
        <Notice tone="good" live="status" focus>
          {t("details.saved")}
        </Notice>
      )}
      <SharedAccounts shared={saved?.shared ?? []} contract={props.contract} />
      {person.listed ? (
        <>
          <LostChange lost={person.lost} />
          <div class="directory-facts">
            <Facts
              items={facts.map(([column, value]) => [
                fieldLabel(column),
                <FieldValue key={column} {...{ column, value }} />,
              ])}
            />
          </div>
          <AccountState account={person.account} />
        </>
      ) : (
        <Notice tone="info" live="status">
          {t("details.removed")}
        </Notice>
      )}
      {(person.versions.length > 1 || !person.listed) && <Versions versions={person.versions} />}
      <Actions {...props} onEdit={edit} />
    </>
  );
}

async function isSameIn(contracts: string[], party: string): Promise<boolean> {
  const [one, other] = await Promise.all(contracts.map((contract) => findPerson(contract, party)));
  const shown = (person: ListedPerson) => JSON.stringify([factsOf(person), person.account?.state]);
  return !!one?.listed && !!other?.listed && shown(one) === shown(other);
}

/** Renders nothing unless the visitor owns a list of this contract that has had the person. */
export function Details(props: {
  contract: string;
  party: string;
  title?: string;
  /** The page's heading. If that is her name, the card does not repeat it. */
  heading?: string;
  /** A contract whose card is shown above. If both say the same, this one is folded. */
  below?: string | undefined;
}) {
  const { contract, party, below, heading, title = t("details.title") } = props;
  const repeats = useLoad(async () => below && isSameIn([contract, below], party), [below, party]);
  const load = useLoad(() => findPerson(contract, party), [contract, party]);
  const [erased, setErased] = useState("");
  if (erased === party) {
    return (
      <Notice tone="good" live="status" focus>
        {t("details.erased")}
      </Notice>
    );
  }
  if (below && repeats.state === "loading") return null;
  if (load.state === "loading" || (load.state === "ready" && !load.value)) return null;
  const onChanged = (isErased: boolean) => (isErased ? setErased(party) : load.again());
  const record = (
    <Loaded load={load}>
      {(person) => person && <Record key={party} {...{ contract, person, heading, onChanged }} />}
    </Loaded>
  );
  return (
    <Card title={title}>
      {repeats.value ? (
        <details>
          <summary>{t("details.same")}</summary>
          {record}
        </details>
      ) : (
        record
      )}
    </Card>
  );
}
