/** Who looked at my data. Each node knows only what it has shown itself, so all are asked. */

import { Operator } from "concordat/proto/operator";
import { type Look, type LooksReply, Persons } from "concordat/proto/persons";
import { useEffect, useState } from "preact/hooks";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Card, Notice, Page } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Loaded, useLoad, useRecovery, Waiting } from "../shell/load";
import { knownName, partyName, useNames } from "../shell/names";
import { serviceName } from "../shell/presentation";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { isWord, t } from "../shell/words";
import { download, type NodeLog } from "./download";

const PAGES_MAX = 1000;

interface Node {
  name: string;
  institution: string;
}

/** All notes of a node; "silent": it has not told them; "apart": this page has no way to it. */
type Answer = LooksReply | "silent" | "apart";

async function ask(node: Node): Promise<Answer> {
  const same = (one: { name: string; institution?: string | undefined }) =>
    one.institution === node.institution && one.name.replace(/^.*\//, "") === node.name;
  const known = site().profile.nodes.find(same);
  if (known === undefined) return "apart";
  const ledger = await visit().at(known.name);
  const looks: Look[] = [];
  try {
    let pageToken: Uint8Array = new Uint8Array();
    for (let page = 0; page < PAGES_MAX; page++) {
      const reply = await ledger.call(Persons.method.looks, { pageToken });
      looks.push(...reply.looks);
      pageToken = reply.nextPageToken;
      if (pageToken.length === 0) return { ...reply, looks };
    }
    return "silent";
  } finally {
    ledger.close();
  }
}

async function logOf(node: Node): Promise<NodeLog> {
  const answer = await ask(node).catch(() => "silent" as const);
  return [node.name, typeof answer === "object" ? answer : undefined];
}

/** An officer's name is known only if the list of that contract discloses it. */
function readerOf({ reader, contract }: Look): string {
  const [first = "", role = "", name = ""] = reader.split("/");
  if (role !== "" && name === "" && (first === "person" || first === "auditor")) {
    void partyName(contract, role);
    return t(`looks.by.${first}`, { name: knownName(role, contract) });
  }
  const staff = role === "client" || role === "officer";
  return staff
    ? t(`looks.by.${role}`, { name, institution: institutionName(first) })
    : reader || "?";
}

function whatOf({ kind, everybody }: Look): string {
  const word = `looks.kind.${kind}`;
  return `${isWord(word) ? t(word) : kind}${everybody ? ` (${t("looks.everybody")})` : ""}`;
}

const timeOf = (ns: bigint) => new Date(Number(ns / 1_000_000n));

function stateOf(answer: Answer | undefined): string {
  if (answer === undefined) return t("shell.loading");
  if (typeof answer === "string") return t(`looks.node.${answer}`);
  if (answer.keptDays === 0) return t("looks.node.none");
  const told = t("looks.node.told", { count: answer.looks.length, days: answer.keptDays });
  return answer.openBooks ? `${told} ${t("looks.node.open")}` : told;
}

function Looks({ nodes }: { nodes: Node[] }) {
  const [answers, setAnswers] = useState<(Answer | undefined)[]>(nodes.map(() => undefined));
  useLoad(() => visit().schemas(), []); // for the names of the services
  useNames();
  function askAll(): void {
    nodes.forEach(async (node, index) => {
      const put = (answer?: Answer) =>
        setAnswers((all) => all.map((one, at) => (at === index ? answer : one)));
      put(undefined);
      put(await ask(node).catch(() => "silent" as const));
    });
  }
  useEffect(askAll, []);
  useRecovery(askAll);
  const looks = answers.flatMap((answer) => (typeof answer === "object" ? answer.looks : []));
  looks.sort((a, b) => Number(b.timeNs - a.timeNs));
  const waiting = answers.includes(undefined);
  const lacks = (answer?: Answer) =>
    typeof answer === "object" ? answer.keptDays === 0 || answer.openBooks : answer !== undefined;
  const lacking = new Set(nodes.filter((_, at) => lacks(answers[at])).map((n) => n.institution));
  const short = { dateStyle: "medium", timeStyle: "short" } as const;
  return (
    <>
      {lacking.size > 0 && (
        <Notice tone="warn" live="alert">
          {t("looks.lacking", { institutions: format.list([...lacking].map(institutionName)) })}
        </Notice>
      )}
      <Card>
        {looks.length > 0 && (
          <LoadedList
            name="log"
            title={t("looks.title")}
            rows={looks}
            columns={[
              {
                head: t("looks.when"),
                text: (look) => format.time(timeOf(look.timeNs), short),
                rank: (look) => +timeOf(look.timeNs),
              },
              { head: t("looks.who"), text: readerOf },
              { head: t("looks.what"), text: whatOf },
              { head: t("looks.service"), text: (look) => serviceName(look.contract) },
            ]}
          />
        )}
        {waiting && <Waiting />}
        {!waiting && looks.length === 0 && <p>{t("looks.nobody")}</p>}
        <div class="buttons">
          <button type="button" aria-disabled={waiting} onClick={() => waiting || askAll()}>
            {t("looks.again")}
          </button>
        </div>
      </Card>
      <Card title={t("looks.export.title")}>
        <p>{t("looks.export.help")}</p>
        <Action label={t("looks.export")} run={() => download(nodes.map(logOf))} />
      </Card>
      <Card title={t("looks.nodes")}>
        <ul>
          {nodes.map(({ name, institution }, at) => (
            <li key={`${institution}/${name}`}>
              <strong>{institutionName(institution)}</strong>
              {nodes.filter((one) => one.institution === institution).length > 1 && ` (${name})`}
              {" – "}
              {stateOf(answers[at])}
            </li>
          ))}
        </ul>
        <p class="hint">{t("looks.limits")}</p>
      </Card>
    </>
  );
}

export function AccessLog() {
  const load = useLoad(() => visit().ledger.call(Operator.method.nodes, {}), []);
  return (
    <Page title={t("looks.title")} lead={t("looks.lead")}>
      <Loaded load={load}>{({ nodes }) => <Looks nodes={nodes} />}</Loaded>
    </Page>
  );
}
