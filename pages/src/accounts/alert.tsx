import { type Registration, registryRows } from "../directory/registry";
import { currentPath, href } from "../shell/address";
import { Notice } from "../shell/layout";
import { Incomplete, type Load, useLive } from "../shell/load";
import { isOutage } from "../shell/outage";
import { visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import { type List, ownEntries, pendingIn, trusted } from "./accounts";

interface Alert {
  word: Word;
  service: string;
}

async function asPayee(list: List): Promise<Alert[]> {
  const words = (await ownEntries([list]))
    .filter(({ entry }) => entry.disputed || entry.payable)
    .map(({ entry }): Word => {
      if (entry.who !== visit().party) return "accounts.alert.ward";
      return entry.disputed ? "accounts.alert.disputed" : "accounts.alert.changed";
    });
  return [...new Set(words)].map((word) => ({ word, service: list.title() }));
}

async function asChecker(list: List): Promise<Alert[]> {
  const isPending = list.checker === visit().party && (await pendingIn(list)).length > 0;
  return isPending ? [{ word: "accounts.alert.checker", service: list.title() }] : [];
}

/** A list that cannot be checked is among the `failures`, and hides no alert of another. */
export async function loadAlerts(): Promise<{ alerts: Alert[]; failures: unknown[] }> {
  const failures: unknown[] = [];
  function note(error: unknown): [] {
    failures.push(error);
    return [];
  }
  const rows = await registryRows<Registration>("register").catch(note);
  const lists = (await Promise.all(rows.map((row) => trusted(row).catch(note)))).flat();
  const alerts = (await Promise.all(lists.map((list) => asPayee(list).catch(note)))).flat();
  // One job at a time, since a party may run only three.
  for (const list of lists) alerts.push(...(await asChecker(list).catch(note)));
  return { alerts, failures };
}

export function AccountAlert() {
  const load = useLive(async () => {
    const found = await loadAlerts();
    // The last answer then stays, and this asks again.
    const outage = found.alerts.length === 0 && found.failures.find(isOutage);
    if (outage) throw outage;
    return found;
  }, []);
  const { alerts = [], failures = [] } = load.value ?? {};
  const checked: Load<unknown> =
    failures.length > 0 ? { ...load, state: "failed", error: failures[0] } : load;
  const isQuiet = alerts.length === 0 && checked.state !== "failed";
  if (isQuiet || currentPath()[0] === "accounts") return null;
  return (
    <div class="on-screen">
      {alerts.length > 0 && (
        <Notice tone="warn" live="alert">
          {alerts.map(({ word, service }, index) => (
            <p key={index}>{t(word, { service })}</p>
          ))}
          <a class="button" href={href("accounts")}>
            {t("accounts.review")}
          </a>
        </Notice>
      )}
      <Incomplete load={checked} text={t("accounts.alert.unchecked")} />
    </div>
  );
}
