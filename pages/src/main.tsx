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
import { outlast } from "./shell/outage";
import { survivePageTranslation } from "./shell/translated";
import { language, loadFirstWords } from "./shell/words";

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
