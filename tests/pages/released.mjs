// A lab that an earlier release has made, and the change to today's programs.
import { execFileSync } from "node:child_process";
import { readFileSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { addAuthenticator } from "./journey.mjs";
import { BUILD, PAGES, ROOT } from "./lab.mjs";

const COMMITS = { "0.2.0": "f2ea034", "0.3.0": "d630bc42", "0.4.0": "a8992262" };
export const NODES = ["ville", "energie", "social"];
export const GATEWAYS = NODES.map((node) => `${node}/gateway`);

const output = (program, ...args) => execFileSync(program, args, { encoding: "utf8" }).trim();

/** Restarts each node or gateway in turn, after `edit` has changed the text of its settings. */
export async function restart(stage, names, edit) {
  for (const name of names) {
    await stage.kill(name);
    const path = stage.path(name, name.endsWith("gateway") ? "gateway.yaml" : "node.yaml");
    writeFileSync(path, edit(readFileSync(path, "utf8")));
    await stage.start(name);
  }
}

/** Signs in with an invitation or a paper code, on the pages of any release. */
export async function withCode(stage, party, code) {
  const page = await stage.visit({ at: `#/join/${party}/${code}` });
  await addAuthenticator(page);
  await page.press("entry.code.go");
  await page.locator(".account, .who").first().waitFor();
  return page;
}

/** A person with a paper code, and a passkey or a stored key. */
export async function enrol(stage, { party, code }, passkey) {
  const page = await withCode(stage, party, code);
  if (passkey) {
    await page.press("passkey.create");
    await page.sees("passkey.created");
  }
  await page.press(page.getByRole("button", { name: /second key|recovery code/ })); // its text has changed
  const paper = await page.locator("[data-code]").innerText();
  await page.goto("about:blank");
  return { party, page, paper, passkey };
}

export class Release {
  /** Builds its programs and pages, unless an earlier run has. */
  constructor(version) {
    this.build = realpathSync(output(join(ROOT, "tests/compat/released"), COMMITS[version]));
    this.source = join(dirname(this.build), "source");
    output("ninja", "-C", this.build, "gateway/concordat-gateway");
    this.site = output(join(this.source, "pages/build"), join(dirname(this.build), "pages"));
  }

  /** Its `concordat ARGS`, in the lab's folder and with the lab's profile. */
  run(stage, ...args) {
    const env = { ...process.env, CONCORDAT_PROFILE: stage.path("profile.json") };
    return execFileSync(join(this.build, "cli/concordat"), args, { cwd: stage.path(), env, encoding: "utf8", stdio: "pipe" });
  }

  invite(stage, party) {
    const { code } = JSON.parse(this.run(stage, "party", "invite", party, "--as", "ville.officer", "--json"));
    return { party, code };
  }

  /** The lab of 0.3 ignores the wrapper with which `tests/run --date` gives gateway jobs its date. */
  async shiftJobs(stage) {
    const desk = process.env.CONCORDAT_LAB_DESK;
    if (desk) await restart(stage, GATEWAYS, (text) => text.replace(/^desk: .*/m, `desk: ${JSON.stringify(desk)}`));
  }

  /** A rolling upgrade to today's programs and pages. */
  async replace(stage) {
    const current = (text) => text.replaceAll(this.site, join(PAGES, "served")).replaceAll(this.build, BUILD);
    writeFileSync(stage.path("lab.json"), current(readFileSync(stage.path("lab.json"), "utf8")));
    await restart(stage, NODES.flatMap((node) => [node, `${node}/gateway`]), current);
  }
}
