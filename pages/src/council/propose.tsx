/** Proposes a new value for a contract's term. */

import { WebCryptoSigner } from "concordat";
import {
  Contracts,
  SchemaType_Kind as Kind,
  type SchemaReply,
  type SchemaTerm,
  type SchemaType,
} from "concordat/proto/contracts";
import { useState } from "preact/hooks";
import { KeyFileField } from "../entry/key-file-field";
import { type Draft, draftOf, type Faults, read, type Shape } from "../forms/draft";
import { Members } from "../forms/fields";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { subjectOf } from "../outbox/subject";
import { go, href } from "../shell/address";
import { BackLink } from "../shell/back";
import { Action, Choice, Form } from "../shell/controls";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Card, Notice, Page } from "../shell/layout";
import { Incomplete, Loaded, useLoad } from "../shell/load";
import { site } from "../shell/site";
import { countText, unitOfCount } from "../shell/time-units";
import { visit } from "../shell/visit";
import { t, UserError, type Word } from "../shell/words";
import { type Codec, codecOf, dayCodec } from "../values/codecs";
import { dateOf } from "../values/days";
import { amend } from "./amend";
import { askMotions } from "./motion";
import { serviceName, serviceTitle } from "./names";
import { DeploymentRule } from "./rule";
import { termLabel } from "./terms";
import { pendingVersions } from "./versions";
import { explainRefusal } from "./vote";

const KINDS = [Kind.AMOUNT, Kind.INT, Kind.BOOL, Kind.STRING];

type Amendment = Awaited<ReturnType<typeof amend>> & { note?: string };

/** Parameters are changed by events, not by votes. */
const termsOf = ({ terms }: SchemaReply) =>
  terms.filter(({ parameter, type }) => !parameter && type && KINDS.includes(type.kind));

function Signing(amendment: Amendment) {
  const { contract, text, deploy, lines, sentences, note, closes } = amendment;
  const institution = site().profile.nodes[0]?.institution ?? "";
  const [keys, setKeys] = useState<CryptoKeyPair>();
  async function open(): Promise<void> {
    const motions = await askMotions({}).catch(() => []);
    go("council", motions.findLast(({ args }) => args.text === text)?.proposal.number ?? "");
  }
  const confirmation = useConfirmation({
    subject: subjectOf({ contract: "ledger", event: "propose" }, { name: contract }),
    identity: [text],
    validate() {
      if (keys === undefined) throw new UserError(t("council.vote.no_key"));
    },
    async sign(notAfter) {
      const signer = await WebCryptoSigner.from(`ledger.${institution}`, keys as CryptoKeyPair);
      const args = {
        action: "contract_deploy",
        args: deploy,
        closes: Math.floor(+closes / 1000),
        note,
      };
      return visit().ledger.prepare("ledger", "propose", args, {
        as: signer.party,
        signers: [signer],
        notAfter,
      });
    },
    explain: (error) => explainRefusal(error, institution),
    onDone: ({ accepted }) => accepted && open(),
  });
  return (
    <>
      <h2>{t("council.changes")}</h2>
      <div class="amendment" role="status">
        {sentences.join(" ") || <pre>{lines.join("\n")}</pre>}
      </div>
      {amendment.later.map((day) => (
        <Notice key={day} tone="warn">
          {t("council.pending.later", { day: format.day(day) })}
        </Notice>
      ))}
      <p>
        {t("council.propose.signs", {
          institution: institutionName(institution),
          time: format.time(closes),
        })}
      </p>
      <DeploymentRule />
      <KeyFileField label={t("council.vote.key")} onKeys={setKeys} />
      <Confirm of={confirmation} label={t("event.ledger.propose")} />
    </>
  );
}

const field = (name: string, label: Word, codec: Codec, optional = false): Shape => ({
  is: "leaf",
  name,
  label: t(label),
  codec,
  optional,
});

function termCodec(schema: SchemaReply, { name, type }: SchemaTerm): Codec {
  const codec = codecOf(schema, name, type as SchemaType);
  const unit = type?.kind === Kind.INT && unitOfCount(name);
  if (!unit) return codec;
  const show = (value: unknown) => countText(name, `${value}`);
  return { ...codec, show, hint: t("forms.in_unit", { unit }) };
}

