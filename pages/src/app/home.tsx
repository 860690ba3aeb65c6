/** The home page: what waits for the visitor in all services, and what was decided. */
import type { ComponentChildren } from "preact";
import * as format from "../shell/format";
import { Icon } from "../shell/icon";
import { Badge, Card, Columns, Page } from "../shell/layout";
import { ledgerNow } from "../shell/live";
import { type Load, Loaded, useLive } from "../shell/load";
import { useNames } from "../shell/names";
import { Problem } from "../shell/problem";
import { dataAttributes, deadlineOf, type Menu, type Service, type Task } from "../shell/task";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { offices } from "../view/offices";
import { AREAS } from "./areas";
import { loadScreens } from "./later";
import { ServiceCards } from "./service-cards";

async function officeTasks(): Promise<Promise<Task[]>[]> {
  if ((await offices()).length === 0) return [];
  const { OFFICE_TASKS } = await loadScreens();
  return (await Promise.all(OFFICE_TASKS.map((tasks) => tasks()))).flat();
}

export interface Agenda {
  waiting: Task[];
  decided: Task[];
  failures: unknown[];
  /** Another ledger of the site has not answered. */
  isPartial?: boolean;
}

export async function loadTasks(): Promise<Agenda> {
  const parts = await Promise.all(
    [officeTasks(), ...AREAS.map((area) => area.tasks?.() ?? [])].map(async (some) =>
      Promise.allSettled(await some),
    ),
  );
  const all = parts.flat().flatMap((part) => (part.status === "fulfilled" ? part.value : []));
  const failures = parts
    .flat()
    .flatMap((part) => (part.status === "rejected" ? [part.reason] : []));
  return agendaOf(all, failures);
}

export function agendaOf(all: Task[], failures: unknown[]): Agenda {
  const keyOf = ({ href, title, subject, row }: Task) =>
    JSON.stringify([href, title, subject, row]);
  const distinct = [...new Map(all.map((task) => [keyOf(task), task])).values()];
  const moreLast = (a: Task, b: Task) => +!!a.isMore - +!!b.isMore;
  function urgencyOf(task: Task): number {
    const { precedes } = task;
    const later = distinct.filter(({ href }) => precedes && `${href}/`.startsWith(`${precedes}/`));
    return Math.min(...[task, ...later].map(deadlineOf));
  }
  return {
    waiting: distinct
      .filter(({ decided }) => !decided)
      .sort((a, b) => moreLast(a, b) || urgencyOf(a) - urgencyOf(b)),
    decided: distinct
      .filter(({ decided }) => decided)
      .sort((a, b) => moreLast(a, b) || `${b.decided}`.localeCompare(`${a.decided}`)),
    failures,
  };
}

const SOON_MS = 7 * 86_400_000;

export function Deadline({ due }: { due: NonNullable<Task["due"]> }) {
  const left = deadlineOf({ due }) - +ledgerNow();
  const text = due instanceof Date ? format.time(due) : format.day(due.day);
  return (
    <Badge tone={left < 0 ? "bad" : left < SOON_MS ? "warn" : "info"}>
      {t(left < 0 ? "home.overdue" : "home.due", { due: text })}
    </Badge>
  );
}

/** The whole item is the link's target. */
function Tasks({ tasks }: { tasks: Task[] }) {
  return (
    <ul class="tasks">
      {tasks.map(({ href, title, subject, amount, note, data, due, decided, isMore }, at) => (
        <li key={at} {...dataAttributes(data)}>
          <a href={href}>
            <strong>{title}</strong> {subject && <span>{subject}</span>}
          </a>
          {amount && <b class="figures">{amount}</b>}
          {note && <span class="hint">{note}</span>}
          {due && <Deadline due={due} />}
          {decided && !isMore && <span class="hint">{format.day(decided)}</span>}
        </li>
      ))}
    </ul>
  );
}

function Services({ services }: { services: Service[] }) {
  if (services.length === 0) return <p>{t("home.no_services")}</p>;
  return (
    <Card title={t("home.services")}>
      <ul class="tasks">
        {services.map(({ href, title, shortcut }) => (
          <li key={href}>
            <a href={href}>
              <strong>{title()}</strong>
            </a>
            {shortcut && (
              <a class="button primary" href={shortcut.href}>
                {shortcut.title()}
              </a>
            )}
          </li>
        ))}
      </ul>
    </Card>
  );
}

function ToDo({
  waiting,
  failures,
  isPartial,
  children,
}: Agenda & { children: ComponentChildren }) {
  return (
    <>
      {failures.length > 0 && (
        <Problem error={failures[0]}>
          <p>{t("home.incomplete")}</p>
        </Problem>
      )}
      {waiting.length + failures.length === 0 && !isPartial && (
        <p class="all-done">
          <Icon name="check" /> {t("home.nothing")}
        </p>
      )}
      {waiting.length > 0 && <Tasks tasks={waiting} />}
      {children}
    </>
  );
}

function News({ decided }: Agenda) {
  if (decided.length === 0) return null;
  return (
    <Card title={t("home.decided")}>
      <Tasks tasks={decided} />
    </Card>
  );
}

/** `children` end the list of things to do. */
type Props = { agenda: Load<Agenda>; services: Service[]; children: ComponentChildren };

function ForStaff({ agenda, services, children }: Props) {
  return (
    <Loaded load={agenda}>
      {(loaded) => (
        <Columns>
          <Card title={t("home.waiting")}>
            <ToDo {...loaded}>{children}</ToDo>
          </Card>
          <div>
            <News {...loaded} />
            <Services services={services} />
          </div>
        </Columns>
      )}
    </Loaded>
  );
}

function ForResident({ agenda, services, children }: Props) {
  return (
    <>
      <Card title={t("home.waiting")}>
        <Loaded load={agenda}>{(loaded) => <ToDo {...loaded}>{children}</ToDo>}</Loaded>
      </Card>
      <div class={agenda.state === "loading" ? "held-back" : undefined}>
        {(services.length > 0 || !agenda.value?.isPartial) && <ServiceCards services={services} />}
      </div>
      {agenda.value && <News {...agenda.value} />}
    </>
  );
}

/** A party's name is no way to address somebody. */
function Greeting() {
  const { party } = visit();
  const name = useNames()(party);
  if (name === party) return <>{t("home.welcome")}</>;
  return (
    <>
      {t("home.welcome")}, <bdi translate={false}>{name}</bdi>
    </>
  );
}

export function Home({ menu }: { menu: Load<Menu> }) {
  return <HomePage menu={menu} agenda={useLive(loadTasks, [language()])} />;
}

export function HomePage(props: {
  menu: Load<Menu>;
  agenda: Load<Agenda>;
  children?: ComponentChildren;
}) {
  const { menu, agenda, children } = props;
  const isResident = menu.value?.isOffice === false;
  const today = format.time(ledgerNow(), { weekday: "long", day: "numeric", month: "long" });
  const Body = isResident ? ForResident : ForStaff;
  return (
    <div class={isResident ? "portal" : undefined}>
      <Page
        title={t("home.title")}
        heading={isResident ? <Greeting /> : undefined}
        lead={isResident ? today : undefined}
      >
        <Loaded load={menu}>
          {({ services }) => (
            <Body agenda={agenda} services={services}>
              {children}
            </Body>
          )}
        </Loaded>
      </Page>
    </div>
  );
}
