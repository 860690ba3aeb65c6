/** A representative's mandate cards: list, make, show and cancel. */

import { useState } from "preact/hooks";
import { Send } from "../outbox/send";
import { isOffered, MANDATE } from "../proofs/quorum";
import { href } from "../shell/address";
import { Field } from "../shell/controls";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { Card, Facts, Notice, Page } from "../shell/layout";
import { Loaded, useLoad, useRecovery } from "../shell/load";
import { knownName } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { choiceOf } from "../values/labels";
import { Making } from "./making";
import { type Issued, loadMandates, loadPeople, type Mandate, type Stored } from "./mandates";
import { factsOf } from "./people";
import { Sheet } from "./sheet";

/** An office that attests many mandates finds the others by name. */
const LISTED_MAX = 20;

function titleOf({ holder, agent, cards }: Mandate): string {
  const name = cards.find(({ stored }) => stored)?.stored?.represented.name ?? knownName(holder);
  return t(agent === visit().party ? "card.for" : "card.other_for", {
    name,
    agent: knownName(agent),
  });
}

function Row({ card }: { card: Issued }) {
  return (
    <>
      <h3>{t("card.made", { time: format.time(card.made) })}</h3>
      {card.isOutdated && <Notice tone="warn">{t("card.outdated")}</Notice>}
      {!card.stored && !card.isOutdated && <p class="hint">{t("card.elsewhere")}</p>}
      <div class="buttons">
        {card.stored && (
          <a class="button primary" href={href("card", "show", hex(card.hash))}>
            {t("card.show")}
          </a>
        )}
        <a class="button danger" href={href("card", "cancel", hex(card.hash))}>
          {t("card.cancel")}
        </a>
      </div>
    </>
  );
}

function Section({ mandate }: { mandate: Mandate }) {
  const { contract, id, type, until, agent, suspended, cards } = mandate;
  const kind = cards.some(({ stored }) => stored) ? "button" : "button primary";
  return (
    <Card title={titleOf(mandate)}>
      <p>{t("card.terms", { type: choiceOf(contract, "type", type), day: format.day(until) })}</p>
      {suspended && <Notice tone="warn">{t("card.suspended")}</Notice>}
      {cards.map((card) => (
        <Row key={hex(card.hash)} card={card} />
      ))}
      {agent === visit().party && !suspended && (
        <div class="buttons">
          <a class={kind} href={href("card", "make", contract, id)}>
            {t("card.make")}
          </a>
        </div>
      )}
    </Card>
  );
}

function List({ mandates }: { mandates: Mandate[] }) {
  const [search, setSearch] = useState("");
  const wanted = search.trim().toLowerCase();
  const found = mandates.filter((one) => titleOf(one).toLowerCase().includes(wanted));
  return (
    <>
      {!isOffered(MANDATE) && <Notice tone="warn">{t("card.not_offered")}</Notice>}
      {mandates.length === 0 && <Notice tone="info">{t("card.none")}</Notice>}
      {mandates.length > LISTED_MAX && (
        <Field label={t("card.search", { count: LISTED_MAX })} value={search} onValue={setSearch} />
      )}
      {found.slice(0, LISTED_MAX).map((mandate) => (
        <Section key={`${mandate.contract}/${mandate.id}`} mandate={mandate} />
      ))}
    </>
  );
}

function Shown({ stored }: { stored: Stored }) {
  return (
    <Sheet name={stored.represented.name} text={stored.text} title={t("card.title")}>
      <Facts items={factsOf(stored)} />
      <p class="hint">{t("card.for_reception")}</p>
      <p class="on-screen">{t("card.keep")}</p>
    </Sheet>
  );
}

function Cancelling({ mandate, card }: { mandate: Mandate; card: Issued }) {
  return (
    <Card title={titleOf(mandate)}>
      <p>{t("card.cancel.help", { time: format.time(card.made) })}</p>
      <Send
        contract={mandate.contract}
        event="cancel_card"
        label={t("card.cancel.send")}
        args={async () => ({ id: card.id, hash: card.hash })}
        onAccepted={() => location.replace(href("card", "cancelled"))}
      />
    </Card>
  );
}

/** Nothing if the address names no current mandate or card. */
function screenOf(mandates: Mandate[], [action, name, id]: string[]) {
  for (const mandate of mandates) {
    const card = mandate.cards.find(({ hash }) => hex(hash) === name);
    if (action === "show" && card?.stored) return <Shown stored={card.stored} />;
    if (action === "cancel" && card) return <Cancelling mandate={mandate} card={card} />;
    if (action === "make" && mandate.contract === name && mandate.id === id) {
      return <Making mandate={mandate} />;
    }
  }
  return undefined;
}

export function Cards({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([loadMandates(), loadPeople()]), [path.join("/")]);
  useRecovery(load.again);
  const isList = path.length < 2;
  return (
    <Page title={t("card.title")} lead={isList ? t("card.lead") : undefined}>
      {path[0] === "cancelled" && (
        <Notice tone="good" live="status">
          {t("card.cancelled")}
        </Notice>
      )}
      <Loaded load={load}>
        {([mandates]) => screenOf(mandates, path) ?? <List mandates={mandates} />}
      </Loaded>
      {!isList && (
        <a class="on-screen" href={href("card")}>
          {t("card.all")}
        </a>
      )}
    </Page>
  );
}
