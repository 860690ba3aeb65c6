/** Starts the pages. app/areas.ts lists what they offer. */
import "./style.css";
import "./app/header.css";
import "./app/home.css";
import "./app/office.css";
import "./large-text.css";
import "./forced-colors.css";
import { render } from "preact";
import { App, start } from "./app/app";
import { guardVisits } from "./entry/guard";
import { followVisits } from "./shell/live";
import { loadModule } from "./shell/modules";
import { outlast } from "./shell/outage";
import { survivePageTranslation } from "./shell/translated";
import { FRAME_ADDRESS, loadWholeSite, offerWholeSite } from "./shell/whole-site";
import { language, loadFirstWords, loadSiteWords } from "./shell/words";

function show(): void {
  guardVisits();
  followVisits();
  survivePageTranslation();
  // There are no texts yet to say it with.
  const unavailable = new Text("Unavailable · indisponible · niet beschikbaar · nicht verfügbar …");
  const tell = () => document.body.append(unavailable);
  addEventListener("outage", tell);
  const words = outlast(() => loadFirstWords(language())).finally(() => {
    removeEventListener("outage", tell);
    unavailable.remove();
  });
  const started = start(words);
  started.catch(() => undefined); // the page shows why
  words.then(
    () => render(<App started={started} />, document.body),
    (error) => document.body.append(`${error}`),
  );
}

offerWholeSite(async () => {
  const code = loadModule("whole-site.js", () => import("./ledgers/whole-site"));
  return (await Promise.all([code, loadSiteWords(language())]))[0].WHOLE_SITE;
});
if (parent === window || location.hash !== FRAME_ADDRESS) show();
// The page that has this frame names a ledger that stays silent.
else
  loadWholeSite()
    .then((whole) => whole.answerParent())
    .catch(() => undefined);
