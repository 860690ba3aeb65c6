/** The tasks that presentation files declare, and the rows that their views mark for attention. */
import { Amount, type Key } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { duesOf } from "../dues/answer";
import { taskOf } from "../dues/texts";
import { href } from "../shell/address";
import { contractToday, contractZone } from "../shell/live";
import { contractLabel, tasksOf } from "../shell/presentation";
import { actingFor, headerParties } from "../shell/roles";
import { deadlineOf, type Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import { readable } from "../values/labels";
import { type Case, rootScope } from "./cases";
import { lineOf } from "./content";
import { heading, sentence, show } from "./display";
import type { DeclaredTask, Section } from "./format";
import { evaluated } from "./lists";
import { findRows, type Match, matchOf } from "./matches";
import { rowKey } from "./route";
import type { Scope } from "./scope";
import { Rows, Source } from "./source";
import { arrayOf, type Fields, isDay } from "./values";

/** Of one kind of task; the most urgent of these are shown. */
const CANDIDATES_MAX = 1000;
const SHOWN_MAX = 5;
const FACTS_MAX = 3;
const DECISION_DAYS = 30;

const keysOf = ({ table }: Rows, row: Fields) => table.keys.map(({ name }) => row[name] as Key);

/** `to` is TABLE.FIELD: the party is in the row of that table with the same first keys. */
async function addressedByLookup(rows: Rows, to: string, people: string[]): Promise<Fields[]> {
  const [table = "", field = ""] = to.split(".");
  const others = rows.source.rows(table);
  const found: Fields[] = [];
  const lookUp = (row: unknown) =>
    others?.at(keysOf(rows, row as Fields).slice(0, others.table.keys.length));
  for await (const { item, result } of evaluated(await arrayOf(rows, CANDIDATES_MAX), async (row) =>
    lookUp(row),
  )) {
    const party = (result as Fields | undefined)?.[field] as string;
    if (people.includes(party)) found.push(item as Fields);
  }
  return found;
}

async function rowsFor(source: Source, task: DeclaredTask): Promise<Fields[]> {
  const day = contractToday(source.schema);
  const since = task.since ? { [task.since]: { ">=": addDays(day, -DECISION_DAYS) } } : {};
  const rows = source.rows(task.table)?.matching({ ...task.match, ...since });
  if (rows === undefined) return [];
  const all = (some: unknown) => arrayOf(some, CANDIDATES_MAX) as Promise<Fields[]>;
  if (rows.declared(task.to)) return all(rows.matching({ [task.to]: await actingFor(day) }));
  const roles = await headerParties(source.schema);
  if (!task.to.includes(".")) return roles[task.to] === visit().party ? all(rows) : [];
  // An institution would read everybody's rows to find none of its own.
  if (Object.values(roles).includes(visit().party)) return [];
  return addressedByLookup(rows, task.to, await actingFor(day));
}

/** The visitor's rows of a declared task, for an area that presents them itself. */
export async function taskRows<Row>(schema: SchemaReply, name: string): Promise<Row[]> {
  const task = (tasksOf(schema.contract?.name ?? "") as DeclaredTask[]).find(
    (one) => one.name === name,
  );
  return task ? ((await rowsFor(new Source(schema), task)) as Row[]) : [];
}

const listOf = ({ source }: Scope, { tab }: Section) =>
  href("cases", source.contract, ...(tab ? [tab] : []));

interface Candidate {
  match: Match;
  due?: Task["due"];
  decided?: string | undefined;
  /** In place of the row's amount and deadline. */
  payment?: ReturnType<typeof taskOf>;
}

async function dueOf({ scope }: Match, section: Section, fallback?: unknown): Promise<Task["due"]> {
  const due = (await scope.value(section.due)) ?? fallback;
  if (isDay(due)) return { day: `${due}`, zone: contractZone(scope.source.schema) };
  return due instanceof Date ? due : undefined;
}

async function present(section: Section, label: string, candidate: Candidate) {
  const { match, due, decided, payment } = candidate;
  const { scope } = match;
  const { contract } = scope.source;
  const { cells, buttons, href: page } = await lineOf(section, ["cases", contract], match);
  const isAmount = ({ value }: { value: unknown }) => value instanceof Amount;
  const amount = section.amount
    ? await scope.value(section.amount)
    : cells.findLast(isAmount)?.value;
  const deadline = due instanceof Date ? due : due?.day;
  const facts = cells.filter(
    (one) => one.text && !isAmount(one) && one.value !== deadline && typeof one.value !== "boolean",
  );
  const [button, another] = buttons;
  return {
    href: page ?? (button && !another ? button.href : listOf(scope, section)),
    title: (await sentence(scope, label)) ?? heading(contract, "view", section.name),
    subject: facts
      .slice(0, FACTS_MAX)
      .map(({ text }) => text)
      .join(" · "),
    row: rowKey(match.row),
    amount: decided ? undefined : await show(scope.source, "", amount),
    due: decided ? undefined : due,
    decided,
    ...payment,
  };
}

async function mostUrgent(outer: Scope, section: Section, label: string, all: Candidate[]) {
  const sorted = all.toSorted(
    (a, b) => (b.decided ?? "").localeCompare(a.decided ?? "") || deadlineOf(a) - deadlineOf(b),
  );
  const tasks: Task[] = await Promise.all(
    sorted.slice(0, SHOWN_MAX).map((one) => present(section, label, one)),
  );
  if (all.length <= SHOWN_MAX) return tasks;
  const title = t("home.more", { title: heading(outer.source.contract, "view", section.name) });
  return [
    ...tasks,
    { href: listOf(outer, section), title, isMore: true, decided: sorted.at(-1)?.decided },
  ];
}

async function declared(outer: Scope, section: Section, task: DeclaredTask): Promise<Task[]> {
  const own = outer.source.rows(task.table);
  const shown = await outer.value(section.rows);
  if (!own || !(shown instanceof Rows) || !(await outer.allows(section.if))) return [];
  async function candidateOf(item: unknown): Promise<Candidate[]> {
    const row = item as Fields;
    const list = shown as Rows;
    const keys = keysOf(own as Rows, row).slice(0, list.table.keys.length);
    const listed = list.table === own?.table ? row : await list.at(keys);
    if (listed === undefined) return [];
    const match = matchOf(outer.with(row), section, listed);
    if (task.since) return [{ match, decided: `${row[task.since]}`.slice(0, 10) }];
    if (task.dues) {
      const balance = () => match.scope.value(section.dues?.balance ?? section.amount);
      const { schema } = outer.source;
      const payment = taskOf(
        await duesOf(schema, { id: `${keys[0]}` }, balance),
        contractZone(schema),
      );
      return payment ? [{ match, due: payment.due, payment }] : [];
    }
    return [{ match, due: await dueOf(match, section, row[task.due ?? ""]) }];
  }
  const all: Candidate[] = [];
  for await (const { result } of evaluated(await rowsFor(outer.source, task), candidateOf)) {
    all.push(...result);
  }
  const label = `task.${task.name}`;
  const tasks = await mostUrgent(outer, section, label, all);
  const isNamed = contractLabel(outer.source.contract, label) !== undefined || !task.since;
  return isNamed ? tasks : tasks.map((one) => ({ ...one, title: readable(task.name) }));
}

async function marked(outer: Scope, section: Section): Promise<Task[]> {
  if (section.attention === undefined || !(await outer.allows(section.if))) return [];
  const test = ({ scope }: Match) =>
    section.due ? scope.allows(section.attention) : scope.holds(section.attention);
  const { matches } = await findRows(outer, section, {
    limit: CANDIDATES_MAX,
    test,
    isBrief: true,
  });
  const all: Candidate[] = [];
  for await (const { item, result } of evaluated(matches, (one) => dueOf(one as Match, section))) {
    all.push({ match: item as Match, due: result });
  }
  return mostUrgent(outer, section, `view.${section.name}.attention`, all);
}

export async function tasksIn(of: Case): Promise<Task[]> {
  const scope = rootScope(of);
  const fromTasks = (tasksOf(of.contract) as DeclaredTask[]).flatMap((task) => {
    const section = of.view.find(({ name }) => name === task.section);
    return section ? [declared(scope, section, task)] : [];
  });
  const fromView = of.view.map((section) => marked(scope, section));
  return (await Promise.all([...fromTasks, ...fromView])).flat();
}
