// Keys, passkeys, paper codes and invitations that an earlier release's programs and pages made
// still sign in while docs/how-to/operate/protect-sign-in.md is followed, and afterwards.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { addAuthenticator, comeBack, evict } from "./journey.mjs";
import { BUILD, PAGES, ROOT } from "./lab.mjs";
import { play } from "./stage.mjs";

const RELEASES = { "0.2.0": "f2ea034", "0.3.0": "d630bc42" };
const NODES = ["ville", "energie", "social"];
const release = process.argv[process.argv.indexOf("--release") + 1];
const output = (program, ...args) => execFileSync(program, args, { encoding: "utf8" }).trim();

const old = output(join(ROOT, "tests/compat/released"), RELEASES[release]);
output("ninja", "-C", old, "gateway/concordat-gateway");
const oldSite = output(join(dirname(old), "source/pages/build"), join(dirname(old), "pages"));

function oldInvitation(stage, party) {
  const words = ["party", "invite", party, "--as", "ville.officer", "--json"];
  return JSON.parse(output(join(old, "cli/concordat"), ...words, "--profile", stage.path("profile.json"))).code;
}

async function withCode(stage, party, code) {
  const page = await stage.visit({ at: `#/join/${party}/${code}` });
  await addAuthenticator(page);
  await page.press("entry.code.go");
  await page.locator(".account, .who").first().waitFor(); // in this release, or an earlier one
  return page;
}

/** A person with a paper code, and a passkey or a stored key. */
async function resident(stage, party, passkey) {
  const page = await withCode(stage, party, oldInvitation(stage, party));
  if (passkey) {
    await page.press("passkey.create");
    await page.sees("passkey.created");
  }
  await page.press("keys.paper.make");
  const paper = await page.locator("[data-code]").innerText();
  await page.goto("about:blank");
  return { party, page, paper, passkey };
}

async function restart(stage, names, edit) {
  for (const name of names) {
    await stage.kill(name);
    if (name.endsWith("gateway")) {
      const path = stage.path(name, "gateway.yaml");
      writeFileSync(path, edit(readFileSync(path, "utf8")));
    }
    await stage.start(name);
  }
}

async function upgrade(stage) {
  const facts = JSON.parse(readFileSync(stage.path("lab.json"), "utf8"));
  for (const name of ["concordat", "concordatd", "concordat-gateway"]) facts[name] = facts[name].replace(old, BUILD);
  writeFileSync(stage.path("lab.json"), JSON.stringify(facts));
  const current = (text) => text.replace(oldSite, join(PAGES, "served")).replace(old, BUILD);
  await restart(stage, NODES.flatMap((node) => [node, `${node}/gateway`]), (text) => `${current(text)}signed_changes: true\n`);
  for (let { level } = await stage.json("status"); level < 4; level++) {
    await stage.run("upgrade", "raise", level + 1);
  }
}

async function returns(stage, { page, passkey }) {
  await page.goto(`${stage.url()}/#/keys`);
  if (passkey) await comeBack(page, "#/keys");
  await page.sees(passkey ? "keys.kind.passkey" : "keys.kind.browser");
}

async function remaining(stage) {
  const lines = (await stage.run("party", "list", "--without-purpose", "--json")).trim().split("\n");
  return lines.map((line) => JSON.parse(line).party).filter((party) => party.startsWith("r."));
}

await play(
  async (stage) => {
    const hasPasskeys = release !== "0.2.0";
    const early = [await resident(stage, "r.anna", hasPasskeys), await resident(stage, "r.bram", false)];
    const late = await resident(stage, "r.late", hasPasskeys);
    const letters = ["r.cleo", "r.dirk"].map((party) => [party, oldInvitation(stage, party)]);
    await upgrade(stage);
    assert.deepEqual(await remaining(stage), ["r.anna", "r.bram", "r.cleo", "r.dirk", "r.late"]);

    for (const person of early) {
      await person.page.goto(`${stage.url()}/#/keys`);
      await stage.until("her keys have purposes", async () => !(await remaining(stage)).includes(person.party));
      await returns(stage, person);
    }
    await withCode(stage, ...letters[0]);
    assert.deepEqual(await remaining(stage), ["r.dirk", "r.late"]);
    stage.ok(`at level 4, keys and an invitation of ${release} sign in, and get their purposes`);

    await restart(stage, NODES.map((node) => `${node}/gateway`), (text) => text.replace(/^registrar:.*\n/m, ""));
    for (const person of [...early, late]) {
      await returns(stage, person);
      await evict(person.page, `#/join/${person.party}/${person.paper}`);
      await person.page.press("entry.code.go");
      await person.page.waitForURL(person === late ? /restored\/officer/ : /restored\/paper/);
    }
    await (await withCode(stage, ...letters[1])).sees("keys.restored.officer");
    await (await stage.signIn("pmo.roquefort", { at: "#/keys" })).sees("keys.kind.file");
    stage.ok("without a registrar all still sign in, also those who had not come back before");
  },
  {
    options: { release: { type: "string" } },
    lab: ["--build", old, "--pages", oldSite, "--gateway-host=localhost"],
    strictReads: false,
  },
);
