/** What stands around every screen, and which screen an address leads to. */
import type { ComponentType } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { Outbox } from "../outbox/Outbox";
import { type Area, admits, currentPath, href } from "./area";
import { purgeDrafts } from "./drafts";
import { Brand, Contact, LegalLinks } from "./institution";
import { Page } from "./layout";
import { Loaded, useLoad, Waiting } from "./load";
import { Name } from "./names";
import { loadPresentations } from "./presentation";
import { Problem } from "./problem";
import { institution, loadSite, type Site, site } from "./site";
import { currentVisit, resume, type Visit } from "./visit";
import { chooseLanguage, language, languageNames, t, UserError } from "./words";

interface Parts {
  areas: Area[];
  /** For who is not signed in. */
  Entry: ComponentType<{ path: string[] }>;
  /** For who is signed in, but must create a passkey first. */
  PasskeyRequired: ComponentType;
}

async function start(): Promise<Site> {
  if (!isSecureContext) throw new UserError(t("shell.insecure"));
  const [loaded] = await Promise.all([loadSite(), loadPresentations()]);
  await resume();
  const purgeOthers = () => currentVisit() && purgeDrafts();
  purgeOthers();
  addEventListener("visit", purgeOthers);
  return loaded;
}

/** An area that cannot tell is offered: its own screen then says what is the matter. */
async function offeredTo(visit: Visit | undefined, areas: Area[]): Promise<Area[]> {
  const admitted = areas.filter((area) => admits(area, visit));
  const asked = admitted.map((area) => visit && area.concerns?.(visit).catch(() => true));
  const concerned = await Promise.all(asked);
  return admitted.filter((_, index) => concerned[index] !== false);
}

function lacksPasskey(visit: Visit | undefined): boolean {
  const identity = visit?.identity;
  return !!identity && "signer" in identity && !identity.passkey && site().signIn.require_passkey;
}

/** The browser would open it, and what was entered might be gone. */
function refuseStrayFile(event: DragEvent): void {
  const { dataTransfer, target } = event;
  const wanted = target instanceof HTMLInputElement && target.type === "file";
  if (wanted || !dataTransfer?.types.includes("Files")) return;
  event.preventDefault();
  dataTransfer.dropEffect = "none";
}

export function Nowhere() {
  return (
    <Page title={t("shell.nowhere")} lead={t("shell.nowhere.help")}>
      <a href={href()}>{t("shell.home")}</a>
    </Page>
  );
}

function Screen({ areas, Entry, PasskeyRequired, area }: Parts & { area: Area | undefined }) {
  const [failure, reset] = useErrorBoundary();
  const path = currentPath();
  useEffect(reset, [location.hash]);
  if (failure) return <Problem error={failure} />;
  const isOpen = area?.for === "anybody" || path.join("/") === "keys/leave";
  if (lacksPasskey(currentVisit()) && !isOpen) return <PasskeyRequired />;
  if (area && admits(area, currentVisit())) return <area.View path={path.slice(1)} />;
  if (currentVisit() === undefined) return <Entry path={path} />;
  return path.length === 0 && areas.length === 0 ? <Waiting /> : <Nowhere />;
}

function Links({ areas, current }: { areas: Area[]; current: Area | undefined }) {
  return (
    <>
      {areas.map((area) => (
        <a key={area.name} href={href(area.name)} aria-current={area === current && "page"}>
          {t(area.title)}
        </a>
      ))}
    </>
  );
}

function Header({ onLanguage, leave }: { onLanguage(): void; leave(): void }) {
  const visit = currentVisit();
  function choose(event: { currentTarget: HTMLSelectElement }): void {
    chooseLanguage(event.currentTarget.value);
    onLanguage();
  }
  return (
    <div class="bar">
      <button type="button" class="skip" onClick={() => document.querySelector("h1")?.focus()}>
        {t("shell.skip")}
      </button>
      <Brand />
      <select aria-label={t("shell.language")} value={language()} onChange={choose}>
        {languageNames().map(([tag, name]) => (
          <option key={tag} value={tag} lang={tag}>
            {name}
          </option>
        ))}
      </select>
      {visit && (
        <p class="who">
          <span>
            {visit.party ? <Name party={visit.party} /> : (site().staff ?? t("shell.staff"))}
          </span>
          <button type="button" data-action="sign-out" onClick={leave}>
            {t("shell.sign_out")}
          </button>
        </p>
      )}
    </div>
  );
}

export function App(
  props: Parts & { Alert: ComponentType; Warning: ComponentType; leave(): void },
) {
  const { areas, Alert, Warning } = props;
  const [, setChanges] = useState(0);
  const changed = () => setChanges((before) => before + 1);
  useEffect(() => {
    for (const event of ["hashchange", "visit"]) addEventListener(event, changed);
    for (const event of ["dragover", "drop"] as const) addEventListener(event, refuseStrayFile);
  }, []);
  const started = useLoad(start, []);
  const visit = currentVisit();
  const offered = useLoad(() => offeredTo(visit, areas), [visit]).value ?? [];
  const menu = offered.filter((area) => !area.aside);
  const asides = offered.filter(
    ({ aside, job }) => aside && (!job || started.value?.desk.includes(job)),
  );
  const [name] = currentPath();
  const first = visit && (menu[0] ?? offered[0]);
  const area = name === undefined ? first : areas.find((one) => one.name === name);
  const { nodes = [], origin = "" } = started.value?.profile ?? {};
  const host = institution().name ?? nodes[0]?.institution ?? "";
  document.documentElement.lang = language();
  return (
    <>
      <header>
        <Header onLanguage={changed} leave={props.leave} />
        {menu.length > 1 && (
          <nav class="menu" aria-label={t("shell.menu")}>
            <Links areas={menu} current={area} />
          </nav>
        )}
      </header>
      <main key={visit}>
        <Loaded load={started}>
          {() => (
            <>
              {visit && <Warning />}
              {visit && <Outbox />}
              {visit?.signer && !lacksPasskey(visit) && <Alert />}
              <Screen {...props} areas={offered} area={area} />
            </>
          )}
        </Loaded>
      </main>
      <footer>
        <p class="links">
          <Links areas={asides} current={area} />
          <LegalLinks />
        </p>
        <Contact />
        {origin && <p>{t("shell.served", { institution: host, origin })}</p>}
      </footer>
    </>
  );
}
