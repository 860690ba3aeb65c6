/** The card with a person's details in the visitor's own list, where she also edits them. */
import { useEffect, useRef, useState } from "preact/hooks";
import { Action, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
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
  type MeterNeed,
  meterNeedOf,
  OlderAccountError,
  removePerson,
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
  return <Notice tone="warn">{t("accounts.state.waiting", { time })}</Notice>;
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
  useEffect(() => form.current?.querySelector("input")?.focus(), []);
  useEffect(
    () => form.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus(),
    [error],
  );
  function onValues(next: Values): void {
    if (error && next[error.column] !== values[error.column]) setError(undefined);
    setOlderAccount(false);
    setValues(next);
  }
  async function save(revertsAccount = false): Promise<void> {
    if (changes.length === 0 && !person.lost) return props.onCancel();
    setError(undefined);
    // Giving her name accepts the last known row, even if nothing else changes.
    const repeated = [...(moves ? ADDRESS : []), ...(person.lost ? ["name"] : [])];
    const set = {
      ...Object.fromEntries(repeated.map((one) => [one, entered[one] ?? ""])),
      ...by("new"),
    };
    const edit = { contract, party: person.party, set, was: by("old"), revertsAccount };
    await editPerson(edit).then(props.onSaved, (cause) => {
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

function Leaving({ contract, person, onDone }: Shown & { onDone(erased: boolean): void }) {
  const { party, listed } = person;
  const [asked, setAsked] = useState<MeterNeed & { erases: boolean }>();
  const erase = () => erasePerson(contract, party).then(() => onDone(true));
  const remove = () => removePerson(contract, party).then(() => onDone(false));
  async function ask(erases: boolean): Promise<void> {
    const need = await meterNeedOf(contract, party);
    const asks = erases || need.admitted || need.correctable_until;
    return asks ? setAsked({ ...need, erases }) : remove();
  }
  return (
    <details onToggle={() => setAsked(undefined)}>
      <summary>{t(listed ? "details.leaving" : "details.erase")}</summary>
      <p class="hint">
        {listed && t("details.remove.help")} {t("details.erase.help")}
      </p>
      {asked && (
        <Notice tone={asked.admitted ? "bad" : "warn"} focus>
          {asked.admitted && <p>{t("details.admitted")}</p>}
          {asked.correctable_until && (
            <p>{t("details.correctable", { day: format.day(asked.correctable_until) })}</p>
          )}
          {asked.erases && t("details.erase.sure", { name: person.versions[0]?.name ?? party })}
        </Notice>
      )}
      <div class="buttons">
        {listed && !asked && <Action label={t("details.remove")} run={() => ask(false)} />}
        {!asked && <Action label={t("details.erase")} run={() => ask(true)} />}
        {asked && (
          <Action
            kind="danger"
            label={t(asked.erases ? "details.erase.yes" : "details.remove.yes")}
            run={asked.erases ? erase : remove}
          />
        )}
      </div>
    </details>
  );
}

function Record(props: Shown & { onChanged(erased: boolean): void }) {
  const { contract, person } = props;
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
  if (isEditing) return <Editing {...props} onSaved={onSaved} onCancel={() => setEditing(false)} />;
  return (
    <>
      {saved && (
        <Notice tone="good" live="status" focus>
          {t("details.saved")}
        </Notice>
      )}
      <SharedAccounts shared={saved?.shared ?? []} />
      {person.listed ? (
        <>
          <LostChange lost={person.lost} />
          <div class="directory-facts">
            <Facts
              items={factsOf(person).map(([column, value]) => [
                fieldLabel(column),
                <FieldValue key={column} {...{ column, value }} />,
              ])}
            />
          </div>
          <AccountState account={person.account} />
          <div class="buttons">
            <button type="button" data-action="edit-details" onClick={edit}>
              {t("details.edit")}
            </button>
          </div>
        </>
      ) : (
        <Notice tone="info" live="status">
          {t("details.removed")}
        </Notice>
      )}
      {(person.versions.length > 1 || !person.listed) && <Versions versions={person.versions} />}
      {person.party !== visit().party && (
        <Leaving {...{ contract, person }} onDone={props.onChanged} />
      )}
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
  /** A contract whose card is shown above. If both say the same, this one is folded. */
  below?: string | undefined;
}) {
  const { contract, party, below, title = t("details.title") } = props;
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
      {(person) => person && <Record key={party} {...{ contract, person, onChanged }} />}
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
