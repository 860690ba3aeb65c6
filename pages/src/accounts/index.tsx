/** #/accounts: the visitor's and her wards' bank accounts, and the pending ones of lists that she checks or owns. */
import { useState } from "preact/hooks";
import { REGISTRY } from "../directory/registry";
import { href } from "../shell/address";
import { Page } from "../shell/layout";
import { Loaded, useLoad, useRecovery } from "../shell/load";
import { visit } from "../shell/visit";
import { wholeSite } from "../shell/whole-site";
import { t } from "../shell/words";
import { AccountCard } from "./account-card";
import { listsInForce, ownDetails, ownEntries, pendingIn } from "./accounts";

const PAGE_SIZE = 20;

/** Jobs run one after the other, because a party may run only three at once. */
async function loadCards() {
  const { party } = visit();
  const lists = await listsInForce();
  const cards = [];
  const entries = await ownEntries(lists);
  // Each card takes a job, so a guardian of many people gets only those that need an answer.
  const hasMany = entries.length > PAGE_SIZE;
  for (const { list, entry } of entries) {
    const { who } = entry;
    if (hasMany && who !== party && !entry.disputed && !entry.payable) continue;
    cards.push({ list, who, details: await ownDetails(list, who) });
  }
  const managed = lists.filter(({ owner, checker }) => [owner, checker].includes(party));
  for (const list of managed) {
    for (const details of await pendingIn(list)) {
      const isShown = entries.some((one) => one.list === list && one.entry.who === details.party);
      if (!isShown) cards.push({ list, who: details.party, details });
    }
  }
  const hasOthers = hasMany || lists.some(({ checker }) => checker === party);
  return { cards, hasOthers, isStaff: managed.length > 0 };
}

export function Accounts() {
  const load = useLoad(loadCards, []);
  useRecovery(load.again);
  const [shown, setShown] = useState(PAGE_SIZE);
  const whole = wholeSite();
  const lead = load.value && t(load.value.isStaff ? "accounts.lead.staff" : "accounts.lead");
  return (
    <Page title={t("accounts.title")} lead={lead}>
      {whole && <whole.OnlyHere address={href("accounts")} />}
      <Loaded load={load}>
        {({ cards, hasOthers }) => (
          <>
            {cards.length === 0 && <p>{t("accounts.none")}</p>}
            {cards.slice(0, shown).map((card) => (
              <AccountCard key={card} {...card} />
            ))}
            <div class="buttons">
              {cards.length > shown && (
                <button type="button" onClick={() => setShown(shown + PAGE_SIZE)}>
                  {t("accounts.more")}
                </button>
              )}
              {hasOthers && (
                <a class="button" href={href("forms", REGISTRY, "dispute")}>
                  {t("accounts.other")}
                </a>
              )}
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}
