/** An institution's vote or withdrawal, signed here with its governance key. */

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
import { tooLateText } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { t, UserError, type Word } from "../shell/words";
import { askMotions, hasEnoughVotes, isOpen, type Motion } from "./motion";
import { useTitle } from "./title";

const BALLOTS = ["yes", "no", "abstain"] as const;

interface Vote {
  institution: string;
  ballot: (typeof BALLOTS)[number] | "withdraw";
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

function eventOf({ number: proposal }: Motion["proposal"], ballot: Vote["ballot"] | undefined) {
  if (ballot === "withdraw") return { event: "withdraw", args: { proposal } };
  return { event: "vote", args: { proposal, vote: ballot } };
}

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
  const { event, args } = eventOf(proposal, vote.ballot);
  return ledger.prepare("ledger", event, args, { as: signer.party, signers: [signer], notAfter });
}

export function explainRefusal(error: unknown, institution: string): unknown {
  const word = error instanceof Refused && REFUSALS[error.reason];
  return word
    ? new UserError(t(word, { institution: institutionName(institution) }), { cause: error })
    : error;
}

export function VoteForm({ motion, onCast }: { motion: Motion; onCast(cast: Cast): void }) {
  const { proposal } = motion;
  const { nodes } = site().profile;
  const names = proposal.votes.map((vote) => vote.institution);
  const own = names.find((name) => name === nodes[0]?.institution) ?? names[0] ?? "";
  const draft = useDraft<Vote>(["vote", `${proposal.number}`, `${proposal.openedNs}`]);
  const { institution = own, ballot: drafted } = draft.edits;
  const isProposer = institution === proposal.institution;
  const mayWithdraw = isProposer && !hasEnoughVotes(proposal);
  const offered: Vote["ballot"][] = mayWithdraw ? [...BALLOTS, "withdraw"] : [...BALLOTS];
  const ballot = offered.find((one) => one === drafted);
  const [keys, setKeys] = useState<CryptoKeyPair>();
  const vote = { institution, ballot } as Vote;
  const { event, args } = eventOf(proposal, ballot);
  const confirmation = useConfirmation({
    subject: subjectOf({ contract: "ledger", event }, { institution, ...args }),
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
  const isRejected = result?.is === "recorded" && !result.done.accepted;
  const tooLate = isRejected && tooLateText(result.done.outcomes[0] ?? {});
  if (tooLate) {
    return (
      <Notice tone="bad" focus>
        {tooLate}
      </Notice>
    );
  }
  const withdraws = ballot === "withdraw";
  return (
    <Card title={t("council.vote")}>
      <fieldset class="ballot" disabled={isUnderWay}>
        <Choice
          label={t("council.vote.for")}
          options={names.map((name) => [name, institutionName(name)])}
          value={institution}
          onValue={(name) => draft.edit({ institution: name })}
        />
        <Ballots
          offered={offered}
          chosen={ballot}
          onChoose={(one) => draft.edit({ ballot: one })}
        />
        {isProposer && !mayWithdraw && <p>{t("council.withdraw.agreed")}</p>}
        <KeyFileField label={t("council.vote.key")} onKeys={setKeys} />
      </fieldset>
      {!withdraws && <p class="hint">{t("council.vote.help")}</p>}
      <ToSign motion={motion} vote={ballot && keys && vote} />
      <Confirm
        of={confirmation}
        label={t(withdraws ? "event.ledger.withdraw" : "council.vote.send")}
      />
    </Card>
  );
}

/** It is mounted with the form, so that its title comes from the page's run of the job. */
function ToSign({ motion, vote }: { motion: Motion; vote: Vote | undefined }) {
  const deed = useTitle(motion);
  if (vote === undefined) return null;
  const { institution, ballot } = vote;
  const values = {
    institution: institutionName(institution),
    number: motion.proposal.number,
    deed,
  };
  if (ballot === "withdraw")
    return <Notice tone="warn">{t("council.withdraw.signs", values)}</Notice>;
  return (
    <Notice tone="info">
      {t("council.vote.signs", { ...values, ballot: t(`council.${ballot}`) })}
    </Notice>
  );
}

function Ballots(props: {
  offered: Vote["ballot"][];
  chosen: string | undefined;
  onChoose(ballot: Vote["ballot"]): void;
}) {
  return (
    <fieldset class="ballots">
      <legend>{t("council.vote.question")}</legend>
      {props.offered.map((ballot) => (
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
          {t(ballot === "withdraw" ? "council.withdraw.done" : "council.vote.counted", {
            institution: institutionName(institution),
            ballot: t(`council.${ballot}`),
          })}
        </strong>
      </Notice>
      <Receipt position={position} />
    </>
  );
}
