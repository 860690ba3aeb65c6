/** The institution, the main menu and the account menu. */

import { useEffect, useRef } from "preact/hooks";
import { leave } from "../entry/leave";
import { href } from "../shell/address";
import { Brand } from "../shell/institution";
import { ScrollingNav } from "../shell/layout";
import { useLoad } from "../shell/load";
import { Name, partyName } from "../shell/names";
import { site } from "../shell/site";
import type { Service } from "../shell/task";
import type { Visit } from "../shell/visit";
import { type Language, language, languageNames, t } from "../shell/words";
import { type Menu, servicesAt } from "./areas";
import { SearchBox } from "./search-box";

export function Links({ services, place }: { services: Service[]; place?: string }) {
  // A person's page belongs to the menu's entry for people.
  const here = `${location.hash.replace(/\?.*/, "").replace(/^#\/person\b/, href("people"))}/`;
  const isCurrent = (address: string) =>
    address === href() ? /^#?\/*$/.test(here) : here.startsWith(`${address}/`);
  return (
    <>
      {services.map(({ href, title }) => (
        <a key={href} href={href} data-place={place} aria-current={isCurrent(href) && "page"}>
          {title()}
        </a>
      ))}
    </>
  );
}

async function findOwnName(party: string, services: Service[]): Promise<void> {
  for (const contract of new Set(services.flatMap(({ contracts = [] }) => contracts))) {
    if ((await partyName(contract, party)) !== party) return;
  }
}

function AccountMenu({ visitor, services }: { visitor: Visit; services: Service[] }) {
  const menu = useRef<HTMLDetailsElement>(null);
  const links = useLoad(() => servicesAt("account", visitor), [visitor]).value ?? [];
  useEffect(() => void (visitor.party && findOwnName(visitor.party, services)), [services]);
  const close = () => menu.current?.removeAttribute("open");
  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    const isInside = ({ target }: Event) => menu.current?.contains(target as Node);
    const isChoice = ({ target }: Event) => (target as Element).closest?.("a, button");
    addEventListener("click", (event) => (!isInside(event) || isChoice(event)) && close(), {
      signal,
    });
    addEventListener(
      "keydown",
      (event) => {
        if (event.key !== "Escape" || !isInside(event)) return;
        close();
        menu.current?.querySelector("summary")?.focus();
      },
      { signal },
    );
    return () => listening.abort();
  }, []);
  return (
    <details class="account" ref={menu}>
      <summary class="who">
        <span class="unseen">{t("shell.account")} </span>
        {visitor.party ? <Name party={visitor.party} /> : (site().staff ?? t("shell.staff"))}
      </summary>
      <nav aria-label={t("shell.account")}>
        <Links services={links} />
        <button type="button" data-action="sign-out" onClick={leave}>
          {t("shell.sign_out")}
        </button>
      </nav>
    </details>
  );
}

export function Header(props: {
  visitor: Visit | undefined;
  menu: Menu;
  onLanguage(tag: Language): void;
}) {
  const { visitor, menu } = props;
  const { isOffice, records, services, tools } = menu;
  const home = visitor?.signer ? [{ href: href(), title: () => t("home.title") }] : [];
  return (
    <header class={isOffice ? "office" : undefined}>
      <div class="bar">
        <button type="button" class="skip" onClick={() => document.querySelector("h1")?.focus()}>
          {t("shell.skip")}
        </button>
        <Brand />
        {records.some((one) => one.href === href("people")) && <SearchBox />}
        <select
          aria-label={t("shell.language")}
          value={language()}
          onChange={({ currentTarget }) => props.onLanguage(currentTarget.value as Language)}
        >
          {languageNames().map(([tag, name]) => (
            <option key={tag} value={tag} lang={tag}>
              {name}
            </option>
          ))}
        </select>
        {visitor && <AccountMenu key={visitor} visitor={visitor} services={services} />}
      </div>
      {(isOffice || services.length > 0) && (
        <ScrollingNav class="menu" label={t("shell.menu")}>
          <Links services={[...home, ...records]} place="records" />
          <Links services={services} place="services" />
          <Links services={tools} place="tools" />
        </ScrollingNav>
      )}
    </header>
  );
}
