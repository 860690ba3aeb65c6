/** #/invitations: letters for new users, and for those who lost their phone. */

import { useState } from "preact/hooks";
import { hasStoredList } from "../directory/list";
import { partyOf } from "../entry";
import { href } from "../shell/address";
import { Choice, Field, Files, Form } from "../shell/controls";
import { csv } from "../shell/csv";
import { Card, Notice, Page, Tabs } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { serviceName } from "../shell/presentation";
import { contractsSignedByVisitor } from "../shell/roles";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { keysOf, type Mailing, mailingTo, readList } from "./issue";
import { Issuing } from "./issuing";
import { hasRegistrar, standingOf } from "./registrar";

type Step = { onMailing(mailing: Mailing): void };

const ADDRESS = ["name", "street", "postcode", "city"] as const;

/** Codes exist only in memory, so a mailing outlives a look at another page. */
let unfinished: Mailing | undefined;
addEventListener("visit", () => {
  unfinished = undefined;
});

/** The first contract through whose stored list the registrar can act on her. */
async function contractListing(party: string): Promise<string | undefined> {
  for (const contract of hasRegistrar() ? await contractNames() : []) {
    const standing = (await hasStoredList(contract)) && (await standingOf(contract, party));
    if (standing && standing !== "outside") return contract;
  }
  return undefined;
}

function OnePerson({ isLost, onMailing }: Step & { isLost: boolean }) {
  const [typed, setTyped] = useState({ party: "", name: "", street: "", postcode: "", city: "" });
  const [onlyRevokes, setOnlyRevokes] = useState(false);
  const isRevoking = isLost && onlyRevokes;
  const bind = (field: keyof typeof typed) => ({
    value: typed[field],
    onValue: (value: string) => setTyped((before) => ({ ...before, [field]: value })),
    autocomplete: "off",
  });
  async function run(): Promise<void> {
    const party = partyOf(typed.party);
    const keys = await keysOf(party);
    if (isLost && !keys) throw new UserError(t("invite.unknown", { party }));
    const rows = [
      ["party", ...ADDRESS],
      [party, ...ADDRESS.map((field) => typed[field])],
    ];
    const people = new File([csv(rows)], "recipient.csv");
    const person = { party, name: typed.name.trim() };
    const contract = keys ? undefined : await contractListing(party);
    const [ordinary, lost] = [keys ? "extra" : "new", isRevoking ? "revoke" : "lost"] as const;
    onMailing(
      contract
        ? { ...mailingTo(contract, person), ...(person.name && { people }) }
        : { mode: isLost ? lost : ordinary, invitations: [person], people },
    );
  }
  // Only a token can list another party's keys.
  if (isLost && visit().signer) return <Notice tone="info">{t("invite.staff_only")}</Notice>;
  return (
    <Form label={t("forms.check")} run={run}>
      <Field label={t("entry.name")} hint={t("invite.party.hint")} required {...bind("party")} />
      {isLost && (
        <label class="invitation-option">
          <input
            type="checkbox"
            checked={onlyRevokes}
            onChange={() => setOnlyRevokes(!onlyRevokes)}
          />
          {t("invite.revoke_only")}
        </label>
      )}
      {!isRevoking &&
        ADDRESS.map((field) => (
          <Field key={field} label={t(`invite.${field}`)} maxLength={100} {...bind(field)} />
        ))}
    </Form>
  );
}

function List({ contracts, onMailing }: Step & { contracts: string[] }) {
  const isManager = visit().signer !== undefined;
  const [contract, setContract] = useState((isManager && contracts[0]) || "");
  const [people, setPeople] = useState<File>();
  async function run(): Promise<void> {
    if (!people && !(await hasStoredList(contract))) throw new UserError(t("invite.no_list"));
    onMailing(await readList({ people, contract }));
  }
  return (
    <Form label={t("forms.check")} run={run}>
      <Choice
        label={t("invite.contract")}
        hint={t(isManager ? "invite.contract.stored" : "invite.contract.hint")}
        options={[
          ["", t("forms.none")],
          ...contracts.map((name) => [name, serviceName(name)] as const),
        ]}
        value={contract}
        onValue={setContract}
      />
      <Files
        label={t("directory.file")}
        hint={t("directory.file.hint")}
        onFiles={([file]) => setPeople(file)}
      />
    </Form>
  );
}

async function contractNames(): Promise<string[]> {
  const schemas = await (visit().signer ? contractsSignedByVisitor() : visit().schemas());
  return schemas.map(({ contract }) => contract?.name ?? "");
}

export function Invitations({ path: [tab = "one"] }: { path: string[] }) {
  const [mailing, setMailing] = useState(unfinished);
  const contracts = useLoad(contractNames, []);
  function onMailing(next?: Mailing): void {
    unfinished = next;
    setMailing(next);
  }
  const tabs = (["one", "list", "lost"] as const).map((name) => ({
    href: href("invitations", name),
    label: t(`invite.tab.${name}`),
    current: name === tab,
  }));
  const form =
    tab === "list" ? (
      <Loaded load={contracts}>
        {(names) => <List contracts={names} onMailing={onMailing} />}
      </Loaded>
    ) : (
      <OnePerson isLost={tab === "lost"} onMailing={onMailing} />
    );
  return (
    <div class="narrow">
      <Page title={t("invite.title")} lead={t("invite.lead")}>
        {!mailing && <Tabs tabs={tabs} />}
        <Card>{mailing ? <Issuing mailing={mailing} onClose={() => onMailing()} /> : form}</Card>
      </Page>
    </div>
  );
}