function NewValue({ schema, term }: { schema: SchemaReply; term: SchemaTerm }) {
  const codec = termCodec(schema, term);
  const show = codec.show ?? codec.write;
  const valueOn = (day: string) =>
    show(
      JSON.parse(
        term.values.findLast(({ fromOpt }) => dateOf(fromOpt.value ?? 0) <= day)?.json ?? "0",
      ),
    );
  const fields = [
    field("value", "council.propose.value", codec),
    field("effective", "arg.since", dayCodec()),
    field("note", "council.propose.note", { read: String, write: String }, true),
  ];
  const shape = { is: "record", name: "", label: "", optional: false, fields } as const;
  const firstOfMonth = `${dateOf(schema.today + 45).slice(0, 7)}-01`;
  const [draft, setDraft] = useState(() => draftOf(shape, { effective: firstOfMonth }));
  const [faults, setFaults] = useState<Faults>(new Map());
  const [checked, setChecked] = useState<Amendment & { draft: Draft }>();
  async function check(): Promise<void> {
    const found: Faults = new Map();
    const { value, effective = "", note } = read(shape, draft, "", found) as Record<string, string>;
    setFaults(found);
    if (found.size > 0) return;
    const isSame = [effective, "9999"].every((day) => valueOn(day) === show(value));
    if (isSame) throw new UserError(t("council.propose.same"));
    const amended = await amend(schema, { effective, terms: { [term.name]: `${value}` } });
    setChecked({ ...amended, note, draft });
  }
  return (
    <>
      <p>{t("council.today", { value: valueOn(dateOf(schema.today)) })}</p>
      <Form label={t("forms.check")} run={check} isSecondary={checked?.draft === draft}>
        <Members
          {...{ shape, draft, faults }}
          onDraft={(next) => setDraft(next)}
          at=""
          carry={[]}
        />
      </Form>
      {checked?.draft === draft && <Signing key={checked} {...checked} />}
    </>
  );
}

function PendingVersions({ schema }: { schema: SchemaReply }) {
  const contract = schema.contract?.name ?? "";
  const load = useLoad(() => visit().contracts(), []);
  const all = load.value ?? [];
  const [prepared, setPrepared] = useState<Amendment>();
  const prepare = (day: number, withdraw: boolean) => async () =>
    setPrepared(await amend(schema, { effective: dateOf(day), withdraw }));
  return (
    <>
      <Incomplete load={load} />
      {pendingVersions(all, contract, schema.today).map(({ day, outdated }) => {
        const words = { contract: serviceName(all, contract), day: format.day(dateOf(day)) };
        return (
          <Notice key={day} tone={outdated ? "warn" : "info"}>
            <p>{t(outdated ? "council.pending.outdated" : "council.pending", words)}</p>
            {outdated && <Action label={t("council.pending.update")} run={prepare(day, false)} />}
            <Action label={t("council.pending.withdraw")} run={prepare(day, true)} />
          </Notice>
        );
      })}
      {prepared && <Signing key={prepared} {...prepared} />}
    </>
  );
}

function Choosing({ schemas }: { schemas: SchemaReply[] }) {
  const [chosen, setChosen] = useState({ contract: "", term: "" });
  const schema = schemas.find(({ contract }) => contract?.name === chosen.contract);
  const term = schema?.terms.find(({ name }) => name === chosen.term);
  const all = schemas.flatMap(({ contract }) => contract ?? []);
  const contracts = all.map(({ name }) => [name, serviceTitle(all, name)] as const);
  return (
    <Card>
      <Choice
        label={t("council.propose.contract")}
        options={[["", "–"], ...contracts]}
        value={chosen.contract}
        onValue={(contract) => setChosen({ contract, term: "" })}
      />
      {schema && (
        <Choice
          label={t("council.propose.term")}
          options={[
            ["", "–"],
            ...termsOf(schema).map(({ name }) => [name, termLabel(schema, name)] as const),
          ]}
          value={chosen.term}
          onValue={(name) => setChosen({ ...chosen, term: name })}
        />
      )}
      {schema && !term && <PendingVersions key={schema} schema={schema} />}
      {schema && term && <NewValue key={term} schema={schema} term={term} />}
    </Card>
  );
}

export function ProposeValue() {
  const load = useLoad(async () => {
    const latest = (await visit().schemas()).map(async (schema) => {
      const { ledger } = visit();
      const contract = schema.contract?.name;
      const { latestVersion: version } = await ledger.call(Contracts.method.schema, { contract });
      return ledger.call(Contracts.method.schema, { contract, version });
    });
    return (await Promise.all(latest)).filter((schema) => termsOf(schema).length > 0);
  }, []);
  return (
    <Page title={t("council.propose")} lead={t("council.propose.lead")}>
      <Loaded load={load}>{(schemas) => <Choosing schemas={schemas} />}</Loaded>
      <BackLink href={href("council")} />
    </Page>
  );
}
