/** What an office still has to write and to post. */
import { href } from "../shell/address";
import { cached, current } from "../shell/cache";
import { NotManager } from "../shell/desk";
import * as format from "../shell/format";
import { listsOf } from "../shell/names";
import type { Task } from "../shell/task";
import { t } from "../shell/words";
import type { Office } from "../view/offices";
import { adoptBrowserMarks } from "./browser-marks";
import { type Due, dueIn, groupsOf, renewalOf } from "./due";
import { type Letter, listWaiting, type Waiting } from "./jobs";
import { billsEnergy, officesWithLetters } from "./offices";

export interface Post extends Omit<Waiting, "unwritten"> {
  office: Office;
  unwritten: Due[];
}

/** The mail service takes letters off the list without a record on the ledger. */
const SHARED_MS = 500;

async function readPost(office: Office): Promise<Post | undefined> {
  const { contract } = office;
  const [{ owners, registered }, due] = await Promise.all([listsOf(contract), dueIn(office)]);
  if (registered.length > 0 && owners.length === 0) return undefined;
  await cached(["browser marks", contract], () => adoptBrowserMarks(office).then(() => true));
  const waiting = await listWaiting(
    contract,
    due.map(({ name }) => name),
  );
  const names = new Set(waiting.unwritten);
  const unwritten = due.filter(({ name, day }) => names.has(name) && day >= waiting.since);
  const renewals = waiting.to_correct.map((one) => renewalOf(one.write, one.case));
  const isRenewed = ({ kind, of }: Due) =>
    renewals.some((one) => one.kind === kind && one.of === of);
  return {
    ...waiting,
    office,
    unwritten: [...unwritten.filter((one) => !isRenewed(one)), ...renewals],
  };
}

/** Undefined if she issues nothing under the contract, or if its archive is at another gateway. */
export function postOf(contract: string): Promise<Post | undefined> {
  const read = async () => {
    const office = (await officesWithLetters()).find((one) => one.contract === contract);
    try {
      return { post: office && (await readPost(office)) };
    } catch (error) {
      if (error instanceof NotManager) return {};
      throw error;
    }
  };
  return current(["post", contract], read, SHARED_MS).then(({ post }) => post);
}

/** Without those that the mail service will send, unless it is stuck. */
export function byPost({ letters, mail }: Post): Letter[] {
  return letters.filter((letter) => letter.mail !== "queued" || mail.stuck);
}

export function countText(post: Post): string {
  const [letters, { more }] = [byPost(post), post];
  return t(more ? "letters.count.more" : "letters.count", { count: format.number(letters.length) });
}

async function tasksIn(office: Office): Promise<Task[]> {
  const post = await postOf(office.contract);
  if (post === undefined) return [];
  const task = (title: string, count: string) => ({
    href: href("letters", office.contract),
    title,
    subject: `${count} · ${office.title()}`,
  });
  // An energy community has its other letters among the steps of its month.
  const isEnergy = billsEnergy(office);
  const due = post.unwritten.filter(({ kind }) => !isEnergy || kind === "statement");
  const toWrite = groupsOf(due, "kind").map(([kind, some]) =>
    task(t(`letters.write.${kind}`), t("letters.count", { count: format.number(some.length) })),
  );
  return !isEnergy && byPost(post).length > 0
    ? [...toWrite, task(t("letters.post"), countText(post))]
    : toWrite;
}

export async function letterTasks(): Promise<Promise<Task[]>[]> {
  return (await officesWithLetters()).map(tasksIn);
}
