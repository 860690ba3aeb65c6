// A lab that the previous release has made, and the change to today's programs.
import { execFileSync } from "node:child_process";
import { readFileSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { addAuthenticator } from "./journey.mjs";
import { BUILD, PAGES, ROOT } from "./lab.mjs";

const PREVIOUS_RELEASE = "3bda9511"; // 0.6
const NODES = ["ville", "energie", "social"];

const output = (program, ...args) => execFileSync(program, args, { encoding: "utf8" }).trim();

/** Restarts each node or gateway in turn, after `edit` has changed the text of its settings. */
async function restart(stage, names, edit) {
  for (const name of names) {
    await stage.kill(name);
    const path = stage.path(name, name.endsWith("gateway") ? "gateway.yaml" : "node.yaml");
    writeFileSync(path, edit(readFileSync(path, "utf8")));
    await stage.start(name);
  }
}

/** Signs in with an invitation or a paper code. */
async function withCode(stage, party, code) {
  const page = await stage.visit({ at: `#/join/${party}/${code}` });
  await addAuthenticator(page);
  await page.press("entry.code.go");
  await page.isSignedIn();
  return page;
}

/** A person with a paper code, and a passkey or a stored key. */
export async function enrol(stage, { party, code }, passkey) {
  const page = await withCode(stage, party, code);
  if (passkey) {
    await page.press("passkey.create");
    await page.sees("passkey.created");
  }
  await page.press("keys.paper.make");
  const paper = await page.locator("[data-code]").innerText();
  await page.goto("about:blank");
  return { party, page, paper, passkey };
}

export class Release {
  /** Builds its programs and pages, unless an earlier run has. */
  constructor() {
    this.build = realpathSync(output(join(ROOT, "tests/compat/released"), PREVIOUS_RELEASE));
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

  /** A rolling upgrade to today's programs and pages. */
  async replace(stage) {
    const current = (text) => text.replaceAll(this.site, join(PAGES, "served")).replaceAll(this.build, BUILD);
    writeFileSync(stage.path("lab.json"), current(readFileSync(stage.path("lab.json"), "utf8")));
    await restart(stage, NODES.flatMap((node) => [node, `${node}/gateway`]), current);
  }
}
