/** An institution's vote, signed here with its governance key. */
import { OutcomeUnknown, Refused, Rejected, type Request, Time, WebCryptoSigner } from "concordat";
import { useState } from "preact/hooks";
import { KeyFileField } from "../entry/KeyFileField";
import { Choice, Form } from "../shell/controls";
import { Card, Notice } from "../shell/layout";
import { send } from "../shell/outbox";
import { Receipt } from "../shell/receipt";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { Told, t, type Word } from "../shell/words";
import { askMotions, deedOf, hex, isOpen, type Motion } from "./motion";

const BALLOTS = ["yes", "no", "abstain"] as const;

interface Vote {
  institution: string;
  ballot: (typeof BALLOTS)[number];
}

export interface Cast extends Vote {
  position: bigint;
}

/** The last vote counts, so one that was left in an outbox must not enter days later. */
const VALID_NS = 600_000_000_000n;

const REFUSALS: Record<string, Word> = {
  NOT_A_SIGNER: "council.vote.wrong_key",
  UNKNOWN_KEY: "council.vote.wrong_key",
  KEY_REVOKED: "council.vote.wrong_key",
  CHANGE_PENDING: "council.vote.nodes",
  CHANGE_REFUSED: "council.vote.nodes",
  QUORUM_AT_RISK: "council.vote.nodes",
  EXPIRED: "council.vote.expired",
};

/** A vote names the ledger and a number. A recovery may have given that to another proposal. */
async function sign({ proposal }: Motion, vote: Vote, keys: CryptoKeyPair): Promise<Request> {
  const { ledger } = visit();
  const [now] = await askMotions({ number: proposal.number });
  const essence = (one: Motion["proposal"]) =>
    [one.number, one.openedNs, one.fromNs, one.action, hex(one.args)].join();
  if (!now || essence(now.proposal) !== essence(proposal)) throw new Told(t("council.vote.other"));
  if (!isOpen(now.proposal)) throw new Told(t("council.vote.over"));
  const signer = await WebCryptoSigner.from(`ledger.${vote.institution}`, keys);
  const notAfter = new Time((await ledger.status()).clockNs + VALID_NS);
  const args = { proposal: proposal.number, vote: vote.ballot };
  return ledger.prepare("ledger", "vote", args, { as: signer.party, signers: [signer], notAfter });
}

function told(error: unknown, { institution }: Vote): unknown {
  const over = error instanceof Rejected && error.done.outcomes[0]?.clause === "21.2";
  const word = over ? "council.vote.over" : error instanceof Refused && REFUSALS[error.reason];
  return word ? new Told(t(word, { institution }), { cause: error }) : error;
}

export function VoteForm({ motion, onCast }: { motion: Motion; onCast(cast: Cast): void }) {
  const { number, votes } = motion.proposal;
  const { nodes, origin } = site().profile;
  const names = votes.map((vote) => vote.institution);
  const [institution, setInstitution] = useState(
    names.find((name) => name === nodes[0]?.institution) ?? names[0] ?? "",
  );
  const [ballot, setBallot] = useState<Vote["ballot"]>();
  const [keys, setKeys] = useState<CryptoKeyPair>();
  const [unanswered, setUnanswered] = useState<Request>();
  const [fixed, setFixed] = useState(false);
  async function run(): Promise<void> {
    if (ballot === undefined) throw new Told(t("council.vote.no_ballot"));
    if (keys === undefined) throw new Told(t("council.vote.no_key"));
    const vote = { institution, ballot };
    setFixed(true);
    try {
      const request = unanswered ?? (await sign(motion, vote, keys));
      onCast({ ...vote, position: (await send(request)).position });
    } catch (error) {
      const request = error instanceof OutcomeUnknown ? error.request : undefined;
      setUnanswered(request);
      setFixed(request !== undefined);
      throw told(error, vote);
    }
  }
  return (
    <Card title={t("council.vote")}>
      <Form label={t(unanswered ? "shell.again" : "council.vote.send")} run={run}>
        <fieldset class="ballot" disabled={fixed}>
          <Choice
            label={t("council.vote.for")}
            options={names.map((name) => [name, name])}
            value={institution}
            onValue={setInstitution}
          />
          <Ballots chosen={ballot} onChoose={setBallot} />
          <KeyFileField label={t("council.vote.key")} onKeys={setKeys} />
        </fieldset>
        <p class="hint">{t("council.vote.help")}</p>
        {ballot && keys && (
          <Notice tone="info">
            {t("council.vote.signs", {
              ...{ institution, number, origin: `${origin}` },
              ...{ ballot: t(`council.${ballot}`), deed: deedOf(motion) },
            })}
          </Notice>
        )}
      </Form>
    </Card>
  );
}

function Ballots(props: { chosen: string | undefined; onChoose(ballot: Vote["ballot"]): void }) {
  return (
    <fieldset class="ballots">
      <legend>{t("council.vote.question")}</legend>
      {BALLOTS.map((ballot) => (
        <label key={ballot}>
          <input
            type="radio"
            name="ballot"
            checked={ballot === props.chosen}
            onChange={() => props.onChoose(ballot)}
          />
          {t(`council.${ballot}`)}
        </label>
      ))}
    </fieldset>
  );
}

export function Counted({ cast: { institution, ballot, position } }: { cast: Cast }) {
  return (
    <>
      <Notice tone="good" focus>
        <strong>
          {t("council.vote.counted", { institution, ballot: t(`council.${ballot}`) })}
        </strong>
      </Notice>
      <Receipt position={position} />
    </>
  );
}
