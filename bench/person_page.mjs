// One build's side of bench/person_page, which runs it among the helpers of tests/pages.
// For each line of standard input, it opens a person and prints what that cost as a line of JSON.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { play } from "./stage.mjs";
import * as tax from "./taxpayers.mjs";

const OPTIONS = { story: { type: "string" }, people: { type: "string" }, load: { type: "boolean" } };
/** A page has finished when it has started no job for this long. */
const QUIET_MS = 1500;
const MS_PER_TICK = 1000 / Number(execFileSync("getconf", ["CLK_TCK"]));

const { story, people, load } = parseArgs({ options: OPTIONS, strict: false }).values;

/** Of the gateway that serves the pages, and of the jobs that it has waited for. */
function cpuMs(stage) {
  const { pid } = JSON.parse(readFileSync(stage.path("lab.json"), "utf8")).gateways["ville/gateway"];
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1).split(" ");
  const [user, system, jobsUser, jobsSystem] = fields.slice(11, 15).map((ticks) => ticks * MS_PER_TICK);
  return { gateway: user + system, jobs: jobsUser + jobsSystem };
}

/** Returns the names of the jobs that ran for the page, once it has finished. */
async function jobsOf(stage, page, work) {
  const jobs = [];
  const running = new Set();
  let lastEvent = 0;
  function start(request) {
    if (request.url().includes("/desk/")) running.add(request);
  }
  /** A busy gateway refuses a call without running the job. */
  function count(response) {
    if (running.has(response.request()) && response.ok()) jobs.push(response.url().split("/").at(-1));
  }
  function end(request) {
    if (running.delete(request)) lastEvent = performance.now();
  }
  page.on("request", start).on("response", count).on("requestfinished", end).on("requestfailed", end);
  await work();
  await page.locator(".waiting").first().waitFor({ state: "detached" });
  lastEvent = performance.now();
  await stage.until("the page's last job", () => running.size === 0 && performance.now() - lastEvent > QUIET_MS);
  page.off("request", start).off("response", count).off("requestfinished", end).off("requestfailed", end);
  return jobs;
}

/** In a new visit, so that nothing about her comes from the browser's cache. */
async function open(stage, page, party) {
  await page.goto("about:blank");
  if (!load) {
    await jobsOf(stage, page, async () => {
      await page.goto(`${stage.url()}/#/keys`);
      await page.sees("keys.lead");
    });
  }
  const before = cpuMs(stage);
  const jobs = await jobsOf(stage, page, async () => {
    await page.goto(`${stage.url()}/#/person/${party}`);
    await page.locator(".person-page .totals .figure").first().waitFor();
  });
  const after = cpuMs(stage);
  return { gateway_ms: after.gateway - before.gateway, jobs_ms: after.jobs - before.jobs, jobs };
}

async function measure(stage) {
  const isTax = story === "tax";
  if (isTax) await stage.once(`people-${people}`, () => tax.populate(stage, Number(people)));
  const page = await stage.signIn(isTax ? tax.OFFICE : "roq.office", { at: "#/keys" });
  const partyOf = (turn) => (isTax ? tax.partyOf((people >> 1) + turn) : `solar.roq.m${101 + (turn % 10)}`);
  console.log("{}");
  for await (const turn of createInterface({ input: process.stdin })) {
    console.log(JSON.stringify(await open(stage, page, partyOf(Number(turn)))));
  }
}

await play(measure, { story, options: OPTIONS });
