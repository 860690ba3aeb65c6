/** What the screens that run jobs share. */

import { Amount } from "concordat";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { hasStoredList } from "../directory/list";
import { currentPath, href } from "../shell/address";
import { cache } from "../shell/cache";
import { Files } from "../shell/controls";
import type { Finding, Severity } from "../shell/findings";
import * as format from "../shell/format";
import { Notice, type Tone } from "../shell/layout";
import { type Load, Loaded, useLoad, useUpdates } from "../shell/load";
import { translate } from "../shell/messages";
import { hasDirectory, hasNamesake, knownName } from "../shell/names";
import { t } from "../shell/words";
import { Storing } from "./storing";

/** A task that is folded away. Closing it drops all but its draft. */
export function Fold({ title, children }: { title: string; children: ComponentChildren }) {
  const [open, setOpen] = useState(false);
  return (
    <details class="community-fold" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      {open && children}
    </details>
  );
}

/** The severity of the lines that a sentence in this tone sums up. */
const SUMMED_UP: Record<Tone, Severity> = {
  bad: "error",
  warn: "warning",
  info: "note",
  good: "note",
};
/** How lines of another severity are shown. Progress is not. */
const OTHER_LINES = [
  { severity: "error", tone: "bad", title: "community.left_out_lines" },
  { severity: "warning", tone: "warn", title: "community.warnings" },
  { severity: "note", tone: "info", title: "community.notes" },
] as const;

/** The command's messages by their severity. `title` sums up those that have its tone. */
export function Said(props: { tone: Tone; title: string; lines: Finding[] }) {
  const own = SUMMED_UP[props.tone];
  const groups = OTHER_LINES.map(({ severity, tone, title }) => ({
    tone: severity === own ? props.tone : tone,
    title: severity === own ? props.title : t(title),
    lines: props.lines.filter((line) => (line.severity ?? own) === severity),
    isRequired: severity === own && (props.tone === "bad" || props.lines.length === 0),
  }));
  return (
    <>
      {groups
        .filter(({ lines, isRequired }) => lines.length > 0 || isRequired)
        .map(({ tone, title, lines }) => (
          <Notice key={tone} tone={tone} live={tone === "bad" ? "alert" : "status"}>
            <p>{title}</p>
            <Lines lines={lines} />
          </Notice>
        ))}
    </>
  );
}

/** A job's path to a stored list. Staff know that list by the title of its page. */
const STORED_PATH = /\.lists\/[^\s/]+\/[^\s:]+\.(csv|xlsx)/g;

export function Message({ line }: { line: Finding }) {
  const text = translate(line);
  const shown = text.replace(STORED_PATH, t("directory.title"));
  return <span lang={text === line.text ? "en" : undefined}>{shown}</span>;
}

export function Lines({ lines }: { lines: Finding[] }) {
  if (lines.length === 0) return null;
  return (
    <ul class="community-lines">
      {lines.map((line, index) => (
        <li key={index}>
          <Message line={line} />
        </li>
      ))}
    </ul>
  );
}

/** In the cache: for each contract, the list of meters that she has chosen in this visit. */
const POINTS = "chosen points";
/** In the cache: the file that was last stored for each contract. */
const STORED = "stored file";

function choosePoints(contract: string, file: File | undefined): void {
  cache.setQueryData([POINTS, contract], file ?? null);
}

function markStored(contract: string, file: File): void {
  cache.setQueryData([STORED, contract], file);
  choosePoints(contract, undefined);
}

/** Until a member list is stored, the one that was previewed names the meters. */
export async function adoptMemberList(
  contract: string,
  file: File,
  people: { party: string; name: string }[],
): Promise<void> {
  for (const { party, name } of people) cache.setQueryData(["listed name", party], name);
  if (!(await hasStoredList(contract))) choosePoints(contract, file);
}

// A list may have been stored there, which then names the meters.
addEventListener("hashchange", () => {
  if (currentPath()[0] === "directory") cache.removeQueries({ queryKey: [POINTS] });
});

/** Without one, jobs take the meters of the stored list. */
export const pointsOf = (contract: string): File | undefined =>
  cache.getQueryData<File | null>([POINTS, contract]) ?? undefined;

/** A meter's pseudonym extends that of its owner. */
export const ownerOf = (party: string) => party.replace(/(?<=\.m[^.]+)\.[0-9a-f]{6,}$/, "");

/** A member list makes the party `CONTRACT.m17_2` of the number 17/2. */
export function memberNumberOf(party: string): string | undefined {
  return /\.m([a-z-]{0,3}\d[\w-]*)$/.exec(ownerOf(party))?.[1]?.replaceAll("_", "/");
}

/** Only the member list knows the number behind a meter's pseudonym. */
export function adoptMeterNumbers(meters: { party: string; meter: string }[]): void {
  // A list may give one meter several numbers.
  const numbers = new Map<string, Set<string>>();
  for (const { party, meter } of meters) {
    numbers.set(party, (numbers.get(party) ?? new Set<string>()).add(meter));
  }
  for (const [party, all] of numbers) {
    cache.setQueryData(["meter number", party], [...all].join(", "));
  }
}

export const meterNumberOf = (meter: string) => cache.getQueryData<string>(["meter number", meter]);

export function hasMeterNumbers(contract: string): boolean {
  const all = cache.getQueriesData({ queryKey: ["meter number"] });
  return all.some(([[, meter]]) => `${meter}`.startsWith(`${contract}.m`));
}

