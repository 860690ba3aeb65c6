/** #/people/add/CONTRACT: lists, admits and invites a newcomer. With /PARTY, admits a listed one. */
import "./add.css";
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { FieldValue, fieldLabel, PersonFields } from "../directory/fields";
import { FieldError, showPerson } from "../directory/person";
import { partyOf } from "../entry";
import { type Draft, draftOf, type Faults, read, type Shape, type Values } from "../forms/draft";
import { Members, Summary } from "../forms/fields";
import type { Mailing } from "../invitations/issue";
import { Issuing } from "../invitations/issuing";
import { href } from "../shell/address";
import { useBackToForm } from "../shell/back";
import { Field, Form } from "../shell/controls";
import { discardVersion, Restored, type SavedDraft, useDraft } from "../shell/drafts";
import { Card, Facts, Notice, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { hasDirectory } from "../shell/names";
import { t, UserError } from "../shell/words";
import { offices } from "../view/offices";
import { type Admission, admissionOf } from "./add-admission";
import { type Begun, carryOut, type Details, Overtaken, type Plan, planOf } from "./add-steps";

export { officesThatAdd } from "./add-admission";

interface Typed {
  details: Details;
  admission: Draft;
  /** Her user name at another service. */
  own: string;
  /** The same, typed again: the page cannot show whose it is, and a neighbour's differs by a digit. */
  ownAgain: string;
  invites: boolean;
  begun: Begun | undefined;
}

interface Setting {
  contract: string;
  admission: Admission;
  shape: Shape & { is: "record" };
  given: Values;
  listed: { party: string; name: string; isAdmitted: boolean } | undefined;
}

type Step = Setting & { draft: SavedDraft<Typed> };

function Invite({ draft }: Step) {
  const { invites = true } = draft.edits;
  return (
    <label class="adding-invite">
      <input type="checkbox" checked={invites} onChange={() => draft.edit({ invites: !invites })} />
      {t("adding.invite")}
    </label>
  );
}

function Entry({ onPlan, ...step }: Step & { onPlan(plan: Plan): void }) {
  const { contract, admission, shape, listed, draft } = step;
  const { details = {}, own = "", ownAgain = "", invites = true, begun } = draft.edits;
  const typed = draft.edits.admission ?? draftOf(shape, step.given);
  const [faults, setFaults] = useState<Faults>(new Map());
  const [error, setError] = useState<FieldError>();
  async function check(): Promise<void> {
    const found: Faults = new Map();
    const values = read(shape, typed, "", found) as Values;
    setFaults(found);
    if (found.size > 0) return;
    const brought = own.trim() ? ({ is: "own", party: partyOf(own) } as const) : undefined;
    if (brought && own.trim().toLowerCase() !== ownAgain.trim().toLowerCase()) {
      throw new UserError(t("adding.own.differs"));
    }
    const known = listed ? ({ is: "listed", party: listed.party } as const) : brought;
    const trimmed = Object.entries(details).map(([column, text]) => [column, text.trim()]);
    const entered = { contract, admission, values, known, begun, invites: invites && !known };
    setError(undefined);
    try {
      onPlan(await planOf({ ...entered, details: Object.fromEntries(trimmed) }));
    } catch (cause) {
      if (cause instanceof FieldError) setError(cause);
      throw cause;
    }
  }
  function onDraft(next: Draft, at: string): void {
    draft.edit({ admission: next });
    setFaults(new Map([...faults].filter(([place]) => place !== at)));
  }
  return (
    <Form label={t("forms.check")} run={check}>
      {begun?.isStored && !listed && (
        <Notice tone="warn">{t("adding.unfinished", { name: begun.names.at(-1) ?? "" })}</Notice>
      )}
      <Restored draft={draft} />
      <div class={listed ? "narrow" : "adding"}>
        {!listed && (
          <Card title={t("adding.details")}>
            <PersonFields
              values={details}
              {...(error && { error })}
              onValues={(next) => draft.edit({ details: next })}
            />
          </Card>
        )}
        <div>
          {shape.fields.length > 0 && (
            <Card title={t("adding.admission")}>
              <div class="form">
                <Members {...{ shape, faults, onDraft }} draft={typed} at="" carry={[]} />
              </div>
            </Card>
          )}
          {!listed && (
            <Card title={t("invite.account")}>
              {own.trim() === "" && <Invite {...step} />}
              {admission.prefix === undefined && (
                <Field
                  label={t("forms.optional", { label: t("adding.own") })}
                  hint={t("adding.own.hint")}
                  autocomplete="off"
                  autocapitalize="off"
                  value={own}
                  onValue={(text) => draft.edit({ own: text })}
                />
              )}
              {own.trim() !== "" && (
                <Field
                  label={t("adding.own.again")}
                  autocomplete="off"
                  autocapitalize="off"
                  value={ownAgain}
                  onValue={(text) => draft.edit({ ownAgain: text })}
                />
              )}
            </Card>
          )}
        </div>
      </div>
    </Form>
  );
}

function Warnings({ similar, known, party, isFirst, lacksMeters }: Plan) {
  return (
    <>
      {isFirst && (
        <Notice tone="warn">
          {t("adding.first")} <a href={href("directory")}>{t("directory.title")}</a>
        </Notice>
      )}
      {lacksMeters && <Notice tone="warn">{t("adding.unnumbered", { party })}</Notice>}
      {similar.length > 0 && (
        <Notice tone="warn">
          <p>{t("adding.similar")}</p>
          {similar.map(({ party, name, same_name }) => (
            <p key={party}>
              <a href={href("person", party)}>
                <bdi translate={false}>{name}</bdi>
              </a>{" "}
              ({t(same_name ? "adding.similar.name" : "adding.similar.iban")})
            </p>
          ))}
        </Notice>
      )}
      {known?.is === "own" && (
        <Notice tone="warn">{t("adding.own.warning", { party: known.party })}</Notice>
      )}
    </>
  );
}

function factsOf({ party, known, details, admission }: Plan): [string, ComponentChildren][] {
  const number = admission.prefix && party.slice(admission.prefix.length);
  const filled = Object.entries(details).filter(([, text]) => text !== "");
  const cells = filled.map(([column, value]): [string, ComponentChildren] => [
    fieldLabel(column),
    <FieldValue key={column} {...{ column, value }} />,
  ]);
  if (known?.is === "listed") return [];
  return [...cells, number ? [t("member.number"), number] : [t("entry.name"), party]];
}

function Review(props: Step & { plan: Plan; onBack(): void; onDone(mailing?: Mailing): void }) {
  const { plan, draft, listed, onBack } = props;
  const name = listed?.name ?? plan.details.name ?? "";
  const [isStored, setStored] = useState(false);
  useBackToForm(onBack);
  async function run(): Promise<void> {
    const before = draft.edits.begun?.party === plan.party ? draft.edits.begun : undefined;
    const names = [...(before?.names ?? []), name];
    const meters = [...(before?.meters ?? []), ...plan.meters];
    const begun = { ...before, party: plan.party, names, meters, isOwn: plan.known?.is === "own" };
    draft.edit({ begun });
    const mailing = await carryOut(plan, () => {
      draft.edit({ begun: { ...begun, isStored: true } });
      setStored(true);
    }).catch((error) => {
      if (error instanceof Overtaken) draft.edit({ begun: undefined });
      throw error;
    });
    props.onDone(mailing);
  }
  const back = (
    <button type="button" onClick={onBack}>
      {t("forms.change")}
    </button>
  );
  const label = listed ? "adding.admit" : plan.invites ? "adding.add_invite" : "adding.add";
  const facts = factsOf(plan);
  return (
    <div class="narrow">
      <Card>
        <Form name="confirm" label={t(label)} run={run} beside={back}>
          <Notice tone="info" live="status" focus>
            {isStored && !listed ? t("adding.stored", { name }) : t("forms.review")}
          </Notice>
          <Warnings {...plan} />
          {facts.length > 0 && <Facts items={facts} />}
          <Summary fields={props.shape.fields} values={plan.values} />
        </Form>
      </Card>
    </div>
  );
}

function Added(props: Step & { plan: Plan; mailing: Mailing | undefined; onNext(): void }) {
  const { plan, mailing, listed } = props;
  const name = listed?.name ?? plan.details.name ?? "";
  return (
    <div class="narrow">
      <Notice tone="good" focus>
        {t(plan.admission.isRecorded ? "adding.admitted" : "adding.listed", { name })}
      </Notice>
      {mailing && (
        <Card title={t("adding.invitation")}>
          <Issuing mailing={mailing} isPersonal />
        </Card>
      )}
      <div class="buttons">
        <a class={mailing ? "button" : "button primary"} href={href("person", plan.party)}>
          {t("adding.open", { name })}
        </a>
        {!listed && (
          <button type="button" onClick={props.onNext}>
            {t("adding.next")}
          </button>
        )}
      </div>
    </div>
  );
}

function Steps(setting: Setting) {
  const draft = useDraft<Typed>(["add", setting.contract, setting.listed?.party]);
  const [plan, setPlan] = useState<Plan>();
  const [done, setDone] = useState<{ mailing: Mailing | undefined }>();
  useEffect(() => void (done && discardVersion(draft.id)), [done]);
  const step = { ...setting, draft };
  function reset(): void {
    setPlan(undefined);
    setDone(undefined);
  }
  if (plan === undefined) return <Entry {...step} onPlan={setPlan} />;
  if (done) return <Added {...step} {...done} plan={plan} onNext={reset} />;
  return <Review {...step} plan={plan} onBack={reset} onDone={(mailing) => setDone({ mailing })} />;
}

async function settingOf(contract: string, party: string | undefined) {
  const office = (await offices()).find((one) => one.contract === contract);
  const admission = office && (await admissionOf(office));
  if (!office || !admission) return undefined;
  const [{ fields, given }, person, isAdmitted] = await Promise.all([
    admission.form(party ?? ""),
    party ? showPerson(contract, party) : undefined,
    party ? admission.isAdmitted(party) : false,
  ]);
  if (party && !person) throw new UserError(t("adding.unlisted"));
  const listed = party ? { party, name: person?.fields.name || party, isAdmitted } : undefined;
  const shape = { is: "record", name: "", label: "", optional: false, fields } as const;
  return { contract, admission, shape, given, listed, service: office.title() };
}

function titleOf({ listed, admission }: Setting): string {
  if (listed === undefined) return t("adding.title");
  const isFurther = listed.isAdmitted && admission.prefix !== undefined;
  return t(isFurther ? "adding.title.meter" : "adding.title.listed", { name: listed.name });
}

export function AddPerson({ path: [contract = "", party] }: { path: string[] }) {
  const load = useLoad(() => settingOf(contract, party), [contract, party]);
  const { value } = load;
  if (!hasDirectory()) {
    return (
      <Page title={t("adding.title")} lead={t("adding.no_directory")}>
        <a href={href("forms", contract)}>{t("forms.title")}</a>
      </Page>
    );
  }
  if (load.state === "ready" && value === undefined) return <Nowhere />;
  return (
    <Page title={value ? titleOf(value) : t("adding.title")} lead={value?.service ?? ""}>
      <Loaded load={load}>
        {(setting) => setting && <Steps key={href(contract, party ?? "")} {...setting} />}
      </Loaded>
    </Page>
  );
}
