import { currentPath, href } from "../shell/address";
import { Notice } from "../shell/layout";
import { useLive } from "../shell/load";
import { visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import { listsInForce, ownEntries, pendingIn } from "./accounts";

export async function loadAlerts(): Promise<{ word: Word; service: string }[]> {
  const lists = await listsInForce();
  const alerts: { word: Word; service: string }[] = [];
  for (const { list, entry } of await ownEntries(lists)) {
    const word = entry.disputed ? "accounts.alert.disputed" : "accounts.alert.changed";
    if (entry.disputed || entry.payable) alerts.push({ word, service: list.title() });
  }
  for (const list of lists.filter(({ checker }) => checker === visit().party)) {
    const pending = await pendingIn(list).catch(() => []);
    if (pending.length > 0) alerts.push({ word: "accounts.alert.checker", service: list.title() });
  }
  return alerts;
}

export function AccountAlert() {
  const { value: alerts = [] } = useLive(loadAlerts, []);
  if (alerts.length === 0 || currentPath()[0] === "accounts") return null;
  return (
    <div class="on-screen">
      <Notice tone="warn" live="alert">
        {alerts.map(({ word, service }, index) => (
          <p key={index}>{t(word, { service })}</p>
        ))}
        <a class="button" href={href("accounts")}>
          {t("accounts.review")}
        </a>
      </Notice>
    </div>
  );
}
