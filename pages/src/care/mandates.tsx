/** Who may act for whom: the lists, giving or passing on a mandate, and ending one. */

import { prepareUnsigned, trialOf } from "../forms/trial";
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import * as format from "../shell/format";
import { Badge, Card, Page, type Tone } from "../shell/layout";
import { useLoad } from "../shell/load";
import { Name } from "../shell/names";
import { visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import { choiceOf, titleOf } from "../values/labels";
import { scheme } from "./contracts";
import { About, peopleExcept, useNameOf } from "./names";
import { Asked, Doing, Go, type Screen } from "./parts";
import { mandatesHeld } from "./people";
import { type Attestation, declares, one, rows, rowsIfDeclared } from "./rows";
import { newId, sealing } from "./sealing";

/** One agent can hold these at once. */
const OFFICES = ["administrator", "mentor", "manager"];

/** In earlier versions, a revocation acts at once and an agent cannot resign. */
const endsOnItsDay = () => declares(scheme().mandates, "lineup");

/** Without `parent`, the visitor gives a mandate for herself. */
function Authorise({ today, parent }: { today: string; parent?: Attestation }) {
  const holder = parent?.holder ?? visit().party;
  async function ask() {
    const agent = await peopleExcept(holder);
    const { scope = "approve", limit, until } = parent ?? {};
    return {
      ...sealing("evidence", false),
      above: (
        <>
          <About holder={holder} />
          <p class="hint">{t(agent ? "care.give.listed" : "care.give.typed")}</p>
        </>
      ),
      options: { agent, scope: scope === "view" ? [scope] : undefined },
      given: { since: today, scope, limit, until, may_pass_on: false },
      fixed: { id: `M-${newId()}`, ...(parent ? { parent: parent.id } : { type: "own", holder }) },
      without: ["evidence"],
      hidden: ["id", "parent", "type", "holder", "evidence"],
    };
  }
  const event = parent ? "pass_on" : "attest";
  return (
    <Doing
      contract={scheme().mandates}
      event={event}
      lead="care.give.lead"
      back={["mandates"]}
      ask={ask}
    />
  );
}

function ForWhom({ held }: { held: Attestation[] }) {
  const nameOf = useNameOf();
  return (
    <Page title={t("care.give.whom")}>
      {held.map(({ id, holder, may_pass_on }) => (
        <p key={id}>
          {may_pass_on ? (
            <Go to={["give", holder]} text={t("care.for", { holder: nameOf(holder) })} primary />
          ) : (
            t("care.give.final", { holder: nameOf(holder) })
          )}
        </p>
      ))}
      <div class="buttons">
        <Go to={["give", visit().party]} text={t("care.give.self")} />
        <BackLink href={href("care", "mandates")} />
      </div>
    </Page>
  );
}

export function Give({ standing: { today }, path: [holder] }: Screen) {
  return (
    <Asked ask={() => mandatesHeld(today)}>
      {(held) => {
        const parent = held.find((it) => it.holder === holder && it.may_pass_on);
        const isClear = parent || holder === visit().party || held.length === 0;
        return isClear ? <Authorise today={today} parent={parent} /> : <ForWhom held={held} />;
      }}
    </Asked>
  );
}

export function End({ standing: { today }, path: [id = ""] }: Screen) {
  async function ask() {
    const mandate = await one<Attestation>(scheme().mandates, "attestation", [id]);
    return {
      above: (
        <Card>
          <h2>
            <Name party={mandate.agent} />
          </h2>
          <About holder={mandate.holder} />
          {terms(mandate, today)}
        </Card>
      ),
      given: { from_day: mandate.from > today ? mandate.from : today, reason: "end" },
      fixed: { id },
      hidden: ["id"],
      options: { reason: mandate.agent === visit().party ? ["end"] : ["end", "error", "fraud"] },
    };
  }
  return (
    <Asked ask={endsOnItsDay}>
      {(isDated) => (
        <Doing
          contract={scheme().mandates}
          event="revoke"
          lead={isDated ? "care.end.lead_dated" : "care.end.lead"}
          back={["mandates"]}
          ask={ask}
        />
      )}
    </Asked>
  );
}

const isOver = ({ state, until }: Attestation, today: string) =>
  state === "revoked" || until < today;

function terms(mandate: Attestation, today: string) {
  const { type, scope, from, until, limit, effective } = mandate;
  // A revocation from a later day has shortened `until`, unless it ended the mandate at once.
  if (effective && isOver(mandate, today)) {
    const days = { from: format.day(from), day: format.day(effective) };
    const word = from > today ? "cancelled" : effective > today ? "revoked" : "ended_on";
    return (
      <p>
        {choiceOf(scheme().mandates, "type", type)}. {t(`care.mandate.${word}`, days)}
      </p>
    );
  }
  return (
    <p>
      {choiceOf(scheme().mandates, "type", type)}.{" "}
      {t(`care.mandate.${scope}`, { from: format.day(from), until: format.day(until) })}{" "}
      {limit && t("care.mandate.limit", { amount: format.amount(limit) })}{" "}
      {effective && t("care.mandate.ends_on", { day: format.day(effective) })}
    </p>
  );
}

type Mandate = Attestation & { stands: [Tone, Word] };

async function isOneOfSeveralOffices({ id, type, holder, agent }: Attestation): Promise<boolean> {
  if (!OFFICES.includes(type)) return false;
  const [lineup] = await rowsIfDeclared<{ ids: string[] }>(scheme().mandates, "lineup", [
    holder,
    agent,
  ]);
  return !!lineup?.ids.includes(id);
}

/** A mandate also falls with the one it was passed on from, or when its holder becomes a ward. */
async function holds(mandate: Attestation, today: string) {
  const { id, holder, agent, issuer, after = "" } = mandate;
  const { party, signer } = visit();
  // Whoever passed it on may not read more of it than the attestation.
  if (party === issuer && party !== holder) {
    return (await mandatesHeld(today)).some((it) => it.holder === holder);
  }
  const [current] = await rows<{ id: string }>(scheme().mandates, "mandate", [holder, agent]);
  if (current?.id !== id && !(await isOneOfSeveralOffices(mandate))) return false;
  if (party !== agent || signer === undefined) {
    const placed = await rows<{ since: string }>(scheme().mandates, "placed", [holder]);
    return issuer !== holder || !placed.some(({ since }) => after < since && since <= today);
  }
  const args = { holder, scope: "view" };
  const act = { contract: scheme().mandates, event: "may_act", args, signer };
  const { told } = await trialOf(await prepareUnsigned(act), args);
  return told?.end !== "rejected";
}

export async function judged(it: Attestation, today: string): Promise<Mandate> {
  if (isOver(it, today)) {
    return { ...it, stands: ["bad", "care.mandate.ended"] };
  }
  if (it.suspended) return { ...it, stands: ["warn", "care.mandate.suspended"] };
  if (it.from > today) return { ...it, stands: ["info", "care.mandate.coming"] };
  const inForce = await holds(it, today);
  return {
    ...it,
    stands: inForce ? ["good", "care.mandate.runs"] : ["bad", "care.mandate.lapsed"],
  };
}

function List(props: { mandates: Mandate[]; other: "agent" | "holder"; today: string }) {
  const { mandates, other, today } = props;
  const nameOf = useNameOf();
  const isDated = useLoad(endsOnItsDay, []).value;
  const mayResign = (it: Mandate) =>
    isDated && other === "holder" && !["parent", "guardian", "curator"].includes(it.type);
  return (
    <>
      {mandates.map((it) => (
        <div class="care-item" key={it.id}>
          <h3>
            {nameOf(it[other])} <Badge tone={it.stands[0]}>{t(it.stands[1])}</Badge>
          </h3>
          {terms(it, today)}
          {it.issuer === visit().party && !isOver(it, today) && (
            <Go to={["end", it.id]} text={t("care.end", { agent: nameOf(it.agent) })} />
          )}
          {mayResign(it) && !isOver(it, today) && (
            <Go to={["end", it.id]} text={t("care.resign", { holder: nameOf(it.holder) })} />
          )}
        </div>
      ))}
    </>
  );
}

export function Mandates({ standing }: Screen) {
  const { party } = visit();
  const nameOf = useNameOf();
  async function ask() {
    const readable = await rows<Attestation>(scheme().mandates, "attestation");
    readable.sort((a, b) => b.from.localeCompare(a.from));
    const all = await Promise.all(readable.map((it) => judged(it, standing.today)));
    const others = all.filter(({ agent }) => agent !== party);
    const holders = [...new Set(others.map(({ holder }) => holder))];
    return { held: all.filter(({ agent }) => agent === party), others, holders };
  }
  return (
    <Asked ask={ask}>
      {({ held, others, holders }) => (
        <>
          {held.length > 0 && (
            <Card title={t("care.mandates.held")}>
              <List mandates={held} other="holder" today={standing.today} />
            </Card>
          )}
          {holders.map((holder) => (
            <Card
              key={holder}
              title={t(holder === party ? "care.mandates.given" : "care.mandates.others", {
                holder: nameOf(holder),
              })}
            >
              <List
                mandates={others.filter((it) => it.holder === holder)}
                other="agent"
                today={standing.today}
              />
            </Card>
          ))}
          {held.length + others.length === 0 && <p>{t("care.mandates.none")}</p>}
          <div class="buttons">
            <Go
              to={["give"]}
              text={titleOf({ contract: scheme().mandates, event: "attest" })}
              primary
            />
          </div>
        </>
      )}
    </Asked>
  );
}
