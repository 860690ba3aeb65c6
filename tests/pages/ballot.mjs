// The booth of `deploy/demo ballot` on a phone, by keyboard, from the letter to the recount.
// Then a real vote through the booth's code. `--only booth` or `--only replay` runs one part.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { codesOf, finish, recount, replay } from "./ballot_replay.mjs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { PHONE, play } from "./stage.mjs";

const BOOTH = "#/vote/votes.lac/centre";
const tick = (page, name) => page.press(page.getByRole("checkbox", { name }));
const trackerOn = (page) => page.locator(".notice code").innerText();

function scanLetter(stage, number) {
  const image = stage.scratch("letter.pgm", "");
  const pages = ["-f", number, "-l", number, "-singlefile", "-gray"];
  execFileSync("pdftoppm", [...pages, stage.path("centre/letters.pdf"), image.slice(0, -4)]);
  return new URL(execFileSync("zbarimg", ["-q", "--raw", "--nodbus", image]).toString());
}

async function fromLetter(stage) {
  const address = scanLetter(stage, 12);
  assert.equal(address.href, stage.story.roles.voter.address);
  const page = await stage.visit({ lang: "fr", at: address.hash, viewport: PHONE });
  const sent = [];
  page.on("request", (call) => sent.push(call.url(), call.postData(), Object.keys(call.headers())));
  await page.context().addCookies([{ name: "login", value: "anna", url: stage.url() }]);
  const cookies = [];
  page.on("response", (response) => {
    if (response.url().includes("/desk/")) cookies.push(response.request().headerValue("cookie").catch(String));
  });
  await tick(page, "Fontaines");
  await page.sees("ballot.limits");
  await step(stage, page, "ballot-choose");
  await page.press("ballot.review");
  await step(stage, page, "ballot-review");
  await page.goBack();
  await page.getByRole("checkbox", { name: "Fontaines", checked: true }).waitFor();
  await page.press("ballot.review");
  await page.press("ballot.cast");
  await page.sees("ballot.recorded");
  await step(stage, page, "ballot-recorded");
  await stage.run("receipt", "show", (await page.saved("ballot.receipt")).path);
  const stored = await page.evaluate(() => JSON.stringify([localStorage, sessionStorage]));
  const secrets = new RegExp(`${codesOf(stage, "centre")[11]}|authorization|cookie|session`);
  assert.doesNotMatch([page.url(), stored, sent].join(), secrets);
  assert.deepEqual(new Set(await Promise.all(cookies)), new Set([null]));
  stage.ok("scan, choose, review, cast: four steps, and the code stays in memory");
  return page;
}

async function voteAgain(stage, page) {
  const first = await trackerOn(page);
  await page.press("ballot.again");
  for (const name of ["Verger", "Ponton", "Abris", "Cinéma"]) await tick(page, name);
  await page.press("ballot.review");
  await page.getByRole("alert").waitFor();
  await tick(page, "Ponton");
  await page.press("ballot.review");
  const attempts = [];
  await page.route("**/ballot-cast", (route) =>
    attempts.push(route.request().postData()) <= 4 ? route.abort() : route.continue(),
  );
  await page.press("ballot.cast");
  await page.sees("ballot.unconfirmed");
  await page.reload();
  await page.sees("ballot.enter");
  await page.goto(stage.story.roles.voter.address);
  await page.press("ballot.cast");
  await page.sees("ballot.recorded");
  assert.equal(new Set(attempts).size, 1);
  await expect.poll(() => trackerOn(page)).not.toBe(first);
  stage.ok("a second vote survives an outage and a reload with the same bytes");
  return trackerOn(page);
}

async function lyingGateway(stage) {
  const at = `${BOOTH}/${codesOf(stage, "centre")[10]}`;
  const page = await stage.visit({ lang: "nl", at, viewport: PHONE }, async (blank) => {
    await blank.route("**/desk/ballot-cast", (route) => route.fulfill({ json: {} }));
    await blank.route(`${stage.url()}/desk/ballot-status`, (route) =>
      route.fulfill({ json: { title: "Forged", phase: "annulled" } }),
    );
  });
  await page.press("ballot.review");
  await page.sees("ballot.blank");
  await page.press("ballot.cast");
  await page.sees("ballot.mismatch");
  await step(stage, page, "ballot-withheld");
  stage.ok("one gateway can neither change the election nor confirm a ballot that it drops");
}

async function result(stage, tracker) {
  const { options } = await finish(stage, "centre");
  assert.deepEqual(options.map(({ votes }) => votes), [5, 5, 4, 3, 1]);
  const page = await stage.visit({ lang: "de", node: "social", viewport: PHONE });
  await page.press("ballot.title");
  await step(stage, page, "ballot-list");
  await page.press(page.getByRole("link", { name: "du Centre" }));
  await page.sees(/92\.800\s€/);
  const code = codesOf(stage, "centre")[11];
  await page.enter("ballot.code", code.slice(1));
  await page.press("ballot.continue");
  await page.sees("ballot.refused.roll");
  await step(stage, page, "ballot-result");
  await page.enter("ballot.code", ` ${code.replaceAll("-", " ")} `);
  await page.press("ballot.continue");
  await page.sees("ballot.counted");
  await expect.poll(() => trackerOn(page)).toEqual(tracker);
  assert.match(recount((await page.saved("ballot.archive.save")).path, tracker), /from 7 of 12/);
  stage.ok("belenios-tool accepts the downloaded archive, with Chromium's ballots");
}

async function paper(stage) {
  const { options } = await stage.json("ballot", "status", "votes.lac", "centre");
  const signers = ["--as=greffe.lac", "--as=observateur.lac"];
  for (const [votes, ...more] of [[3], [1, "--reason=Ein Umschlag fehlte"]]) {
    const rows = options.map(({ name, no }) => `"${name}",${no === 2 ? votes : 0}`);
    const totals = stage.scratch("paper.csv", ["name,votes", ...rows].join("\n"));
    await stage.run("ballot", "enter-paper", "votes.lac", "centre", totals, "--ballots=4", ...signers, ...more);
  }
  const page = await stage.visit({ lang: "de", at: BOOTH, viewport: PHONE });
  await page.sees(/5 Stimmen \(4 online, 1 auf Papier\)/);
  await page.sees(/Berichtigt am .*: Ein Umschlag fehlte/);
  await page.sees("ballot.tie.against");
  await step(stage, page, "ballot-paper");
  stage.ok("paper totals are shown apart, with their correction and the tie that they cause");
}

await play(
  async (stage) => {
    if (stage.options.only !== "replay") {
      const tracker = await voteAgain(stage, await fromLetter(stage));
      await lyingGateway(stage);
      await result(stage, tracker);
      await paper(stage);
    }
    if (stage.options.only !== "booth") await replay(stage);
  },
  { story: "ballot", options: { only: { type: "string" } } },
);
