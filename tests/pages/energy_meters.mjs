// What the manager of `deploy/demo energy` changes on members' pages reaches her stored list.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";

const CONTRACT = "solar.roq";
const [WRONG, RIGHT] = ["09900000000153", "09900000000136"];

const record = (page, number) => page.locator(".community-meter", { hasText: number });

async function open(page, member, number, word) {
  await page.go(`#/person/${CONTRACT}.m${member}`);
  await page.press(page.actionIn(record(page, number), word));
}

async function sign(page) {
  await page.press("forms.check");
  await page.press("confirm");
  await page.sees("community.list.updated");
}

async function add(page, meter, day) {
  await page.enter("adding.meter.used", meter);
  await page.enter("community.first_day", day);
  await page.press("forms.check");
}

async function handOver(stage, page, month) {
  await open(page, 128, "c28", "member.leave");
  await page.enter(page.locator(".community-panel input").first(), `${month}-20`);
  await sign(page);
  await page.go(`#/people/add/${CONTRACT}/${CONTRACT}.m127`);
  await add(page, "c28", `${month}-20`);
  await page.sees(/have the same meter on the same days/);
  await add(page, "c28", `${month}-21`);
  await page.press("confirm");
  await page.sees("adding.admitted");
  stage.ok("a meter goes to its successor, from the day after its departure");
}

async function mistype(stage, page, month) {
  await page.go(`#/people/add/${CONTRACT}`);
  await page.enter("directory.field.name", "Maëlle Le Goff");
  await add(page, WRONG, `${month}-01`);
  await page.press("confirm");
  await page.sees("adding.admitted");
  await open(page, 136, WRONG, "member.meter.correct");
  await page.enter("member.meter.right", RIGHT);
  await step(stage, page, "meter-correct");
  await page.press("confirm");
  await page.sees("member.meter.done");
  await expect(page.locator(".community-meter h3")).toHaveText([new RegExp(RIGHT)]);
  await step(stage, page, "meter-corrected");
  await page.go("#/");
  await page.locator(".tasks a", { hasText: page.t("community.step.readings") }).waitFor();
  stage.ok("a mistyped number is corrected, and the billed month asks for its readings");

  await page.getByRole("searchbox").first().fill(RIGHT);
  await page.getByRole("searchbox").first().press("Enter");
  await page.sees(/Maëlle Le Goff/);
  stage.ok("the search finds a meter's member");
}

async function readings(stage, page, month) {
  const rows = ["00", "15"].map((minute) => `${month}-10T11:${minute}:00Z,${RIGHT},100`);
  await page.go(`#/community/${CONTRACT}/import`);
  await page.upload("community.files", stage.scratch("maelle.csv", ["start,meter,consumption (Wh)", ...rows].join("\n")));
  await page.enter("community.ask.reason", "A new member's meter");
  await page.press("community.check_again");
  await page.getByRole("button", { name: /^Confirm the (readings|corrections)/ }).waitFor();
  await expect(page.getByRole("checkbox")).toHaveCount(0);
  await expect(page.getByText(page.t("community.points.if"))).toHaveCount(0);
  stage.ok("a newcomer's file raises no question about the meters that are complete");
}

async function uploads(stage, page) {
  await open(page, 129, "p01", "member.price.change");
  await page.enter(page.locator(".community-panel").getByLabel(/^Price/), "0.095");
  const later = new Date(Date.parse(stage.story.months.at(-1)) + 100 * 86_400_000).toISOString().slice(0, 7);
  await page.enter(page.locator(".community-panel input").first(), `${later}-01`);
  await page.enter("arg.reason", "Assembly");
  await sign(page);
  await page.go("#/directory");
  const { path } = await page.saved("directory.download");
  assert.doesNotMatch(readFileSync(path, "utf8"), new RegExp(WRONG));
  await page.go(`#/community/${CONTRACT}/members/import`);
  await page.upload("community.list.file", path);
  await page.sees("community.list.says", { fresh: 0 });
  await expect(page.locator("main")).not.toContainText(/vat_rate|tax_office|postcode/);
  await step(stage, page, "meter-list");
  stage.ok("an unedited download proposes no change");

  await page.upload("community.list.file", join(stage.story.documents, "members.csv"));
  await page.sees(/members\.csv:1/);
  await expect(page.getByText(/This file is missing|but not in this file/)).toHaveCount(0);
  await page.go(`#/bank/${CONTRACT}/statement`);
  await page.locator("input[type=file]").first().waitFor({ state: "attached" });
  await expect(page.field("community.people")).toHaveCount(0);
  stage.ok("an old list would keep the newcomers, and its preview does not replace the stored one");
}

export async function meters(stage, page) {
  const month = stage.story.months.at(-1).slice(0, 7);
  for (const part of [handOver, mistype, readings, uploads]) await part(stage, page, month);
}
