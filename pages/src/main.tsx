/** The pages: which areas there are, in the order of the menu. */
import "./style.css";
import { render } from "preact";
import { accounts } from "./accounts";
import { AccountAlert } from "./accounts/Alert";
import { ballot } from "./ballot";
import { card } from "./card";
import { identify } from "./card/identify";
import { care } from "./care";
import { cases } from "./cases";
import { check } from "./check";
import { community } from "./community";
import { cosign } from "./cosign";
import { council } from "./council";
import { circulation, till } from "./currency";
import { directory } from "./directory";
import { documents } from "./documents";
import { Entry, join } from "./entry";
import { guardVisits, SessionWarning } from "./entry/guard";
import { keys, PasskeyRequired } from "./entry/keys";
import { leave } from "./entry/leave";
import { forms } from "./forms";
import { invitations } from "./invitations";
import { looks } from "./looks";
import { my } from "./my";
import { operator } from "./operator";
import { setup } from "./setup";
import { App } from "./shell/app";

const AREAS = [
  // one a line
  community,
  till,
  cases,
  care,
  my,
  documents,
  card,
  identify,
  circulation,
  council,
  operator,
  forms,
  looks,
  keys,
  accounts,
  directory,
  invitations,
  cosign,
  check,
  ballot,
  setup,
  join,
];

guardVisits();
render(
  <App
    areas={AREAS}
    Entry={Entry}
    PasskeyRequired={PasskeyRequired}
    Alert={AccountAlert}
    Warning={SessionWarning}
    leave={leave}
  />,
  document.body,
);
