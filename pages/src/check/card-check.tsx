/** The receptionist's check. Gateways get the card's secret, never its names. */

import { Amount } from "concordat";
import { useLayoutEffect, useState } from "preact/hooks";
import { type CardText, disclose, type Pair, readCard, readSlip } from "../card/formats";
import { factsOf } from "../card/people";
import { type Confirmed, checkedContracts, MANDATE, poll, type Tally } from "../proofs/quorum";
import { sha256 } from "../proofs/token";
import { Scanner } from "../qr/scanner";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { templateLabel } from "../shell/presentation";
import { t } from "../shell/words";
import { Confirmations, Undecided, Verdict } from "./verdict";

/** The lifetime of the confirmations. */
const SHOWN_MS = 300_000;
const SCANNED_LENGTH_MIN = 8;

/** A card does not name its contract, so each one that this gateway checks is asked. */
async function judge({ secret, disclosures }: CardText): Promise<{ tally: Tally; pair?: Pair }> {
  const question = { ...MANDATE, options: { secret: hex(secret) }, sub: hex(await sha256(secret)) };
  let isUndecided = false;
  for (const contract of await checkedContracts(MANDATE)) {
    const tally = await poll({ ...question, contract });
    const pair = tally.is === "confirmed" && (await disclose(tally.claims, disclosures));
    if (pair) return { tally, pair };
    isUndecided ||= tally.is === "undecided";
  }
  return { tally: { is: isUndecided ? "undecided" : "denied" } };
}

function Valid({ card, tally, pair }: { card: CardText; tally: Confirmed; pair: Pair }) {
  const { type, scope, until, limit } = tally.claims;
  const items = factsOf(pair).concat([
    [t("card.capacity"), templateLabel("mandates", `choice.type.${type}`) ?? `${type}`],
    [t("card.scope"), t(scope === "approve" ? "card.scope.approve" : "card.scope.view")],
    [t("card.until"), format.day(`${until}`)],
  ]);
  if (limit) items.push([t("card.limit"), format.amount(new Amount(`${limit}`))]);
  return (
    <>
      <Verdict tone="good" title={t("check.valid")}>
        {t("check.card.compare")}
      </Verdict>
      <Facts items={items} />
      <Confirmations of={tally} disclosures={card.disclosures} />
    </>
  );
}

function Result({ card }: { card: CardText }) {
  const [round, setRound] = useState(0);
  const load = useLoad(() => judge(card), [round]);
  return (
    <Loaded load={load} waiting={t("check.asking")}>
      {({ tally, pair }) => {
        if (tally.is === "undecided") return <Undecided again={() => setRound(round + 1)} />;
        return tally.is === "confirmed" && pair ? (
          <Valid card={card} tally={tally} pair={pair} />
        ) : (
          <Verdict tone="bad" title={t("check.invalid")}>
            {t("check.card.invalid")}
          </Verdict>
        );
      }}
    </Loaded>
  );
}

/** A hand scanner types wherever the focus is. Returns the function that stops listening. */
function listenForScanner(onText: (text: string) => void): () => void {
  let typed = "";
  function onKey(event: KeyboardEvent): void {
    if (event.key.length === 1) typed += event.key.trim();
    if (event.key !== "Enter" || typed.length < SCANNED_LENGTH_MIN) return;
    event.preventDefault();
    onText(typed.slice(Math.max(typed.lastIndexOf("concordat-"), 0)));
  }
  addEventListener("keydown", onKey);
  return () => removeEventListener("keydown", onKey);
}

export function CardCheck() {
  const [scan, setScan] = useState<{ text?: string }>({});
  const { text } = scan;
  const setText = (text?: string) => setScan({ text });
  // One visitor's "valid" must not stay on the screen for the next.
  useLayoutEffect(() => {
    if (text === undefined) return;
    const expiry = setTimeout(() => setText(undefined), SHOWN_MS);
    const stop = listenForScanner(setText);
    return () => {
      clearTimeout(expiry);
      stop();
    };
  }, [scan]);
  if (text === undefined) {
    return (
      <Card>
        <Scanner onText={setText} focus />
      </Card>
    );
  }
  const card = readCard(text);
  return (
    <Card>
      {card ? (
        <Result key={scan} card={card} />
      ) : (
        <Verdict tone="bad" title={t("check.card.other")}>
          {t(readSlip(text) ? "check.card.slip" : "check.card.other.help")}
        </Verdict>
      )}
      <div class="buttons">
        <button type="button" class="primary" onClick={() => setText(undefined)}>
          {t("check.card.next")}
        </button>
      </div>
    </Card>
  );
}
