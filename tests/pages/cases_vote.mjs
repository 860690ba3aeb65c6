// An open vote: the clerk puts a motion, the roll is imported, a member votes and reads the result.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { link, rowsOf, signAndReturn, submit } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { reword } from "./reword.mjs";

const VOTES = "votes.canal";
const BATTERY = "Faut-il acheter une batterie commune ?";
const ROOF = "Louer le toit du gymnase ?";

export async function putMotion(stage, clerk, keeper) {
  await clerk.press(link(clerk, "Votes"));
  await clerk.press("vote:event.put");
  await clerk.enter("vote:arg.question", ROOF);
  await clerk.enter("vote:arg.quorum", "2");
  await clerk.press("vote:choice.simple");
  await step(stage, clerk, "vote-put");
  await submit(clerk);

  await keeper.go("#/");
  await keeper.sees(ROOF);
  await keeper.press(link(keeper, keeper.t("vote:choice.task.roll")));
  await keeper.press("vote:event.import-list");
  const list = "Liste 2027\nSociétaire;Rue\ncanal.m2;Quai Nord\ncanal.m3;Quai Sud\n";
  const restore = await reword(keeper, "import-list");
  await keeper.upload("arg.list", stage.scratch("liste.csv", list));
  await keeper.press("forms.check");
  await keeper.sees("cases.columns.missing");
  await restore();
  await keeper.choose("vote:arg.who", "Sociétaire");
  await step(stage, keeper, "vote-columns");
  await keeper.press("community.mapping.confirm");
  await keeper.getByLabel(keeper.t("cases.job.leave_out", { name: "Rue" })).check();
  await keeper.press("community.check_again");
  await keeper.sees("cases.job.rows", { count: 2 });
  await step(stage, keeper, "vote-import");
  await keeper.press("confirm");
  await keeper.sees("community.recorded", { count: 1, all: 1 });
  await keeper.upload("arg.list", stage.scratch("encore.csv", "who\ncanal.m2\ncanal.m3\n"));
  await keeper.press("forms.check");
  await keeper.sees("cases.job.skipped.again");
  await keeper.getByText(/à l’identique le .*\d{4}\s: 2\./).waitFor();
  await keeper.enter("cases.job.batch", "2e envoi");
  await keeper.press("forms.check");
  await keeper.sees("cases.job.rows", { count: 2 });
  await keeper.press("shell.back");
  await keeper.press("vote:event.freeze");
  await keeper.sees("vote:event.freeze.hint", { voters: 2 });
  await signAndReturn(keeper);
  await keeper.sees("vote:choice.upcoming");
  await keeper.context().close();
  stage.ok("a motion is put and its roll imported without typing an identifier");
}

export async function castBallot(stage, page) {
  await page.go("#/");
  await page.sees(BATTERY);
  await step(stage, page, "start");
  await page.press(link(page, page.t("vote:choice.task.vote")));
  await page.sees("plafonnée à 18 000 €");
  await step(stage, page, "vote-motion");
  await page.press("vote:event.cast");
  await page.sees("vote:text.public");
  await page.press("vote:choice.no");
  await step(stage, page, "vote-cast");
  await submit(page);
  await page.press("vote:event.recast");
  await page.press("vote:choice.yes");
  await submit(page);
  await (await stage.ledger("canal.m2")).submit(VOTES, "cast", { id: "batterie", choice: "blank" });
  await page.sees("vote:view.ballot.hint");
  await page.go(`#/cases/${VOTES}`);
  await rowsOf(page, "vote:view.motions").filter({ hasText: "Oui" }).waitFor();
  assert.equal(await page.getByText(ROOF).count(), 0, "she is not on that roll");
  await expect(page.control("vote:event.put")).toHaveCount(0);
  await page.go("#/forms");
  await page.sees("forms.elsewhere");
  await page.press("home.title");
  await page.sees("home.nothing");
  stage.ok("a voter reads the motion, is told that the vote is not secret, and changes her ballot");
}

/** `passDeadline` moves the clocks past the close of the vote, but leaves ten minutes. */
export async function outlastPause(stage, page, passDeadline) {
  await page.go(`#/cases/${VOTES}`);
  await page.press(link(page, BATTERY));
  await page.press("vote:event.recast");
  await page.press("vote:choice.no");
  const { number } = (await stage.json("contract", "pause", VOTES, "--propose")).proposal;
  await page.sees("pause.meanwhile");
  await page.press("forms.check");
  await page.sees("problem.paused");
  await expect(page.getByText(page.t("pause.meanwhile"))).toHaveCount(1);
  await expect(page.control("confirm")).toHaveCount(0);
  await step(stage, page, "vote-paused");
  await page.press("forms.change");
  await expect(page.getByRole("radio", { name: page.t("vote:choice.no") })).toBeChecked();
  stage.ok("a pause is announced without a reload, and a refused form keeps its input");

  const council = await stage.staff({ lang: "fr", at: `#/council/${number}` });
  await council.sees("council.do.contract_pause");
  await council.sees("council.then.contract_pause");
  await council.sees("pause.since");
  await expect(council.getByText(council.t("pause.meanwhile"))).toHaveCount(0);

  await page.press("home.title");
  await passDeadline();
  await page.sees("pause.meanwhile");
  async function preview(...command) {
    const key = `energie=${stage.path("energie", "keys", "governance.key")}`;
    const { proposal } = await stage.json(...command, "--key", key);
    await council.go(`#/council/${proposal.number}`);
  }
  await preview("timer", "cancel", VOTES, "--all", "--propose");
  await council.getByText(/définitivement annulées\s: ([1-9]) sur \1\./).waitFor();
  await preview("contract", "resume", VOTES, "--grace", "1h", "--propose");
  await council.getByText(/attendraient jusque-là\s: [1-9]\./).waitFor();
  await council.sees("council.resume.same_rules");
  await stage.audit(council, "council-resume");
  const bare = stage.scratch("bare.rules", readFileSync(join(stage.root, "contracts/trigger.rules")));
  await preview("proposal", "new", "contract", bare);
  await council.sees("council.origin.policy.none");
  await council.context().close();
  stage.ok("staff see the pause, and what a cancellation or a resume would do, and a missing policy");

  await stage.run("contract", "resume", VOTES, "--grace", "5min");
  await page.getByText(page.t("pause.grace", { time: "|" }).split("|")[0]).waitFor();
  await page.go(`#/cases/${VOTES}`);
  await page.press(link(page, BATTERY));
  await page.press("vote:event.recast");
  await page.press("vote:choice.yes");
  await submit(page);
  stage.ok("in the grace period she votes, although the close passed during the pause");
}

export async function readResult(stage, page) {
  await page.go(`#/cases/${VOTES}`);
  await page.press(link(page, BATTERY));
  await page.sees("vote:view.result");
  await page.sees("vote:choice.accepted");
  await expect(page.locator(".figure strong")).toHaveText(["1", "0", "1"]);
  await expect(rowsOf(page, "vote:view.ballots")).toHaveCount(2);
  await expect(page.control("vote:event.recast")).toHaveCount(0);
  await step(stage, page, "vote-result");
  stage.ok("after the close she reads the result and can recount it");
}
