/** The manager's next step, and where the period stands. */
import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";
import { hasStoredList } from "../directory/list";
import { postOf } from "../letters/tasks";
import { href } from "../shell/address";
import { Badge, Card } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { orElse } from "../shell/outage";
import { Problem } from "../shell/problem";
import type { Task } from "../shell/task";
import { language, t, type Word } from "../shell/words";
import type { Community } from "./contract";
import { openSteps, type Step, taskOf } from "./tasks";

type Tasks = () => Promise<Promise<Task[]>[]>;

/** The bank's screens use this folder, so the frame hands their tasks in. */
export const BankTasks = createContext<Tasks>(() => Promise.reject(new Error("no BankTasks")));

const TONES = { done: "good", open: "warn", later: "info" } as const;

interface Item extends Partial<Task> {
  title: string;
  status: keyof typeof TONES;
  /** The heading of the card on this page in which it is done. */
  card?: string;
}

/** The cards of the tab Month. */
const CARDS: Partial<Record<Step["name"], Word>> = {
  settle: "community.unsettled",
  coefficients: "community.coefficients",
  close: "community.closing",
  again: "community.closing",
  write: "community.bills",
  post: "letters.title",
  remind: "community.afterwards",
};

interface Props {
  of: Community;
  month: string;
  period: string;
  isClosed: boolean;
  /** The month is over, and no reading is missing. */
  isComplete: boolean;
}

async function readSteps({ of, period }: Props, bankTasks: Tasks) {
  const page = href("bank", of.name);
  const isOurs = ({ href }: Task) =>
    href.startsWith(page) && !/^[\w.-]/.test(href.slice(page.length));
  const [own, bank, post, hasList] = await Promise.all([
    Promise.allSettled(openSteps(of, period)),
    bankTasks().then((parts) => Promise.allSettled(parts)),
    postOf(of.name).catch(() => undefined), // it has failed among the steps too
    hasStoredList(of.name).catch(orElse(false)),
  ]);
  const valuesOf = <T,>(parts: PromiseSettledResult<T[]>[]) =>
    parts.flatMap((part) => (part.status === "fulfilled" ? part.value : []));
  return {
    steps: valuesOf(own),
    bank: valuesOf(bank).filter(isOurs),
    hasArchive: post !== undefined,
    hasList, // without it, nobody knows what is left to order
    failures: [...own, ...bank].flatMap((part) =>
      part.status === "rejected" ? [part.reason] : [],
    ),
  };
}

/** An amount is what the members' accounts hold, whichever month it was billed for. */
function withScope({ amount }: Task, detail?: string): string {
  return [amount && t("community.step.all_months"), detail].filter(Boolean).join(" · ");
}

/** The period's steps in their order, whether open or not, and then the open ones of others. */
function itemsOf(props: Props, found: Awaited<ReturnType<typeof readSteps>>): Item[] {
  const { of, month, period, isClosed, isComplete } = props;
  const isHere = (step: Step) =>
    step.period === undefined || (step.period === period && (step.month ?? month) === month);
  const here = found.steps.filter(isHere);
  const importing = href("community", of.name, "import");
  function openItem(step: Step): Item {
    const [task, card] = [taskOf(of, step), CARDS[step.name]];
    const address = step.name === "readings" ? importing : task.href;
    const subject = withScope(task, step.detail);
    return { ...task, href: address, subject, card: card && t(card), status: "open" };
  }
  const open = (...names: Step["name"][]) =>
    here.filter(({ name }) => names.includes(name)).map(openItem);
  // Nothing is called done while a part of the steps is unknown.
  const rest = (title: Word, isDone: boolean, address?: string): Item[] => [
    { title: t(title), href: address, status: isDone && !found.failures.length ? "done" : "later" },
  ];
  const orElse = (items: Item[], other: Item[]) => (items.length > 0 ? items : other);
  const bank = found.bank.map(
    (task): Item => ({ ...task, subject: withScope(task), status: "open" }),
  );
  const isBilled = isClosed && open("settle", "again").length === 0;
  const letters = [
    ...orElse(open("write"), rest("community.step.write", isClosed)),
    ...orElse(open("post"), rest("community.step.post", isClosed && open("write").length === 0)),
  ];
  return [
    ...open("members"),
    ...orElse(open("readings"), rest("community.step.readings", isComplete, importing)),
    ...open("settle", "coefficients"),
    ...orElse(open("close", "again"), rest("community.step.close", isBilled)),
    ...(found.hasArchive ? letters : []),
    ...orElse(bank, rest("community.step.bank", isClosed && found.hasList, href("bank", of.name))),
    ...open("remind"),
    ...found.steps
      .filter((step) => !isHere(step))
      .map((step): Item => ({ ...taskOf(of, step), status: "open" })),
  ];
}

function Link({ item, kind }: { item: Item; kind?: string }) {
  function reveal(event: Event): void {
    const heading = [...document.querySelectorAll("h2")].find((h) => h.textContent === item.card);
    if (heading === undefined) return;
    event.preventDefault();
    heading.setAttribute("tabindex", "-1");
    heading.focus({ preventScroll: true });
    heading.scrollIntoView();
  }
  if (item.href === undefined) return <span>{item.title}</span>;
  return (
    <a class={kind} href={item.href} onClick={reveal}>
      {item.title}
    </a>
  );
}

const detailOf = ({ subject, amount }: Item) => [amount, subject].filter(Boolean).join(" · ");

function Next({ item, isSure }: { item: Item | undefined; isSure: boolean }) {
  return (
    <div class="community-next">
      <h2>{t("community.next")}</h2>
      {item ? (
        <Link item={item} kind="button primary" />
      ) : (
        isSure && <p>{t("community.next.none")}</p>
      )}
    </div>
  );
}

export function Checklist({ children, ...props }: Props & { children?: ComponentChildren }) {
  const bankTasks = useContext(BankTasks);
  const load = useLive(
    () => readSteps(props, bankTasks),
    [props.of.name, props.period, language()],
  );
  function show(found: Awaited<ReturnType<typeof readSteps>>) {
    const items = itemsOf(props, found);
    return (
      <>
        <Next
          item={items.find(({ status }) => status === "open")}
          isSure={!found.failures.length}
        />
        {found.failures.length > 0 && <Problem error={found.failures[0]} />}
        <ol class="community-steps" aria-label={t("community.steps")}>
          {items.map((item) => (
            <li key={`${item.title} ${item.href}`} class={TONES[item.status]}>
              <Link item={item} />
              <Badge tone={TONES[item.status]}>{t(`community.step.${item.status}`)}</Badge>
              <small>{detailOf(item)}</small>
            </li>
          ))}
        </ol>
      </>
    );
  }
  return (
    <Card>
      <Loaded load={load}>{show}</Loaded>
      {children}
    </Card>
  );
}
