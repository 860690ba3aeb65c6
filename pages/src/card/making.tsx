/** Makes a card from the identity slips of the representative and the represented person. */

import { useRef, useState } from "preact/hooks";
import { Send } from "../outbox/send";
import { secretName } from "../proofs/contracts";
import { digestOf, randomBytes, sha256 } from "../proofs/token";
import { Scanner } from "../qr/scanner";
import { href } from "../shell/address";
import { hex } from "../shell/hex";
import { Card, Facts, Notice } from "../shell/layout";
import { knownName } from "../shell/names";
import { keep } from "../shell/store";
import { t } from "../shell/words";
import { readSlip, type Slip, writeCard } from "./formats";
import type { Mandate, Stored } from "./mandates";
import { factsOf } from "./people";

function Review({ mandate, holder, agent }: { mandate: Mandate; holder: Slip; agent: Slip }) {
  const [withDates, setWithDates] = useState(true);
  const made = useRef("");
  const shown = ({ name, birthdate }: Slip) => (withDates ? { name, birthdate } : { name });
  const pair = { represented: shown(holder), representative: shown(agent) };
  async function args() {
    const secret = randomBytes(16);
    const hash = await sha256(secret);
    const disclosures = [holder, agent].flatMap((s) => s.disclosures.slice(0, withDates ? 2 : 1));
    const stored: Stored = { ...pair, text: writeCard({ secret, disclosures }) };
    await keep(secretName(hash), stored); // first, in case the tab closes
    made.current = hex(hash);
    const name = ({ disclosures: [first = ""] }: Slip) => digestOf(first);
    return {
      id: mandate.id,
      hash,
      holder_digest: await name(holder),
      agent_digest: await name(agent),
    };
  }
  return (
    <Card>
      <Notice tone="info" live="status" focus>
        {t("card.review")}
      </Notice>
      <Facts items={factsOf(pair)} />
      {(holder.birthdate || agent.birthdate) && (
        <label>
          <input type="checkbox" checked={withDates} onChange={() => setWithDates(!withDates)} />
          {t("card.with_dates")}
        </label>
      )}
      <Send
        contract={mandate.contract}
        event="make_card"
        label={t("card.make.send")}
        args={args}
        onAccepted={() => location.replace(href("card", "show", made.current))}
      />
    </Card>
  );
}

export function Making({ mandate }: { mandate: Mandate }) {
  const [slips, setSlips] = useState<Slip[]>([]);
  const [complaint, setComplaint] = useState("");
  const parties = [mandate.holder, mandate.agent];
  const [holder, agent] = parties.map((party) => slips.find((slip) => slip.party === party));
  if (holder && agent) return <Review mandate={mandate} holder={holder} agent={agent} />;
  function take(text: string): void {
    const slip = readSlip(text);
    const fits = slip && parties.includes(slip.party);
    if (fits) setSlips([slip, ...slips]);
    setComplaint(fits ? "" : slip ? t("card.slip.other", { name: slip.name }) : t("card.slip.bad"));
  }
  const [first] = slips;
  return (
    <Card
      title={t(agent ? "card.scan.holder" : "card.scan.own", { name: knownName(mandate.holder) })}
    >
      {complaint ? (
        <Notice tone="bad" live="alert">
          {complaint}
        </Notice>
      ) : first ? (
        <Notice tone="good" live="status">
          {t("card.slip.read", { name: first.name })}
        </Notice>
      ) : (
        <p>{t("card.scan.help")}</p>
      )}
      <Scanner onText={take} />
    </Card>
  );
}
