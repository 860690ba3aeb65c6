/** Release 0.4 kept "I have sent them" in the browser, as the number of a period's documents. */
import { isPeriod, monthsOfPeriod } from "../my/periods";
import { site } from "../shell/site";
import { browserStorage } from "../shell/web-storage";
import type { Office } from "../view/offices";
import { invoicesOf } from "./due";
import { listWaiting, markPosted } from "./jobs";

/** Documents that a correction has added since are the latest ones. */
async function sentIn(office: Office, period: string, count: number): Promise<string[]> {
  const all = await invoicesOf(office, [`${monthsOfPeriod(period)[0]}-01`]);
  const days = all.map(({ day }) => day).sort();
  const firstUnsent = days[count] ?? "9999";
  return all.filter(({ day }) => day < firstUnsent).map(({ name }) => name);
}

/** Moves this browser's marks to the gateway. */
export async function adoptBrowserMarks(office: Office): Promise<void> {
  const marks = browserStorage.keys().flatMap((item) => {
    const [name, contract, period = "", ledger = site().profile.ledger_id] = item.split("/");
    const isOurs = contract === office.contract && ledger === site().profile.ledger_id;
    return name === "community.sent" && isOurs && isPeriod(period) ? { item, period } : [];
  });
  if (marks.length === 0) return;
  const names = marks.map(({ item, period }) =>
    sentIn(office, period, Number(browserStorage.getItem(item)) || 0),
  );
  const sent = new Set((await Promise.all(names)).flat());
  for (let more = true; more;) {
    const waiting = await listWaiting(office.contract);
    const documents = waiting.letters
      .filter(({ kind, number }) => sent.has(`${kind}-${number}`))
      .map(({ document }) => document);
    if (documents.length > 0) await markPosted(office.contract, documents);
    more = waiting.more && documents.length > 0;
  }
  for (const { item } of marks) browserStorage.removeItem(item);
}
