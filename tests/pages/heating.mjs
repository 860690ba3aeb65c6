// The end of the tutorial "Invoice and collect": a tenant finds her invoice and downloads it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { link } from "./cases_steps.mjs";
import { play } from "./stage.mjs";

const [CONTRACT, MANAGER] = ["heat.nord", "nord.manager"];

function tutorialFile(stage, name, folder = ".") {
  const text = readFileSync(join(stage.root, "docs/tutorials/invoice-and-collect.md"), "utf8");
  const block = new RegExp(`^\`\`\`\\w+ file=${name}\n(.*?)^\`\`\``, "ms").exec(text);
  return stage.scratch(join(folder, name), block[1]);
}

async function billYear(stage) {
  for (const measure of ["m2 to 0.01", "m3 to 0.001"])
    await stage.run("proposal", "new", "action", "measure_add", `--arg=line=measure ${measure}`);
  for (const party of [MANAGER, "nord.utility", "ann", "bob"]) await stage.party(party);
  await stage.run("contract", "deploy", tutorialFile(stage, "heat.rules"));
  const load = (file, ...more) =>
    stage.run("request", "import", CONTRACT, tutorialFile(stage, file), ...more);
  await load("flats.csv", "--event=move_in", `--as=${MANAGER}`, "--column=area=Fläche (m²)");
  await load("readings.csv", "--event=read", "--as=nord.utility");
  const year = ["--arg=first=2025-01-01", "--arg=total=1000 EUR"];
  await stage.run("submit", CONTRACT, "bill", `--as=${MANAGER}`, ...year);
  const people = tutorialFile(stage, "people.csv");
  await stage.run("directory", "store", CONTRACT, people, `--owner=${MANAGER}`);
}

async function test(stage) {
  await billYear(stage);
  const folder = dirname(tutorialFile(stage, "heat.ui.json", "presentations"));
  appendFileSync(stage.path("ville/gateway/gateway.yaml"), `presentations: ${folder}\n`);
  await stage.kill("ville/gateway");
  await stage.start("ville/gateway");

  const bob = await stage.signIn("bob", { at: "#/" });
  await bob.sees("Your heating invoice");
  await bob.sees("€736.61");
  await stage.audit(bob, "heating-home");
  stage.ok("the unpaid invoice is a task on the tenant's home page");
  await bob.go(`#/cases/${CONTRACT}`);
  await bob.press(link(bob, "Download"));
  await bob.press(bob.getByRole("button", { name: "Continue" }));
  const { path } = await bob.saved(bob.getByRole("button", { name: /HK-2025-2\.pdf/ }));
  const text = execFileSync("pdftotext", ["-raw", path, "-"], { encoding: "utf8" });
  assert.match(text, /Bob Lund.*Hot water.*Please transfer €736\.61/s);
  stage.ok("he downloads it, with the presentation file's labels");
}

const managers = [MANAGER, "nord.utility"].map((party) => `--manager=${party}`);
await play(test, { lab: ["--directory", ...managers] });
