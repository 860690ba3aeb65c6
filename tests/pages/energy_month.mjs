// The manager's month in `deploy/demo energy`: its layout, her tasks, and the letters to post.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";

const [CONTRACT, MANAGER] = ["solar.roq", "roq.office"];
const FOLD_PX = 900;
/** Each has one meter, and one document a month. */
const MEMBERS = 34;
const PSEUDONYM = /\bm\d+\.[0-9a-f]{6}|solar\.roq\.m\d/i;

const task = (page, key) => page.locator(".tasks a", { hasText: page.t(key) });
const monthOf = (stage, at) => stage.story.months.at(at).slice(0, 7);

async function beginsWith(page, ...parts) {
  for (const part of parts) {
    const { y, height } = await part.boundingBox();
    const end = y + height + (await page.evaluate(() => scrollY));
    assert.ok(end < FOLD_PX, `${part} ends at ${end} px`);
  }
  assert.doesNotMatch(await page.locator("main").innerText(), PSEUDONYM);
}

async function layout(stage, page) {
  await page.press(task(page, "community.step.post"));
  const bills = page.getByRole("table", { name: page.t("community.bills") });
  await expect(bills.locator("tbody tr")).toHaveCount(MEMBERS);
  await expect(bills.getByRole("link", { name: "Léa Martin" })).toHaveAttribute("href", /^#\/person\//);
  await page.sees("community.gaps.none", { count: MEMBERS });
  await page.control("letters.see").waitFor();
  await page.sees("community.step.all_months");
  await expect(page.locator("main .primary"), "the next step is the only main action").toHaveCount(1);
  await expect(page.locator(".document"), "each invoice stands once").toHaveCount(MEMBERS);
  await expect(page.locator(".community-gaps")).toHaveCount(0);
  await beginsWith(page, page.locator(".totals"), page.locator(".community-next a"));
  await step(stage, page, "month-billed");
  stage.ok("the month begins with its totals and next step, and lists no complete meter");
}

/** Release 0.4 kept the number of documents that she had sent. */
async function browserMark(stage, page) {
  await page.sees("letters.count", { count: 2 * MEMBERS });
  const item = `community.sent/${CONTRACT}/${monthOf(stage, 0)}`;
  await page.evaluate(([key, count]) => localStorage.setItem(key, count), [item, MEMBERS]);
  await page.reload();
  await page.control("letters.undo").waitFor();
  await page.sees("letters.mark", { count: MEMBERS });
  await page.press("letters.mark");
  await page.sees("letters.none");
  stage.ok("the browser's mark of release 0.4 is carried over");
}

async function correct(stage, page) {
  const meters = readFileSync(join(stage.story.documents, "members.csv"), "utf8").match(/(?<=,)[cp]\d\d(?=,)/g);
  const times = ["11:00", "11:15", "11:30", "11:45"].map((time) => `${monthOf(stage, 0)}-10T${time}:00Z`);
  const cells = (meter) => (meter.startsWith("p") ? ",1500" : `${meter === "c01" ? 1500 : 100},`);
  const rows = times.flatMap((start) => meters.map((meter) => `${start},${meter},${cells(meter)}`));
  const text = ["start,meter,consumption (Wh),production (Wh)", ...rows];
  await page.press("community.tab.import");
  await page.upload("community.files", stage.scratch("corrected.csv", text.join("\n")));
  await page.enter("community.ask.reason", "Corrected delivery");
  await page.press("community.check_again");
  const sign = page.control("community.record.corrections");
  await page.sees("Léa Martin (c01)");
  await sign.waitFor();
  await beginsWith(page, page.locator(".totals"), sign);
  await step(stage, page, "month-preview");
  await page.press(sign);
  await page.sees("community.recorded");
}

async function closeAgain(stage, page) {
  await page.go("#/");
  await page.reload();
  await expect(task(page, "community.step.again")).toHaveCount(1);
  await expect(task(page, "community.step.again")).toHaveAttribute("href", new RegExp(`${monthOf(stage, 0)}$`));
  await expect(task(page, "community.step.post"), "another browser has posted them").toHaveCount(0);
  await expect(page.locator(".tasks a").first(), "it precedes the bank").toContainText(page.t("community.step.again"));
  await step(stage, page, "month-home");
  await page.go(`#/bank/${CONTRACT}/collect`);
  await page.sees("community.unbilled");
  await page.go("#/");
  await page.press(task(page, "community.step.again"));
  await expect(page.locator(".community-next a")).toHaveText(page.t("community.step.again"));
  await page.control("community.period.close").waitFor();
  await step(stage, page, "month-stale");
  await page.press("community.period.close");
  await page.sees("community.period.closed");
  await page.go("#/");
  await task(page, "community.step.write").waitFor();
  await expect(task(page, "community.step.again")).toHaveCount(0);
  stage.ok("a colleague finds the corrected month on her home page, and closes it again");
}

async function post(stage, page) {
  await page.press(task(page, "community.step.write"));
  await page.press("community.bills.make");
  await page.sees("community.bills.documents");
  await page.press("letters.area");
  await page.getByRole("heading", { level: 1, name: page.t("letters.area") }).waitFor();
  await page.control("letters.mark").waitFor();
  await step(stage, page, "month-letters");
  const rows = page.getByRole("table", { name: page.t("letters.title") }).locator("tbody tr");
  const numbers = (await rows.locator(".document").allTextContents()).map((one) => /\w+-\d{4}-\d{4}/.exec(one)[0]);
  const { path } = await page.saved("letters.print");
  const printed = execFileSync("pdftotext", [path, "-"], { encoding: "utf8" });
  const titles = printed.matchAll(/^[A-Z][\w -]+? ((?:FA|AF)-\d{4}-\d{4})$/gm);
  assert.deepEqual([...new Set([...titles].map(([, number]) => number))], numbers);
  await page.press("letters.mark");
  await page.sees("letters.none");
  await page.press("letters.undo");
  await page.sees("letters.mark", { count: numbers.length });
  stage.ok(`one PDF has exactly the ${numbers.length} new notes; they are marked, and unmarked`);
}

export async function month(stage) {
  const page = await stage.signIn(MANAGER, { at: "#/" });
  for (const part of [layout, browserMark]) await part(stage, page);
  const colleague = await stage.signIn(MANAGER, { at: "#/" });
  await colleague.locator(".tasks").first().waitFor();
  await correct(stage, page);
  await page.context().close();
  for (const part of [closeAgain, post]) await part(stage, colleague);
  await colleague.context().close();
}