export function forgetMeterNumber(meter: string): void {
  cache.removeQueries({ queryKey: ["meter number", meter] });
}

/** Her name alone, or else her member number. */
export function nameOfMember(party: string): string {
  const owner = ownerOf(party);
  const known = knownName(owner);
  const name = (known === owner && cache.getQueryData<string>(["listed name", owner])) || known;
  const number = memberNumberOf(owner);
  return name === owner && number ? t("member.unnamed", { number }) : name;
}

/** A member with her number, or a meter with its owner and its number. Namesakes differ. */
export function withName(party: string): string {
  const [owner, name, number] = [ownerOf(party), nameOfMember(party), memberNumberOf(party)];
  const meter = party === owner ? undefined : meterNumberOf(party);
  if (meter) return `${name} (${meter})`;
  if (number === undefined) return hasNamesake(party) ? `${name} (${party})` : name;
  const isNamed = name !== t("member.unnamed", { number });
  return isNamed ? `${name} (${t("member.number.short", { number })})` : name;
}

/** Leads to the page of a member, or of a meter's owner. Default text: `withName`. */
export function MemberLink({ party, text }: { party: string; text?: string }) {
  return (
    <a href={href("person", ownerOf(party))}>
      <bdi translate={false}>{text ?? withName(party)}</bdi>
    </a>
  );
}

export function usePoints(contract: string): File | undefined {
  useUpdates(POINTS);
  return pointsOf(contract);
}

/** The file that she has stored in this visit, after which a job has other results. */
export const storedFileOf = (contract: string) => cache.getQueryData<File>([STORED, contract]);

export function useStoredFile(contract: string): File | undefined {
  useUpdates(STORED);
  return storedFileOf(contract);
}

/** Whether the visitor has a stored list. It asks again once she stores one. */
export function useStoredList(contract: string): Load<boolean> {
  return useLoad(() => hasStoredList(contract), [contract, useStoredFile(contract)]);
}

export function PointsField({ contract }: { contract: string }) {
  const file = usePoints(contract);
  const choose = (one: File | undefined) => choosePoints(contract, one);
  const [round, setRound] = useState(0);
  const box = useRef<HTMLDivElement>(null);
  const earlier = useRef(file).current; // the field itself names only what was chosen in it
  useEffect(() => {
    if (round > 0) box.current?.querySelector("input")?.focus();
  }, [round]);
  function drop(): void {
    choose(undefined);
    setRound(round + 1);
  }
  return (
    <div ref={box}>
      <Files
        key={round}
        label={t("community.points")}
        hint={t("community.points.hint")}
        onFiles={([one]) => choose(one)}
      />
      {file && (
        <p class="community-key hint">
          {file === earlier && t("community.list.taken", { name: file.name })}
          <button type="button" onClick={drop}>
            {t("community.list.drop")}
          </button>
        </p>
      )}
    </div>
  );
}

/** Says that the list is stored, or offers to store it. `atOnce` skips the offer. */
export function Storage(props: {
  contract: string;
  file: File;
  atOnce?: boolean;
  samePeople?: string | undefined;
}) {
  const { contract, file, samePeople } = props;
  const [accepted, setAccepted] = useState<File>();
  const isStored = useStoredFile(contract) === file;
  if (!hasDirectory()) return null;
  if (isStored) {
    return (
      <p class="hint">
        {t("community.list.stored")} <a href={href("directory")}>{t("community.list.update")}</a>
      </p>
    );
  }
  if (props.atOnce || accepted === file) {
    return (
      <Storing
        key={file}
        {...{ contract, file, samePeople }}
        isSecondStep={props.atOnce}
        onStored={() => markStored(contract, file)}
      />
    );
  }
  return (
    <div class="buttons">
      <button type="button" onClick={() => setAccepted(file)}>
        {t("community.list.store")}
      </button>
    </div>
  );
}

/** Letters and bank files take their details from the stored list. Asks for one if there is none. */
export function MissingList({ contract }: { contract: string }) {
  const [file, setFile] = useState<File>();
  const list = useStoredList(contract);
  if (list.state === "failed") return <Loaded load={list}>{() => null}</Loaded>;
  if (list.value !== false) return null;
  if (!hasDirectory()) return <Notice tone="warn">{t("directory.off")}</Notice>;
  return (
    <>
      <Files
        label={t("community.people")}
        hint={t("community.people.hint")}
        onFiles={([one]) => setFile(one)}
      />
      {file && <Storage contract={contract} file={file} />}
    </>
  );
}

export function Person({ party, name }: { party: string; name: string }) {
  const shown = withName(party);
  return (
    <span class="community-who">
      <MemberLink party={party} />{" "}
      {name !== party && !shown.startsWith(name) && <small>{name}</small>}
    </span>
  );
}

/** In place of a value that is not set. */
export const NOTHING = "–";

export const money = (text: string) => format.amount(new Amount(text));

/** In words, since a sign is easily misread. */
export function balanceText(debt: Amount): string {
  if (debt.count === 0n) return t("community.balance.settled");
  if (debt.count > 0n) return t("community.balance.debt", { sum: format.amount(debt) });
  return t("community.balance.credit", { sum: format.amount(debt.negate()) });
}

export const kwh = (mwh: number, decimals = 3) =>
  format.amount(new Amount(BigInt(mwh), 6, "kWh"), { decimals });

export const shortDay = (day: string) => format.day(day, { dateStyle: "medium" });
