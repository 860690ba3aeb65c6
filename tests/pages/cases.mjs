// The case view on the ledger of `deploy/demo market`: trader, voter, council and an own contract.
// The ledger starts three hours in the past and then catches up, so that auctions and votes close.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { proposeValue } from "./cases_council.mjs";
import { admitTrader, placeOrders, settle, useBank } from "./cases_market.mjs";
import { ownContract } from "./cases_tutorial.mjs";
import { castBallot, outlastPause, putMotion, readResult } from "./cases_vote.mjs";
import { expect } from "./expect.mjs";
import { BUILD } from "./lab.mjs";
import { play } from "./stage.mjs";

const BEHIND_S = 3 * 3600;
const CLOCK = join(tmpdir(), "clock");
const ENVIRONMENT = {
  CLOCK,
  LD_PRELOAD: join(BUILD, "tests/faulty/wrong_clock.so"),
  ASAN_OPTIONS: `${process.env.ASAN_OPTIONS ?? ""}:verify_asan_link_order=0`,
};

/** Deploys each delivered contract that has a view, after those that it uses. */
async function deliveredViews(stage, page) {
  const folder = join(stage.root, "contracts");
  const read = (file) => readFileSync(join(folder, file), "utf8");
  const sources = readdirSync(folder).filter((file) => file.endsWith(".rules"));
  const files = new Map(sources.map((file) => [/^contract (\S+)/m.exec(read(file))[1], file]));
  async function deploy(name) {
    const uses = read(files.get(name)).matchAll(/\}\s+from\s+([a-z]\S+)/g);
    for (const [, used] of uses) await deploy(used);
    // A view may name what only the contract's optional lines declare.
    const path = stage.scratch(files.get(name), read(files.get(name)).replaceAll("//+ ", ""));
    await stage.once(name, () => stage.run("contract", "deploy", path, "--no-policy"));
  }
  const presentation = (name) => JSON.parse(read(files.get(name).replace(".rules", ".ui.json")));
  const hasView = (name) => presentation(name).view ?? presentation(name).person;
  const names = [...files.keys()].filter(hasView);
  for (const name of names) await deploy(name);
  await page.reload();
  for (const name of names) {
    await page.go(`#/cases/${name}/check`);
    await page.sees(files.get(name).replace(".rules", ".ui.json"));
    await expect(page.locator("main code"), name).toHaveText([]);
  }
  stage.ok(`the ${names.length} delivered views fit their contracts`);
}

async function test(stage) {
  delete process.env.CLOCK;
  await ownContract(stage);
  await proposeValue(stage);
  const open = (party) => stage.signIn(party, { lang: "fr" });
  const [member, operator] = [await open("canal.m1"), await open("canal.bureau")];
  async function runAhead(seconds) {
    writeFileSync(CLOCK, `${seconds - BEHIND_S}`.padEnd(20), { flag: "r+" });
    for (const page of [member, operator]) await page.reload();
  }
  await putMotion(stage, operator, await open("canal.liste"));
  await runAhead(61);
  await castBallot(stage, member);
  await placeOrders(stage, member, operator);
  await outlastPause(stage, member, () => runAhead(BEHIND_S - 600));
  await runAhead(BEHIND_S);
  await readResult(stage, member);
  await settle(stage, member, operator);
  await useBank(stage, operator);
  await admitTrader(stage, operator);
  await deliveredViews(stage, member);
}

writeFileSync(CLOCK, `${-BEHIND_S}`.padEnd(20));
Object.assign(process.env, ENVIRONMENT); // for the story
const lab = Object.entries(ENVIRONMENT).map(([name, value]) => `--env=${name}=${value}`);
await play(test, { story: "market", lab });
