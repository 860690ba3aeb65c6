/** #/accounts: the visitor's own bank accounts, and the pending ones of lists that she checks or owns. */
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
  for (const { list } of await ownEntries(lists)) {
    cards.push({ list, who: party, details: await ownDetails(list) });
  }
  for (const list of lists.filter(({ owner, checker }) => [owner, checker].includes(party))) {
    for (const details of await pendingIn(list)) {
      const isShown = details.party === party && list.owner !== party;
      if (!isShown) cards.push({ list, who: details.party, details });
    }
  }
  return { cards, isChecker: lists.some(({ checker }) => checker === party) };
}

export function Accounts() {
  const load = useLoad(loadCards, []);
  useRecovery(load.again);
  const [shown, setShown] = useState(PAGE_SIZE);
  const whole = wholeSite();
  return (
    <Page title={t("accounts.title")} lead={t("accounts.lead")}>
      {whole && <whole.OnlyHere address={href("accounts")} />}
      <Loaded load={load}>
        {({ cards, isChecker }) => (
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
              {isChecker && (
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
