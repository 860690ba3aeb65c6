/** Agreements with caregivers: the holder's list, registering one, and a funder's approval. */

import type { ComponentProps } from "preact";
import type { Values } from "../forms/draft";
import { ActionMenu } from "../shell/action-menu";
import * as format from "../shell/format";
import { Card } from "../shell/layout";
import { partyName } from "../shell/names";
import { labelKeys } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Codec } from "../values/codecs";
import { titleOf } from "../values/labels";
import { scheme } from "./contracts";
import type { Dossier } from "./dossier";
import { hoursCodec, spelled } from "./durations";
import { approversFor, isApprovingOffice, otherApprovers } from "./funders";
import { About, peopleExcept, useNameOf } from "./names";
import { Asked, careName, Doing, Go, hourlyRate, type Screen } from "./parts";
import { type Agreement, one, type Paper, rows } from "./rows";
import { newId, sealing } from "./sealing";

/** An id is a random part, a space and the holder's label, in 40 bytes. */
const LABEL_BYTES_MAX = 27;
const labelIn = (id: unknown) => `${id}`.replace(/^[0-9a-f]{12} /, "");

function labelCodec(): Codec {
  const prefix = newId();
  function read(text: string): string {
    if (new TextEncoder().encode(text).length <= LABEL_BYTES_MAX) return `${prefix} ${text}`;
    throw new UserError(t("forms.text.long", { count: LABEL_BYTES_MAX }));
  }
  return { read, write: labelIn, label: t("care.label"), hint: t("care.label.hint") };
}

export function Terms({ terms: { functions, rate, minutes, from, until } }: { terms: Agreement }) {
  const parts = [
    format.list(functions.map(careName)),
    hourlyRate(rate),
    minutes && t("care.terms.hours", { hours: spelled(minutes) }),
    t("care.terms.from", { day: format.day(from) }),
    until && t("care.terms.until", { day: format.day(until) }),
  ];
  return <p class="hint">{parts.filter(Boolean).join(", ")}</p>;
}

export function Agreements(props: {
  dossier: Dossier;
  holder: string;
  mayAct: boolean;
  /** Otherwise the holder may have agreements that the visitor cannot read. */
  seesAll: boolean;
}) {
  const { dossier, holder, mayAct, seesAll } = props;
  const nameOf = useNameOf();
  const agreements = dossier.agreements.filter((it) => it.holder === holder);
  const papers = dossier.papers.filter(({ issuer }) => issuer === holder);
  const mandate = dossier.held.find((it) => it.holder === holder);
  const mayRegister =
    mayAct && (!mandate || ["parent", "guardian", "curator"].includes(mandate.type));
  const isEmpty = agreements.length + papers.length === 0;
  if (isEmpty && !seesAll && !mayRegister) return null;
  return (
    <Card title={t("care.agreements", { holder: nameOf(holder) })}>
      {agreements.map((terms) => (
        <div class="care-item" key={terms.id}>
          <h3>
            {nameOf(terms.caregiver)} · {labelIn(terms.id)}
          </h3>
          <Terms terms={terms} />
          <ActionMenu about={nameOf(terms.caregiver)}>
            {mayAct && <Go to={["hours", terms.id]} text={t("care.hours")} />}
            {mayRegister && <Go to={["register", holder, terms.id]} text={t("care.version")} />}
          </ActionMenu>
        </div>
      ))}
      {papers.map(({ id, no }) => (
        <p key={`${id}/${no}`}>{t("care.agreement.waits", { id: labelIn(id) })}</p>
      ))}
      {isEmpty && seesAll && <p>{t("care.agreements.none")}</p>}
      {mayRegister && (
        <div class="buttons">
          <Go
            to={["register", holder]}
            text={titleOf({ contract: scheme().documents, event: "register" })}
          />
        </div>
      )}
    </Card>
  );
}

