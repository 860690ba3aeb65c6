/** The rows of all contracts that need the reader's attention, earliest deadline first. */
import { href } from "../shell/area";
import { Badge, Card } from "../shell/layout";
import { t } from "../shell/words";
import { FIRST_ROWS, findRows, type Line, lineOf, type Match } from "./content";
import { heading, sentence, show } from "./display";
import type { Section } from "./format";
import { evaluated } from "./lists";
import { ledgerNow } from "./live";
import { Buttons } from "./SectionCard";
import type { Scope } from "./scope";
import { isDay } from "./values";

/** Of one section; the most urgent of these are shown. */
const CANDIDATES_MAX = 1000;
const TASKS_MAX = 5;

interface Task extends Line {
  title: string;
  due: string;
  deadline: number;
}

interface Group {
  title: string;
  href: string;
  tasks: Task[];
  more: boolean;
}

function deadlineOf(due: unknown): number {
  if (due instanceof Date) return due.getTime();
  return isDay(due) ? Date.parse(`${due}T23:59:59`) : Number.MAX_SAFE_INTEGER;
}

async function groupOf(outer: Scope, section: Section): Promise<Group[]> {
  if (section.attention === undefined || !(await outer.holds(section.if))) return [];
  const { source } = outer;
  const path = ["cases", source.contract];
  const title = heading(source.contract, "view", section.name);
  const list = href(...path, ...(section.tab ? [section.tab] : []));
  const test = ({ scope }: Match) => scope.holds(section.attention);
  const found = await findRows(outer, section, CANDIDATES_MAX, test, FIRST_ROWS);
  const dated = [];
  const dueOf = (match: unknown) => (match as Match).scope.value(section.due);
  for await (const { item, result: due } of evaluated(found.matches, dueOf)) {
    dated.push({ match: item as Match, due, deadline: deadlineOf(due) });
  }
  dated.sort((a, b) => a.deadline - b.deadline);
  const tasks = dated.slice(0, TASKS_MAX).map(async ({ match, due, deadline }) => {
    const line = await lineOf(section, path, match);
    return {
      ...line,
      cells: line.cells.filter(({ value, text }, at) => at === 0 || (text && value !== due)),
      href: line.href ?? list,
      title: (await sentence(match.scope, `view.${section.name}.attention`)) ?? title,
      due: await show(source, "", due),
      deadline,
    };
  });
  const more = found.more || dated.length > TASKS_MAX;
  return [{ title, href: list, tasks: await Promise.all(tasks), more }];
}

export async function attentionOf(scope: Scope, view: Section[]): Promise<Group[]> {
  return (await Promise.all(view.map((section) => groupOf(scope, section)))).flat();
}

function Item({ title, cells: [first, ...rest], href, due, deadline, buttons }: Task) {
  const isLate = deadline < +ledgerNow();
  return (
    <li>
      <div>
        <p class="hint">{title}</p>
        <a href={href}>{first?.text || t("cases.open")}</a>
        <p>{rest.map(({ label, text }) => t("cases.fact", { label, text })).join(" · ")}</p>
      </div>
      {due && (
        <Badge tone={isLate ? "bad" : "warn"}>
          {t(isLate ? "cases.overdue" : "cases.due", { due })}
        </Badge>
      )}
      <Buttons buttons={buttons} />
    </li>
  );
}

export function Attention({ groups }: { groups: Group[] }) {
  if (groups.length === 0) return null;
  const tasks = groups.flatMap(({ tasks }) => tasks).sort((a, b) => a.deadline - b.deadline);
  const longer = groups.filter(({ more }) => more);
  return (
    <Card title={t("cases.attention")}>
      {tasks.length + longer.length === 0 && <p>{t("cases.attention.none")}</p>}
      <ul class="cases-tasks">
        {tasks.map((task, at) => (
          <Item key={at} {...task} />
        ))}
        {longer.map(({ title, href }) => (
          <li key={title + href}>
            <a href={href}>{t("cases.attention.more", { title })}</a>
          </li>
        ))}
      </ul>
    </Card>
  );
}
