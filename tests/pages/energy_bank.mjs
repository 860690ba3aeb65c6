// The energy manager's bank files: tasks, ordering, downloading and withdrawing.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";

const CONTRACT = "solar.roq";
const BANK = `#/bank/${CONTRACT}`;

const euros = (sum) => `€${Number.parseFloat(sum).toFixed(2)}`;
const read = ({ path }) => readFileSync(path, "utf8");
const rowsOf = (page, word) => page.getByRole("table", { name: page.t(word) }).locator("tbody tr");
const newestFile = (page) => rowsOf(page, "bank.files").first();
const taskOf = (page, word) =>
  page.locator(".tasks li").filter({ has: page.getByText(page.t(word), { exact: true }) });

function asManager(stage) {
  const profile = stage.path(`as-${stage.story.roles.manager.party}`, "profile.json");
  return (...words) => stage.json(...words, { profile });
}

async function openTasks(stage, page, day) {
  const { batches } = await asManager(stage)("bank", "export", CONTRACT, "--dry-run", "--due", day);
  const [collect, pay] = batches.filter((batch) => batch.new).map(({ sum }) => euros(sum));
  await page.go("#/");
  await expect(taskOf(page, "bank.do.collect")).toContainText(collect);
  await expect(taskOf(page, "bank.do.pay")).toContainText(pay);
  await step(stage, page, "manager-home");
  await page.go("#/bank");
  await expect(page.control("bank.do.pay.sum")).toHaveText(page.t("bank.do.pay.sum", { sum: pay }));
  await newestFile(page).waitFor();
  await step(stage, page, "bank-due");
  stage.ok(`the home page has ${collect} to collect and ${pay} to pay out, as the command would`);
  return collect;
}

async function orderWrongDay(stage, page, announced, sum) {
  await page.press("bank.do.collect.sum");
  await page.control("community.order").waitFor();
  await expect(page.locator("main")).not.toContainText(`${CONTRACT}.m`);
  await step(stage, page, "bank-preview");
  await page.enter("community.due", new Date(Date.parse(announced) + 7 * 864e5).toISOString().slice(0, 10));
  await page.press("community.more");
  await page.enter("community.text", "Wrong day");
  await page.press("community.orders.look");
  await page.sees("bank.day.other");
  await step(stage, page, "bank-other-day");
  await page.press("community.order");
  await page.sees("community.upload");
  await step(stage, page, "bank-ordered");

  await page.go("#/");
  await page.reload();
  await expect(taskOf(page, "bank.task.download")).toContainText(sum);
  await expect(taskOf(page, "bank.do.collect")).toHaveCount(0);
  await page.go(BANK);
  await expect(newestFile(page)).toContainText(page.t("bank.state.to_download"));
  await expect(page.locator(".figure", { hasText: page.t("bank.ordered.collect") })).toContainText("2 files");
  await step(stage, page, "bank-to-download");
  const first = read(await page.saved("bank.download"));
  assert.match(first, /Wrong day/);
  await page.reload();
  await expect(newestFile(page)).toContainText(page.t("bank.state.downloaded"));
  assert.equal(read(await page.saved("bank.download")), first);
  stage.ok("a file is a task until it is downloaded, and comes again with the same bytes");
}

async function withdrawFile(stage, page, count) {
  await page.press("bank.withdraw");
  await page.sees("bank.withdraw.warning");
  await page.sees("bank.count.collect", { number: count });
  await step(stage, page, `bank-withdrawal-${count}`);
  await page.press("confirm");
  await page.sees("community.recorded", { count, all: count });
}

/** The contract records a large file in parts. Here each has one order, and the first is booked. */
async function partlyBooked(stage, page, day) {
  const run = asManager(stage);
  const submit = (event, args) =>
    run("submit", CONTRACT, event, "--as", stage.story.roles.manager.party, ...Object.entries(args).map((pair) => `--arg=${pair.join("=")}`));
  const { batches } = await run("bank", "export", CONTRACT, "--dry-run", "--only=collect", "--due", day);
  const orders = batches[0].orders.filter(({ name }) => name !== "Lea Martin").slice(0, 6);
  for (const [at, { who }] of orders.entries()) {
    await submit("bank_order", { batch: at ? `LARGE~000${at}` : "LARGE", way: "collect", due: day, whom: `["${who}"]` });
  }
  const [{ who, amount }] = orders;
  await submit("bank_received", { ref: "B1", who, amount, booked: day, batch: "LARGE" });
  await page.go(BANK);
  const newest = newestFile(page);
  await expect(newest).toContainText(page.t("bank.state.partly_booked"));
  await expect(newest).toContainText(euros(orders.reduce((sum, one) => sum + Number.parseFloat(one.amount), 0)));
  await expect(newest.getByRole("button")).toHaveCount(0);
  await withdrawFile(stage, page, 5);
  await page.go(`${BANK}/file/LARGE`);
  await expect(rowsOf(page, "bank.orders").filter({ hasText: page.t("bank.state.withdrawn") })).toHaveCount(5);
  await submit("bank_returned", { ref: "B2", of: "B1", booked: day, return_code: "AM04" });
  await page.sees(`${page.t("bank.order.returned")} AM04`);
  stage.ok("a file in parts is withdrawn in one step, and its booked order stays");
}

/** Returns the transactions of the debit file. `announced` is the day on the invoices. */
export async function collect(stage, page, announced) {
  const sum = await openTasks(stage, page, announced);
  await orderWrongDay(stage, page, announced, sum);
  await withdrawFile(stage, page, 28);
  await partlyBooked(stage, page, announced);

  await page.go(BANK);
  await page.press(page.getByRole("link", { name: page.t("bank.do.collect.sum", { sum }) }));
  await page.press("community.order");
  const file = read(await page.saved("bank.download"));
  const { due } = await asManager(stage)("bank", "export", CONTRACT, "--dry-run", "--due", announced);
  assert.match(file, new RegExp(`<ReqdColltnDt>${due}<`));
  await page.press("shell.back");
  const states = ["downloaded", "booked", "withdrawn"].map((state) => page.t(`bank.state.${state}`));
  await expect(rowsOf(page, "bank.files")).toContainText(states);
  await step(stage, page, "bank-files");
  stage.ok("a withdrawn file is ordered again, for the day that the invoices announced");

  await page.press(newestFile(page).getByRole("link").first());
  const hers = rowsOf(page, "bank.orders").filter({ hasText: "Léa Martin" });
  await page.press(hers.getByRole("link", { name: page.t("bank.withdraw") }));
  await page.press("confirm");
  await page.sees("community.recorded", { count: 1, all: 1 });
  await page.press("shell.back");
  await expect(hers).toContainText(page.t("bank.state.withdrawn"));
  assert.doesNotMatch(read(await page.saved("bank.download")), /Lea Martin/);
  await step(stage, page, "bank-file");
  stage.ok("a withdrawn order is no longer in the file");
  return file.split("<DrctDbtTxInf>").slice(1);
}
