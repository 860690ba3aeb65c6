/** The pages: which areas there are, in the order of the menu. */
import "./style.css";
import { render } from "preact";
import { check } from "./check";
import { Entry } from "./entry";
import { forms } from "./forms";
import { App } from "./shell/app";

const AREAS = [
  // one a line
  forms,
  check,
];

render(<App areas={AREAS} Entry={Entry} />, document.body);
