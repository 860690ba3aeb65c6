/** Who looked at my data. Each node knows only what it has shown itself, so all are asked. */

import { Ledger } from "concordat";
import { Operator } from "concordat/proto/operator";
import { type Look, type LooksReply, Persons } from "concordat/proto/persons";
import { Fragment } from "preact";
import { useEffect, useState } from "preact/hooks";
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Card, Notice, Page } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Loaded, useLoad, useRecovery, Waiting } from "../shell/load";
import { knownName, partyName, useNames } from "../shell/names";
import { serviceName } from "../shell/presentation";
import { fetchJsonOnce, type Served, site } from "../shell/site";
import { visit } from "../shell/visit";
import { askOthers, type Answer as SiteAnswer, wholeSite } from "../shell/whole-site";
import { isWord, language, t } from "../shell/words";
import { type DataFile, dataFile, download, type NodeLog } from "./download";

const PAGES_MAX = 1000;

interface Node {
  name: string;
  institution: string;
}

/** All notes of a node; "silent": it has not told them; "apart": this page has no way to it. */
type Answer = LooksReply | "silent" | "apart";

/** A host's second node has no gateway, and is reached through that of its first. */
async function reach({ name, institution }: Node): Promise<Ledger | undefined> {
  const isNamed = (listed: string) => listed.replace(/^.*\//, "") === name;
  const { profile } = site();
  const theirs = profile.nodes.filter((one) => one.institution === institution);
  const known = theirs.find((one) => isNamed(one.name));
  if (known) return visit().at(known.name);
  const [first] = theirs;
  if (first === undefined) return undefined;
  const { siblings = [] } = await fetchJsonOnce<Served>(`${first.gateway}/profile.json`);
  const sibling = siblings.find(isNamed);
  if (sibling === undefined) return undefined;
  const nodes = [{ name: sibling, institution, gateway: `${first.gateway}/via/${sibling}` }];
  return Ledger.open({ ...profile, nodes }, { signer: visit().signer, timeout: 5 });
}

async function ask(node: Node): Promise<Answer> {
  const ledger = await reach(node);
  if (ledger === undefined) return "apart";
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

/** A ledger's log in the reader's words. */
interface Log {
  rows: { time: Date; who: string; what: string; service: string }[];
  /** The institutions whose part is missing. */
  lacking: string[];
  sources: { institution: string; node: string | undefined; state: string }[];
}

const looksIn = (answers: (Answer | undefined)[]) =>
  answers.flatMap((answer) => (typeof answer === "object" ? answer.looks : []));

/** Undefined for its institution's only one. A node's own name means nothing to a resident. */
function serverName(node: Node, nodes: Node[]): string | undefined {
  const own = nodes.filter(({ institution }) => institution === node.institution);
  return own.length > 1 ? t("looks.server", { number: own.indexOf(node) + 1 }) : undefined;
}

function describe(nodes: Node[], answers: (Answer | undefined)[]): Log {
  const lacks = (answer?: Answer) =>
    typeof answer === "object" ? answer.keptDays === 0 || answer.openBooks : answer !== undefined;
  return {
    rows: looksIn(answers)
      .toSorted((a, b) => Number(b.timeNs - a.timeNs))
      .map((look) => ({
        time: timeOf(look.timeNs),
        who: readerOf(look),
        what: whatOf(look),
        service: serviceName(look.contract),
      })),
    lacking: nodes.filter((_, at) => lacks(answers[at])).map((n) => institutionName(n.institution)),
    sources: nodes.map((node, at) => ({
      institution: institutionName(node.institution),
      node: serverName(node, nodes),
      state: stateOf(answers[at]),
    })),
  };
}

const loadNodes = async () => (await visit().ledger.call(Operator.method.nodes, {})).nodes;

/** For another ledger's page, which cannot render again when a name arrives. */
export async function describeLog(): Promise<Log> {
  const [nodes] = await Promise.all([loadNodes(), visit().schemas()]);
  for (const { institution } of nodes) institutionName(institution);
  const answers = await Promise.all(nodes.map((node) => ask(node).catch(() => "silent" as const)));
  const names = looksIn(answers).map(({ reader, contract }) => {
    const [, party] = reader.match(/^(?:person|auditor)\/([^/]+)$/) ?? [];
    return party && partyName(contract, party);
  });
  await Promise.all(names);
  return describe(nodes, answers);
}

export async function exportData(): Promise<DataFile> {
  return dataFile((await loadNodes()).map(logOf));
}

function Missing({ answers }: { answers: SiteAnswer<unknown>[] }) {
  const whole = wholeSite();
  return whole ? <whole.Missing answers={answers} address={href("looks")} /> : null;
}

function Export({ nodes }: { nodes: Node[] }) {
  const [answers, setAnswers] = useState<SiteAnswer<unknown>[]>([]);
  const run = async () => setAnswers(await download(dataFile(nodes.map(logOf))));
  return (
    <Card title={t("looks.export.title")}>
      <p>{t("looks.export.help")}</p>
      {wholeSite() && <p>{t("site.export.help")}</p>}
      <Action label={t("looks.export")} run={run} />
      <Missing answers={answers} />
    </Card>
  );
}

function Sources({ logs }: { logs: (Log & { name: string | undefined })[] }) {
  return (
    <Card title={t("looks.nodes")}>
      {logs.map(({ name, sources }) => (
        <Fragment key={name}>
          {name && <h3>{name}</h3>}
          <ul>
            {sources.map(({ institution, node, state }) => (
              <li key={`${institution}/${node}`}>
                <strong>{institution}</strong>
                {node && ` (${node})`}
                {" – "}
                {state}
              </li>
            ))}
          </ul>
        </Fragment>
      ))}
      <p class="hint">{t("looks.limits")}</p>
    </Card>
  );
}

function Looks({ nodes }: { nodes: Node[] }) {
  const [round, setRound] = useState(0);
  const others = useLoad(() => askOthers<Log>("log"), [round, language()]);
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
  const again = () => setRound((before) => before + 1);
  useEffect(askAll, [round]);
  useRecovery(again);
  const logs = [
    { name: wholeSite()?.ownName(), ...describe(nodes, answers) },
    ...(others.value ?? []).flatMap(({ name, value }) => (value ? { name, ...value } : [])),
  ];
  const looks = logs.flatMap(({ rows }) => rows).sort((a, b) => +b.time - +a.time);
  const waiting = answers.includes(undefined) || others.state === "loading";
  const lacking = new Set(logs.flatMap((log) => log.lacking));
  const short = { dateStyle: "medium", timeStyle: "short" } as const;
  return (
    <>
      {lacking.size > 0 && (
        <Notice tone="warn" live="alert">
          {t("looks.lacking", { institutions: format.list([...lacking]) })}
        </Notice>
      )}
      <Missing answers={others.value ?? []} />
      <Card>
        {looks.length > 0 && (
          <LoadedList
            name="log"
            title={t("looks.title")}
            rows={looks}
            columns={[
              {
                head: t("looks.when"),
                text: (look) => format.time(look.time, short),
                rank: (look) => +look.time,
              },
              { head: t("looks.who"), text: (look) => look.who },
              { head: t("looks.what"), text: (look) => look.what },
              { head: t("looks.service"), text: (look) => look.service },
            ]}
          />
        )}
        {waiting && <Waiting />}
        {!waiting && looks.length === 0 && <p>{t("looks.nobody")}</p>}
        <div class="buttons">
          <button type="button" aria-disabled={waiting} onClick={() => waiting || again()}>
            {t("looks.again")}
          </button>
        </div>
      </Card>
      <Export nodes={nodes} />
      <Sources logs={logs} />
    </>
  );
}

export function AccessLog() {
  const load = useLoad(loadNodes, []);
  return (
    <Page title={t("looks.title")} lead={t("looks.lead")}>
      <Loaded load={load}>{(nodes) => <Looks nodes={nodes} />}</Loaded>
    </Page>
  );
}
