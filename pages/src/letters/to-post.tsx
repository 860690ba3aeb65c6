/** The letters that wait: one file to print, and the mark that they are posted. */
import { useState } from "preact/hooks";
import { href } from "../shell/address";
import { noteChange } from "../shell/cache";
import { Action, save } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Notice } from "../shell/layout";
import { Incomplete, useLive, useLoad } from "../shell/load";
import { knownName, knownPeople, PersonLink, useNames } from "../shell/names";
import { t, UserError } from "../shell/words";
import { DocumentList, type ListedDocument, listedOf } from "./document-list";
import { renewalOf } from "./due";
import { type Letter, listWaiting, markPosted, printLetters } from "./jobs";
import { outdatedOf } from "./outdated";
import { byPost, countText, type Post } from "./tasks";
import { writeDue } from "./unwritten";

function Letters({
  office: { contract },
  letters,
  to_correct,
  outdated,
}: Post & { outdated: string[] }) {
  useLoad(() => knownPeople(contract), [contract]); // for the list's search
  useNames();
  function documentOf(letter: Letter): ListedDocument {
    const { kind, document, revision, who, mail } = letter;
    const needsStatement =
      kind === "invoice" && to_correct.some((one) => one.document === document);
    return {
      ...listedOf(letter),
      recipient: {
        name: knownName(who, contract),
        link: <PersonLink contract={contract} party={who} />,
      },
      notes: (
        <>
          {revision > 1 && <Badge tone="info">{t("archive.reissued")}</Badge>}{" "}
          {outdated.includes(document) && <Badge tone="warn">{t("letters.outdated")}</Badge>}
          {needsStatement && <p class="hint">{t("letters.with_statement")}</p>}
          {mail && <p class="hint">{t(`letters.mail.${mail}`)}</p>}
        </>
      ),
    };
  }
  return (
    <DocumentList name="letters" title={t("letters.title")} documents={letters.map(documentOf)} />
  );
}

/** `isBrief` is for a page that has its own main action, and lists the same documents already. */
export function ToPost({ post, isBrief }: { post: Post; isBrief?: boolean }) {
  const { office, letters, last_posted: last } = post;
  const all = byPost(post).map(({ document }) => document);
  const checked = useLive(() => outdatedOf(office, letters), [all.join()]);
  const outdated = checked.value ?? [];
  // She must get a notice, so that is written again rather than dropped.
  const stale = letters.filter(({ document }) => outdated.includes(document));
  const renewals = stale.flatMap(({ kind, number }) =>
    kind === "notice" ? renewalOf(kind, number) : [],
  );
  const dropped = stale.filter(({ kind }) => kind !== "notice").map(({ document }) => document);
  const waiting = all.filter((document) => !outdated.includes(document));
  // The list is live, and a letter that was written after she printed is not in her pile.
  const [printed, setPrinted] = useState<string[]>();
  const [hasMarked, setMarked] = useState(false);
  const inPile = all.filter((document) => printed?.includes(document));
  const pile = inPile.length > 0 ? inPile : waiting;
  /** The mail service may have sent some since the list was read. */
  async function stillWaiting(documents: string[]): Promise<string[]> {
    const now = new Set(
      (await listWaiting(office.contract)).letters.map(({ document }) => document),
    );
    const left = documents.filter((document) => now.has(document));
    if (left.length < documents.length) noteChange();
    if (left.length === 0) throw new UserError(t("letters.none"));
    return left;
  }
  async function print(): Promise<void> {
    const overtaken = await outdatedOf(office, letters); // the screen may still be finding them
    const current = all.filter((document) => !overtaken.includes(document));
    if (current.length === 0) throw new UserError(t("letters.outdated.help"));
    const documents = await stillWaiting(current);
    save(`${office.contract}-letters.pdf`, await printLetters(office.contract, documents));
    setPrinted(documents);
  }
  async function renew(): Promise<void> {
    await writeDue(office.contract, "notice", renewals);
  }
  async function mark(): Promise<void> {
    await markPosted(office.contract, await stillWaiting(pile));
    setMarked(true);
  }
  return (
    <Card title={t("letters.title")}>
      <Incomplete load={checked} />
      {letters.length === 0 ? (
        <p>{t("letters.none")}</p>
      ) : (
        <>
          <p>
            <strong>{countText(post)}.</strong> {t("letters.help")}
          </p>
          {waiting.length > 0 && (
            <div class="buttons">
              <Action
                kind={isBrief ? undefined : "primary"}
                label={t("letters.print")}
                run={print}
              />
              <Action label={t("letters.mark", { count: format.number(pile.length) })} run={mark} />
            </div>
          )}
          {outdated.length > 0 && (
            <Notice tone="warn">
              <p>{t("letters.outdated.help")}</p>
              {renewals.length > 0 && (
                <Action
                  label={t("letters.outdated.renew", { count: format.number(renewals.length) })}
                  run={renew}
                />
              )}
              {dropped.length > 0 && (
                <Action
                  label={t("letters.outdated.remove", { count: format.number(dropped.length) })}
                  run={() => markPosted(office.contract, dropped)}
                />
              )}
            </Notice>
          )}
          {isBrief ? (
            <a href={href("letters", office.contract)}>{t("letters.see")}</a>
          ) : (
            <Letters {...post} outdated={outdated} />
          )}
        </>
      )}
      {last && (
        <Notice key={last.time} tone="good" focus={hasMarked}>
          <p>
            {t("letters.posted", {
              count: format.number(last.documents.length),
              time: format.time(new Date(last.time)),
            })}
          </p>
          <Action
            label={t("letters.undo")}
            run={() => markPosted(office.contract, last.documents, true)}
          />
        </Notice>
      )}
    </Card>
  );
}
