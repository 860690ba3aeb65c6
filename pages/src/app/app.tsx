/** What stands around every screen, and which screen an address leads to. */
import { useEffect, useErrorBoundary, useRef, useState } from "preact/hooks";
import { AccountAlert } from "../accounts/alert";
import { Entry, Join } from "../entry";
import { SessionWarning } from "../entry/guard";
import { PasskeyRequired } from "../entry/required";
import { ChangedNotice } from "../outbox/changed";
import { Outbox } from "../outbox/outbox";
import { currentPath } from "../shell/address";
import { purgeDrafts } from "../shell/drafts";
import { EncodingNotice } from "../shell/encoding";
import { applyColor, Contact, LegalLinks } from "../shell/institution";
import { hostName, INSTITUTION_NAMES } from "../shell/institution-names";
import { Nowhere } from "../shell/layout";
import { type Load, Loaded, useLoad, useUpdates } from "../shell/load";
import { outlast } from "../shell/outage";
import { loadFirstPresentations, PHRASES } from "../shell/presentation";
import { Problem } from "../shell/problem";
import { loadSite, site } from "../shell/site";
import type { Menu } from "../shell/task";
import { currentVisit, lacksPasskey, resume } from "../shell/visit";
import { joinWholeSite, wholeSite } from "../shell/whole-site";
import { chooseLanguage, type Language, language, t, UserError } from "../shell/words";
import { AREAS, type Area, admits, menuOf, NO_MENU, servicesAt } from "./areas";
import { Header, Links } from "./header";
import { Home } from "./home";
import { loadScreens, loadTexts, prefetchScreens } from "./later";
import { OutageNotice } from "./outage-notice";
import { PausedServices } from "./paused";

/** It begins while the words are still loading. */
export async function start(words: Promise<void>): Promise<void> {
  if (!isSecureContext) throw await words.then(() => new UserError(t("shell.insecure")));
  await Promise.all([outlast(loadSite), outlast(() => loadFirstPresentations(language())), words]);
  applyColor();
  prefetchScreens();
  if (site().root) await outlast(joinWholeSite);
  await resume();
  purgeDrafts();
  for (const event of ["visit", "storage", "pageshow"]) addEventListener(event, purgeDrafts);
}

/** The browser would open it, and what was entered might be gone. */
function refuseStrayFile(event: DragEvent): void {
  const { dataTransfer, target } = event;
  const wanted = target instanceof HTMLInputElement && target.type === "file";
  if (wanted || !dataTransfer?.types.includes("Files")) return;
  event.preventDefault();
  dataTransfer.dropEffect = "none";
}

function AreaScreen({ name, path }: { name: Area["name"]; path: string[] }) {
  const load = useLoad(loadScreens, []);
  if (load.value === undefined) {
    // Outages pass by themselves. Otherwise the gateway may serve a new release by now.
    return <Loaded load={{ ...load, again: () => location.reload() }}>{() => null}</Loaded>;
  }
  const View = load.value.SCREENS[name];
  return <View path={path} />;
}

function Screen({ menu }: { menu: Load<Menu> }) {
  const [failure, reset] = useErrorBoundary();
  const visitor = currentVisit();
  const [first = "", ...path] = currentPath();
  useEffect(reset, [location.hash]);
  if (failure) return <Problem error={failure} />;
  if (first === "join") return <Join path={path} />;
  const isStart = ["", "staff"].includes(first) || (first === "cases" && path.length === 0);
  const area = AREAS.find(({ name }) => name === (isStart && !visitor?.signer ? "council" : first));
  const isOpen =
    area?.for === "anybody" || (first === "keys" && ["leave", "paper"].includes(`${path}`));
  if (lacksPasskey(visitor) && !isOpen) return <PasskeyRequired />;
  const Start = wholeSite()?.Home ?? Home;
  if (isStart && visitor?.signer) return <Start menu={menu} />;
  if (area && admits(area, visitor)) return <AreaScreen name={area.name} path={path} />;
  if (visitor) return <Nowhere />;
  const isForStaff = first === "staff" || (!isStart && area?.for === "both");
  return <Entry key={isForStaff} forStaff={isForStaff} />;
}

function Footer() {
  const links = useLoad(() => servicesAt("footer", undefined), []).value ?? [];
  const [isOpen, setOpen] = useState(false);
  const whole = wholeSite();
  return (
    <footer>
      <p class="links">
        <Links services={links} />
        <LegalLinks />
      </p>
      <Contact />
      <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>{t("shell.about")}</summary>
        <p>{t("shell.served", { institution: hostName() })}</p>
        {isOpen && whole && <whole.Hosts />}
      </details>
    </footer>
  );
}

export function App({ started }: { started: Promise<void> }) {
  const [, render] = useState({});
  useEffect(() => {
    for (const event of ["hashchange", "visit"]) addEventListener(event, () => render({}));
    for (const event of ["dragover", "drop"] as const) addEventListener(event, refuseStrayFile);
  }, []);
  useUpdates(INSTITUTION_NAMES);
  useUpdates(PHRASES);
  const start = useLoad(() => started, []);
  const visitor = currentVisit();
  const isAdmitted = !!visitor && !lacksPasskey(visitor);
  const menu = useLoad(async () => (isAdmitted ? menuOf(visitor) : NO_MENU), [visitor]);
  // A first bill or mandate may have come since.
  useEffect(() => {
    if (menu.value && currentPath().length === 0) menu.again();
  }, [currentPath().length === 0]);
  const wanted = useRef(language());
  const [failure, setFailure] = useState<unknown>();
  async function translate(tag: Language): Promise<void> {
    setFailure(undefined);
    wanted.current = tag;
    const load = () => loadTexts(tag);
    await outlast(load).then(() => wanted.current === tag && chooseLanguage(tag), setFailure);
    render({});
  }
  document.documentElement.lang = language();
  return (
    <>
      <Header visitor={visitor} menu={menu.value ?? NO_MENU} onLanguage={translate} />
      <main key={visitor}>
        <OutageNotice />
        {failure !== undefined && <Problem error={failure} />}
        <Loaded load={{ ...start, again: () => location.reload() }}>
          {() => (
            <>
              {visitor && <SessionWarning />}
              {visitor && <Outbox />}
              {visitor && <ChangedNotice />}
              {visitor && <EncodingNotice />}
              {visitor?.signer && isAdmitted && <AccountAlert />}
              {isAdmitted && <PausedServices menu={menu.value ?? NO_MENU} />}
              <Screen menu={menu} />
            </>
          )}
        </Loaded>
      </main>
      {start.state === "ready" && <Footer />}
    </>
  );
}
