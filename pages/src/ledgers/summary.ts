/** What a ledger puts on the home page and in the menu of another: plain data, in the reader's language. */
import { loadAlerts } from "../accounts/alert";
import { menuOf } from "../app/areas";
import { loadTasks } from "../app/home";
import { href } from "../shell/address";
import { ledgerSize } from "../shell/live";
import { site } from "../shell/site";
import type { Figure, Service, Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { askOthers } from "./accounts";

interface Link {
  href: string;
  title: string;
}

export interface Card extends Link {
  icon: Service["icon"];
  shortcut: Link | undefined;
  figure: { state: "ready"; value: Figure | undefined } | { state: "failed" } | undefined;
}

export interface Summary {
  tasks: Task[];
  /** Some tasks could not be read. */
  isPartial: boolean;
  cards: Card[];
}

const here = (address: string) => site().place.path + address;

const linkOf = (link: Pick<Service, "href" | "title">): Link => ({
  href: here(link.href),
  title: link.title(),
});

async function cardOf(service: Service): Promise<Card> {
  const figure = await service.figure?.().then(
    (value) => ({ state: "ready", value }) as const,
    () => ({ state: "failed" }) as const,
  );
  const { icon, shortcut } = service;
  return { ...linkOf(service), icon, shortcut: shortcut && linkOf(shortcut), figure };
}

async function loadCards(): Promise<Card[]> {
  const { services } = await menuOf(visit());
  return Promise.all(services.flatMap((service) => service.cards ?? service).map(cardOf));
}

export async function listServices(): Promise<Link[]> {
  return (await menuOf(visit())).services.map(linkOf);
}

export async function otherServices(): Promise<Service[]> {
  const answers = await askOthers<Link[]>("services", {});
  const links = answers.flatMap(({ value }) => value ?? []);
  return links.map(({ href, title }) => ({ href, title: () => title }));
}

/** A changed bank account is shown above every screen of its own ledger, and here as a task. */
async function alertTasks(): Promise<Task[]> {
  const { alerts, failures } = await loadAlerts();
  const titles = alerts.map(({ word, service }) => t(word, { service }));
  if (failures.length > 0) titles.push(t("accounts.alert.unchecked"));
  return titles.map((title) => ({ href: href("accounts"), title }));
}

export async function summarize(): Promise<Summary> {
  await Promise.all([ledgerSize(), visit().noticeDeployments()]);
  const [agenda, alerts, cards] = await Promise.all([loadTasks(), alertTasks(), loadCards()]);
  const tasks = [...alerts, ...agenda.waiting, ...agenda.decided].map((task) => ({
    ...task,
    href: here(task.href),
    precedes: task.precedes && here(task.precedes),
  }));
  return { tasks, isPartial: agenda.failures.length > 0, cards };
}