/** With an id, the next version of that agreement. */
export function Register({ standing, path: [holder = visit().party, id] }: Screen) {
  async function ask() {
    const earlier = id ? await rows<Paper>(scheme().documents, "document", [id]) : [];
    const ward = holder === visit().party ? undefined : holder;
    // A later version goes to those who manage the agreement.
    const funders = id ? [] : await approversFor(holder, standing);
    const choices = funders.map(async (value) => ({
      value,
      label: await partyName(scheme().care, value),
    }));
    const isAsked = funders.length > 1;
    const funder = isAsked ? undefined : funders[0];
    return {
      ...sealing("seal", true),
      above: <About holder={holder} />,
      codecs: { id: labelCodec() },
      given: { id: t("care.label.default"), since: standing.today, funder: funders[0] },
      options: { funder: isAsked ? await Promise.all(choices) : undefined },
      fixed: { id, no: BigInt(earlier.length + 1), type: "agreement", ward, funder },
      without: ["seal", "ward", "until", ...(isAsked ? [] : ["funder"])],
      hidden: ["type", "seal", "ward", ...(isAsked ? [] : ["funder"])],
    };
  }
  return (
    <Doing
      contract={scheme().documents}
      event="register"
      lead="care.register.lead"
      back={[]}
      ask={ask}
    />
  );
}

async function termsFields(holder: string, last: Agreement | undefined) {
  const kinds = new Set([...labelKeys(scheme().care, "choice.care."), ...(last?.functions ?? [])]);
  return {
    options: {
      caregiver: await peopleExcept(holder),
      functions: [...kinds].map((value) => ({ value, label: careName(value) })),
    },
    codecs: { minutes: hoursCodec(t("care.field.monthly")) },
  };
}

/** `events`: that of the office, and that of the other funders. */
function AsFunder(props: { events: [string, string]; ask: ComponentProps<typeof Doing>["ask"] }) {
  const [ofOffice, ofOthers] = props.events;
  return (
    <Asked ask={isApprovingOffice}>
      {(isOffice) => (
        <Doing
          contract={scheme().documents}
          event={isOffice ? ofOffice : ofOthers}
          back={["fund"]}
          ask={props.ask}
        />
      )}
    </Asked>
  );
}

export function Agree({ path: [id = "", no = ""] }: Screen) {
  async function ask() {
    const paper = await one<Paper>(scheme().documents, "document", [id, Number(no)]);
    const [last] = await rows<Agreement & Values>(scheme().documents, "agreement", [id]);
    return {
      above: (
        <>
          <About holder={paper.issuer} />
          <p>{t("care.agree.about", { id: labelIn(id), no })}</p>
        </>
      ),
      fixed: { id, no: paper.no, holder: paper.issuer },
      without: ["seal"],
      hidden: ["id", "no", "holder", "seal"],
      given: { top_up: false, ...last, since: paper.from, until: undefined },
      ...(await termsFields(paper.issuer, last)),
    };
  }
  return <AsFunder events={["agree", "enter_agreement"]} ask={ask} />;
}

/** The form starts from the newest wording. */
export function Reword({ path: [id = ""] }: Screen) {
  async function ask() {
    const [last, corrections] = await Promise.all([
      one<Agreement & Values>(scheme().documents, "agreement", [id]),
      rows(scheme().documents, "correction", [id]),
    ]);
    return {
      above: <About {...last} />,
      fixed: { id, no: BigInt(corrections.length + 1), document_no: last.no },
      hidden: ["id", "no", "document_no"],
      given: { ...last, since: last.from },
      ...(await termsFields(last.holder, last)),
    };
  }
  return <AsFunder events={["correct_agreement", "amend_agreement"]} ask={ask} />;
}

/** Without the referral, the next funder could grant the client no budget. */
export function Share({ path: [id = ""] }: Screen) {
  async function ask() {
    const agreement = await one<Agreement>(scheme().documents, "agreement", [id]);
    const funders = await otherApprovers();
    const referral = (to_funder: unknown) => ({
      contract: scheme().care,
      event: "refer",
      args: { holder: agreement.holder, to_funder, referred: true },
    });
    const option = async (value: string) => ({
      value,
      label: await partyName(scheme().care, value),
    });
    return {
      above: <About {...agreement} />,
      fixed: { id },
      hidden: ["id"],
      given: { shared: true },
      options: { funder: await Promise.all(funders.map(option)) },
      preceding: ({ funder, shared }: Values) => (shared ? [referral(funder)] : []),
    };
  }
  return (
    <Doing
      contract={scheme().documents}
      event="share_agreement"
      lead="care.share.lead"
      back={["fund"]}
      ask={ask}
    />
  );
}
