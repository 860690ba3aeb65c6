/** An institution's vote, signed here with its governance key. */

import { Refused, type Time, WebCryptoSigner } from "concordat";
import { useState } from "preact/hooks";
import { KeyFileField } from "../entry/key-file-field";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { subjectOf } from "../outbox/subject";
import { Choice } from "../shell/controls";
import { useDraft } from "../shell/drafts";
import { hex } from "../shell/hex";
import { institutionName } from "../shell/institution-names";
import { Card, Notice } from "../shell/layout";
import { Receipt } from "../shell/receipt";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { t, UserError, type Word } from "../shell/words";
import { askMotions, isOpen, type Motion } from "./motion";
import { deedOf } from "./sentences";

const BALLOTS = ["yes", "no", "abstain"] as const;

interface Vote {
  institution: string;
  ballot: (typeof BALLOTS)[number];
}

export interface Cast extends Vote {
  position: bigint;
}

const REFUSALS: Record<string, Word> = {
  NOT_A_SIGNER: "council.vote.wrong_key",
  UNKNOWN_KEY: "council.vote.wrong_key",
  KEY_REVOKED: "council.vote.wrong_key",
  CHANGE_PENDING: "council.vote.nodes",
  CHANGE_REFUSED: "council.vote.nodes",
  QUORUM_AT_RISK: "council.vote.nodes",
};

/** A vote names the ledger and a number. A recovery may have given that to another proposal. */
async function sign({ proposal }: Motion, vote: Vote, keys: CryptoKeyPair, notAfter: Time) {
  const { ledger } = visit();
  const [now] = await askMotions({ number: proposal.number });
  const essence = (one: Motion["proposal"]) =>
    [one.number, one.openedNs, one.fromNs, one.action, hex(one.args)].join();
  if (!now || essence(now.proposal) !== essence(proposal))
    throw new UserError(t("council.vote.other"));
  if (!isOpen(now.proposal)) throw new UserError(t("council.vote.over"));
  const signer = await WebCryptoSigner.from(`ledger.${vote.institution}`, keys);
  const args = { proposal: proposal.number, vote: vote.ballot };
  return ledger.prepare("ledger", "vote", args, { as: signer.party, signers: [signer], notAfter });
}

export function explainRefusal(error: unknown, institution: string): unknown {
  const word = error instanceof Refused && REFUSALS[error.reason];
  return word
    ? new UserError(t(word, { institution: institutionName(institution) }), { cause: error })
    : error;
}

export function VoteForm({ motion, onCast }: { motion: Motion; onCast(cast: Cast): void }) {
  const { number, votes } = motion.proposal;
  const { nodes } = site().profile;
  const names = votes.map((vote) => vote.institution);
  const own = names.find((name) => name === nodes[0]?.institution) ?? names[0] ?? "";
  const draft = useDraft<Vote>(["vote", `${number}`, `${motion.proposal.openedNs}`]);
  const { institution = own, ballot } = draft.edits;
  const [keys, setKeys] = useState<CryptoKeyPair>();
  const vote = { institution, ballot } as Vote;
  const facts = { institution, proposal: number, vote: ballot };
  const confirmation = useConfirmation({
    subject: subjectOf({ contract: "ledger", event: "vote" }, facts),
    draft: draft.id,
    validate() {
      if (ballot === undefined) throw new UserError(t("council.vote.no_ballot"));
      if (keys === undefined) throw new UserError(t("council.vote.no_key"));
    },
    sign: (notAfter) => sign(motion, vote, keys as CryptoKeyPair, notAfter),
    explain: (error) => explainRefusal(error, institution),
    onDone: ({ accepted, position }) => accepted && onCast({ ...vote, position }),
  });
  const { result, isUnderWay } = confirmation;
  if (
    result?.is === "recorded" &&
    result.done.outcomes[0]?.clause === "21.2" &&
    !result.done.accepted
  ) {
    return (
      <Notice tone="bad" focus>
        {t("council.vote.over")}
      </Notice>
    );
  }
  return (
    <Card title={t("council.vote")}>
      <fieldset class="ballot" disabled={isUnderWay}>
        <Choice
          label={t("council.vote.for")}
          options={names.map((name) => [name, institutionName(name)])}
          value={institution}
          onValue={(name) => draft.edit({ institution: name })}
        />
        <Ballots chosen={ballot} onChoose={(chosen) => draft.edit({ ballot: chosen })} />
        <KeyFileField label={t("council.vote.key")} onKeys={setKeys} />
      </fieldset>
      <p class="hint">{t("council.vote.help")}</p>
      {ballot && keys && (
        <Notice tone="info">
          {t("council.vote.signs", {
            ...{ institution: institutionName(institution), number },
            ...{ ballot: t(`council.${ballot}`), deed: deedOf(motion) },
          })}
        </Notice>
      )}
      <Confirm of={confirmation} label={t("council.vote.send")} />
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
          {t("council.vote.counted", {
            institution: institutionName(institution),
            ballot: t(`council.${ballot}`),
          })}
        </strong>
      </Notice>
      <Receipt position={position} />
    </>
  );
}
