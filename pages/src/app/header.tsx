/** The institution, the main menu and the account menu. */

import { useEffect, useRef, useState } from "preact/hooks";
import { leave } from "../entry/leave";
import { href } from "../shell/address";
import { useDismissal } from "../shell/dismissal";
import { Icon } from "../shell/icon";
import { Brand } from "../shell/institution";
import { useLoad } from "../shell/load";
import { Name, partyName } from "../shell/names";
import { site } from "../shell/site";
import type { Menu, Service } from "../shell/task";
import type { Visit } from "../shell/visit";
import { wholeSite } from "../shell/whole-site";
import { type Language, language, languageNames, t } from "../shell/words";
import { NO_MENU, servicesAt } from "./areas";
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

type OnLanguage = { onLanguage(tag: Language): void };

function Languages({ onLanguage }: OnLanguage) {
  return (
    <select
      aria-label={t("shell.language")}
      value={language()}
      onChange={({ currentTarget }) => onLanguage(currentTarget.value as Language)}
    >
      {languageNames().map(([tag, name]) => (
        <option key={tag} value={tag} lang={tag}>
          {name}
        </option>
      ))}
    </select>
  );
}

function AccountMenu(props: { visitor: Visit; services: Service[] } & OnLanguage) {
  const { visitor, services } = props;
  const [isOpen, setOpen] = useState(false);
  const [opener, panel] = [useRef<HTMLElement>(null), useRef<HTMLDivElement>(null)];
  useDismissal(isOpen, () => setOpen(false), [opener, panel]);
  const links = useLoad(() => servicesAt("account", visitor), [visitor]).value ?? [];
  useEffect(() => void (visitor.party && findOwnName(visitor.party, services)), [services]);
  const name = () =>
    visitor.party ? <Name party={visitor.party} /> : (site().staff ?? t("shell.staff"));
  function toggle(event: Event): void {
    event.preventDefault();
    setOpen(!isOpen);
  }
  return (
    <details class="account" open={isOpen}>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: a summary is a button. */}
      <summary class="who" ref={opener} onClick={toggle}>
        <Icon name="person" />
        <span class="caption">{t("shell.account")} </span>
        <span class="name">{name()}</span>
      </summary>
      <div ref={panel}>
        {isOpen && <p class="name">{name()}</p>}
        <nav aria-label={t("shell.account")}>
          <Links services={links} />
        </nav>
        <p class="language">
          <span aria-hidden="true">{t("shell.language")}</span>
          <Languages onLanguage={props.onLanguage} />
        </p>
        <button type="button" data-action="sign-out" onClick={leave}>
          {t("shell.sign_out")}
        </button>
      </div>
    </details>
  );
}

export function Header(props: { visitor: Visit | undefined; menu: Menu } & OnLanguage) {
  const { visitor, menu, onLanguage } = props;
  const { isOffice, records, tools } = menu;
  const further = async () => (menu === NO_MENU ? [] : wholeSite()?.otherServices());
  const services = [...menu.services, ...(useLoad(further, [menu, language()]).value ?? [])];
  const home = visitor?.signer ? [{ href: href(), title: () => t("home.title") }] : [];
  const hasMenu = isOffice || services.length > 0;
  // Only a narrow window folds the main menu away.
  const [isOpen, setOpen] = useState(false);
  const [opener, nav] = [useRef<HTMLButtonElement>(null), useRef<HTMLElement>(null)];
  useDismissal(isOpen && hasMenu, () => setOpen(false), [opener, nav]);
  return (
    <header class={isOffice ? "office" : undefined}>
      <div class="bar">
        <button type="button" class="skip" onClick={() => document.querySelector("h1")?.focus()}>
          {t("shell.skip")}
        </button>
        <Brand />
        {records.some((one) => one.href === href("people")) && <SearchBox />}
        {visitor ? (
          <AccountMenu key={visitor} services={menu.services} {...{ visitor, onLanguage }} />
        ) : (
          <Languages onLanguage={onLanguage} />
        )}
        {hasMenu && (
          <button
            type="button"
            class="opener"
            ref={opener}
            aria-expanded={isOpen}
            aria-controls="menu"
            onClick={() => setOpen(!isOpen)}
          >
            <Icon name={isOpen ? "close" : "menu"} />
            <span class="caption">{t("home.menu")}</span>
          </button>
        )}
      </div>
      {hasMenu && (
        <nav id="menu" ref={nav} class={isOpen ? "menu open" : "menu"} aria-label={t("shell.menu")}>
          <Links services={[...home, ...records]} place="records" />
          <Links services={services} place="services" />
          <Links services={tools} place="tools" />
        </nav>
      )}
    </header>
  );
}
