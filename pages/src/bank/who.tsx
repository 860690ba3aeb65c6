/** Whom money is booked for: a person, a bill or the office itself. */

import { SchemaType_Kind as Kind, type SchemaFamily } from "concordat/proto/contracts";
import { useEffect, useId, useState } from "preact/hooks";
import { findPeople, partiesMeantBy } from "../directory/find";
import { rowsIn } from "../my/shapes";
import { current } from "../shell/cache";
import { Field } from "../shell/controls";
import { gather, useLoad } from "../shell/load";
import { isPartyName, Name, PersonLink } from "../shell/names";
import { orElse } from "../shell/outage";
import { Problem } from "../shell/problem";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Account } from "./booking";
import { type Bank, banks } from "./contract";

export const PURPOSES = ["funding", "treasury", "fees"] as const;
const FOUND_MAX = 8;
const TYPING_MS = 300;

type Bill = { id: string; payer: string; status?: string };

const hasBills = (of: Bank) =>
  !of.isByParty && of.schema.tables.some(({ name }) => name === "bill");

export function billsOf(of: Bank, payers: string[]): Promise<Bill[]> {
  if (!hasBills(of) || payers.length === 0) return Promise.resolve([]);
  const where = { payer: payers };
  return gather(visit().ledger.rows<Bill>(of.name, "bill", [], { where }));
}

export async function billOf(of: Bank, id: string): Promise<Bill | undefined> {
  const read = () => gather(visit().ledger.rows<Bill>(of.name, "bill", [id]), 1);
  return hasBills(of)
    ? (await current(["bill", of.name, id], read).catch(orElse([])))[0]
    : undefined;
}

/** Takes CONTRACT/WHO apart. */
export function partsOf({ of, others }: Account, who: string): [contract: string, who: string] {
  const contract = [of.name, ...others].find((name) => who.startsWith(`${name}/`));
  return contract && others.length > 0
    ? [contract, who.slice(contract.length + 1)]
    : [of.name, who];
}

type Shown = typeof PersonLink;

function BillHolder({ of, id, As }: { of: Bank; id: string; As: Shown }) {
  const payer = useLoad(() => billOf(of, id), [of.name, id]).value?.payer;
  return (
    <>
      {payer && <As contract={of.name} party={payer} />} <bdi translate={false}>{id}</bdi>
    </>
  );
}

/** `plain` is for a label, in which a link would take the click. */
export function Who(props: { account: Account; who: string; plain?: boolean }) {
  const { of, organiser } = props.account;
  const [contract, who] = partsOf(props.account, props.who);
  const As = props.plain ? Name : PersonLink;
  const [own, funder] = who.split(/:(.*)/);
  const purpose = PURPOSES.find((one) => own === `@${one}`);
  function name() {
    if (purpose) return t(`community.own.${purpose}`);
    if (who === organiser) return t("bank.entry.organiser");
    if (contract === of.name && !of.isByParty) return <BillHolder of={of} id={who} As={As} />;
    return <As contract={contract} party={who} />;
  }
  return (
    <span>
      {name()} {purpose && funder && <Name contract={contract} party={funder} />}{" "}
      {contract !== of.name && <small translate={false}>{contract}</small>}
    </span>
  );
}

async function billsFound(of: Bank, parties: string[], text: string): Promise<string[]> {
  const [named, owed] = await Promise.all([billOf(of, text.toUpperCase()), billsOf(of, parties)]);
  const unpaidFirst = owed.toSorted((a, b) => +(a.status === "paid") - +(b.status === "paid"));
  return [...(named ? [named] : []), ...unpaidFirst].map(({ id }) => id);
}

/** For somebody who is in no stored list: she has a role, a row or a posting in the contract. */
async function isKnownTo({ name, schema }: Bank, party: string): Promise<boolean> {
  if (Object.values(await headerParties(schema)).includes(party)) return true;
  const isByParty = ({ keys }: Pick<SchemaFamily, "keys">) => keys[0]?.type?.kind === Kind.PARTY;
  const tables = schema.tables.filter((table) => !table.owner && isByParty(table));
  const families = schema.families.filter((one) => one.keys.length === 1 && isByParty(one));
  const reads = [
    ...tables.map((table) => rowsIn(schema, table.name, [party], {}, 1)),
    ...families.map((one) =>
      gather(visit().ledger.statement(name, one.name, [party], { pageSize: 1 }), 1),
    ),
  ];
  // The visitor may not read them all.
  const results = await Promise.all(reads.map((read) => read.catch(orElse([]))));
  return results.some((found) => found.length > 0);
}

async function foundIn(of: Bank, listed: string[], text: string): Promise<string[]> {
  if (hasBills(of)) return billsFound(of, listed, text);
  // Only the command can check such a contract's own identifiers.
  if (!of.isByParty) return /^\S+$/.test(text) ? [text] : [];
  if (listed.length > 0) return listed;
  const meant = [...new Set([text, ...partiesMeantBy(text, of.name)])].filter(isPartyName);
  const known = await Promise.all(meant.map((party) => isKnownTo(of, party)));
  return meant.filter((_, at) => known[at]);
}

async function search({ of, others }: Account, text: string): Promise<string[]> {
  const inList = async (contract: string) =>
    (await findPeople(contract, text)).people.map(({ party }) => party);
  const listed = await inList(of.name);
  if (others.length === 0) return foundIn(of, listed, text);
  const sharing = (await banks()).filter(({ name }) => others.includes(name));
  const lists = [of, ...sharing].map(async (one) => {
    // A contract without a people list of its own uses that of the first.
    const own = await inList(one.name);
    const found = await foundIn(one, own.length > 0 ? own : listed, text);
    return found.slice(0, FOUND_MAX).map((who) => `${one.name}/${who}`);
  });
  return (await Promise.all(lists)).flat();
}

/** A search field, and a choice among the likely and the found. */
export function WhoPicker(props: {
  account: Account;
  label: string;
  likely: string[];
  value: string;
  onValue(who: string): void;
}) {
  const { account, label, likely, value } = props;
  const group = useId();
  const [text, setText] = useState("");
  const [asked, setAsked] = useState("");
  useEffect(() => {
    const timer = setTimeout(() => setAsked(text.trim()), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const load = useLoad(async () => (asked.length < 2 ? [] : search(account, asked)), [asked]);
  const found = (load.value ?? []).slice(0, FOUND_MAX * (1 + account.others.length));
  const offered = [...new Set([...likely, ...found, value])].filter(Boolean);
  /** Her member number tells namesakes apart. */
  function noteOf(who: string): string {
    const number = /\.m(\d+)$/.exec(who)?.[1];
    const notes = [number && `#${number}`, likely.includes(who) && t("bank.entry.likely")];
    return notes.filter(Boolean).join(" · ");
  }
  const hint = t(account.of.isByParty ? "bank.entry.search" : "bank.entry.search.bill");
  return (
    <div class="bank-picker">
      <Field type="search" label={label} hint={hint} value={text} onValue={setText} />
      <div role="radiogroup" aria-label={label}>
        {offered.map((who) => (
          <label key={who} class="community-check">
            <input
              type="radio"
              name={group}
              checked={who === value}
              onChange={() => props.onValue(who)}
            />
            <span>
              <Who account={account} who={who} plain /> <small>{noteOf(who)}</small>
            </span>
          </label>
        ))}
      </div>
      <p class="hint" role="status">
        {asked.length >= 2 && load.value?.length === 0 && t("list.none")}
      </p>
      {load.state === "failed" && <Problem error={load.error} />}
    </div>
  );
}
