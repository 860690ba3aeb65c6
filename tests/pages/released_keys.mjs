// Keys, passkeys, paper codes and invitations that an earlier release's programs and pages made
// still sign in while docs/how-to/operate/protect-sign-in.md is followed, and afterwards.
import assert from "node:assert/strict";
import { comeBack, evict } from "./journey.mjs";
import { enrol, GATEWAYS, Release, restart, withCode } from "./released.mjs";
import { play } from "./stage.mjs";

const release = process.argv[process.argv.indexOf("--release") + 1];
const old = new Release(release);

const resident = (stage, party, passkey) => enrol(stage, old.invite(stage, party), passkey);

async function upgrade(stage) {
  await old.replace(stage);
  await restart(stage, GATEWAYS, (text) => `${text}signed_changes: true\n`);
  for (let { level } = await stage.json("status", { exit: null }); level < 4; level++) {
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
    const letters = ["r.cleo", "r.dirk"].map((party) => [party, old.invite(stage, party).code]);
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

    await restart(stage, GATEWAYS, (text) => text.replace(/^registrar:.*\n/m, ""));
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
    lab: ["--build", old.build, "--pages", old.site, "--gateway-host=localhost"],
    strictReads: false,
  },
);
